package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;

/** What a check has found for one condition. */
record Judgement(ConditionStatus status, String reason, String message) {
    static Judgement of(ProtectionReason reason, String... details) {
        return new Judgement(reason.status(), reason.name(), reason.message(details));
    }

    static Judgement ofFailure(String cause) {
        return of(ProtectionReason.CheckFailed, "Cause: " + cause + ".");
    }
}
