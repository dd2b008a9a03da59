package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import java.util.Optional;

/** The status, reason and message that a check has found for one condition of a ProtectedCluster. */
record ConditionResult(ConditionStatus status, String reason, String message) {
    static ConditionResult of(ProtectionReason reason, String... details) {
        return new ConditionResult(reason.status(), reason.name(), reason.message(details));
    }

    /**
     * Adds a sentence at the start of the message. The sentence is not appended, because the message may end with a
     * shell command.
     */
    ConditionResult precededBy(Optional<String> sentence) {
        return sentence.map(text -> new ConditionResult(status, reason, text + " " + message))
                .orElse(this);
    }

    boolean is(ProtectionReason other) {
        return reason.equals(other.name());
    }

    static ConditionResult ofFailure(String cause) {
        return of(ProtectionReason.CheckFailed, "Cause: " + cause + ".");
    }
}
