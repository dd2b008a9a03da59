package dev.redismaintenance.tools.e2e;

import java.util.function.Predicate;

/** What must hold at the end of a {@link DisruptionCase}. */
@SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
enum Requirement {
    NOTHING_LOST(
            "nothing is lost, and no read is stale",
            result -> result.nothingLost() && result.client().stale() == 0),
    NO_FAILED_REQUEST("no request fails", result -> result.client().failed() == 0),
    ROLES_AS_BEFORE("roles and slots are as before", DisruptionResult::restored),
    NO_MAINTENANCE("no maintenance starts", result -> result.maintenances() == 0),
    NO_FAILOVER("no failover happens", result -> !result.newEpoch()),
    NO_RESTART("no pod restarts", result -> result.restarts() == 0);

    private final String text;
    private final Predicate<DisruptionResult> test;

    Requirement(String text, Predicate<DisruptionResult> test) {
        this.text = text;
        this.test = test;
    }

    boolean holdsFor(DisruptionResult result) {
        return test.test(result);
    }

    String text() {
        return text;
    }
}
