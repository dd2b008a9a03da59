package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import java.util.Optional;

/** What a check has found for one condition. */
record Judgement(ConditionStatus status, String reason, String message) {
    static Judgement of(ProtectionReason reason, String... details) {
        return new Judgement(reason.status(), reason.name(), reason.message(details));
    }

    /** Puts a sentence first, because a message may end with a command. */
    Judgement precededBy(Optional<String> sentence) {
        return sentence.map(text -> new Judgement(status, reason, text + " " + message))
                .orElse(this);
    }

    static Judgement ofFailure(String cause) {
        return of(ProtectionReason.CheckFailed, "Cause: " + cause + ".");
    }
}
