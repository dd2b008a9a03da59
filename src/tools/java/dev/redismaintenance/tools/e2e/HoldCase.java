package dev.redismaintenance.tools.e2e;

import java.util.Locale;
import java.util.function.Consumer;

/**
 * End-to-end cases, taken from public reports, that check when the operator holds a pod and how that hold ends.
 * {@code E2E_HOLD_CASES} selects among them, and {@code docs/reference/tools.md} describes each.
 */
@SuppressWarnings("ImmutableEnumChecker") // The steps have no state.
enum HoldCase {
    CRASHED_REPLICA(HoldSteps::crashedReplica),
    TWO_SETS(HoldSteps::twoSets),
    CURE(HoldSteps::cure),
    RENAMED_SECRET(HoldSteps::renamedSecret),
    ROTATION(HoldSteps::rotation),
    SCALE_UP(HoldSteps::scaleUp),
    CANARY(HoldSteps::canary),
    ORDINALS(HoldSteps::ordinals),
    ACL_USER(HoldSteps::aclUser),
    DELETED_SET(HoldSteps::deletedSet),
    CONTROLLER(steps -> ControllerCheck.run()),
    FIRST_PASSWORD(steps -> new AdviceSteps(steps).firstPassword()),
    LOWER_LIMIT(steps -> new AdviceSteps(steps).lowerLimit()),
    NEW_AUTHORITY(steps -> new AdviceSteps(steps).newAuthority()),
    MUTUAL_TLS(steps -> new AdviceSteps(steps).mutualTls()),
    KEY_LOSS(steps -> new AdviceSteps(steps).keyLoss()),
    PLACEMENT(steps -> new AdviceSteps(steps).placement()),
    MOVED_REPLICA(steps -> new AdviceSteps(steps).movedReplica()),
    BUDGETS(steps -> new AdviceSteps(steps).budgets()),
    SHORT_ATTEMPTS(HoldSteps::shortAttempts);

    private final Consumer<HoldSteps> steps;

    HoldCase(Consumer<HoldSteps> steps) {
        this.steps = steps;
    }

    void run(HoldSteps on) {
        steps.accept(on);
    }

    /**
     * A case that cordons a worker runs alone, because the cordon would keep the pods of other cases from their
     * volumes.
     */
    boolean runsAlone() {
        return this == SHORT_ATTEMPTS || this == BUDGETS || this == MOVED_REPLICA;
    }

    /** Returns the name in {@code E2E_HOLD_CASES}, which is also the name of the case's cluster. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
