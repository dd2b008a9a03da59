package dev.redismaintenance.tools.e2e;

import java.util.EnumSet;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The situations that {@code E2E_RELEASE_CASES} selects, in which a pod must not stop. {@code docs/reference/tools.md}
 * has each.
 */
@SuppressWarnings("ImmutableEnumChecker") // The steps have no state.
enum ReleaseCase {
    /**
     * This case runs first, because it installs an earlier version. Its upgrade then leaves the present version
     * installed for the other cases.
     */
    UPGRADE(run -> new StaleReleaseSteps(run).upgrade()),
    /** This case needs version 0.2.0 as the earlier one. */
    UPGRADE_TWO_SNAPSHOTS(run -> new StaleReleaseSteps(run).upgradeWithTwoSnapshots()),
    FAILED_SAVE(run -> new EvidenceSteps(run).failedSave()),
    TERMINATING_PRIMARY(run -> new EvidenceSteps(run).terminatingPrimary()),
    WRONG_PORT(run -> new EvidenceSteps(run).wrongPort()),
    WRONG_PORT_DRAIN(run -> new EvidenceSteps(run).wrongPortInDrain()),
    SILENT_PRIMARY(run -> new EvidenceSteps(run).silentPrimary()),
    FAILBACK(run -> new StaleReleaseSteps(run).failback()),
    LAST_COPY(run -> new EvidenceSteps(run).lastCopy()),
    FROZEN_EVICTION(run -> new FailedCallSteps(run).frozenDuringEviction()),
    FROZEN_UPDATE(run -> new FailedCallSteps(run).frozenDuringUpdate()),
    NO_OPERATOR(run -> new FailedCallSteps(run).noOperator()),
    BURSTS(run -> new EvictionBursts(run).send());

    private final Consumer<ReleaseRun> steps;

    ReleaseCase(Consumer<ReleaseRun> steps) {
        this.steps = steps;
    }

    /** The case with the bursts does not run by default, because it takes as long as all other cases together. */
    static ReleaseCase[] byDefault() {
        return EnumSet.complementOf(EnumSet.of(BURSTS, UPGRADE_TWO_SNAPSHOTS)).toArray(ReleaseCase[]::new);
    }

    void run(ReleaseRun run) {
        steps.accept(run);
    }

    /**
     * Whether the case can run beside other cases. The remaining cases cordon a worker, take the namespace's Lease, or
     * disturb the operator.
     */
    boolean touchesOnlyItsCluster() {
        return this == FAILED_SAVE || this == TERMINATING_PRIMARY || this == WRONG_PORT;
    }

    /** Returns the name in {@code E2E_RELEASE_CASES}, which is also the name of the case's cluster. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
