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
     * Upgrades the operator during a drain. This case runs first, because it starts with an earlier version, and leaves
     * the present version installed for the other cases.
     */
    UPGRADE(run -> new StaleReleaseSteps(run).upgrade()),
    /**
     * Upgrades from operator version 0.2.0, which could record a pod's original role twice. It needs exactly that
     * version as the earlier one.
     */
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

    /**
     * Returns the cases that run by default. BURSTS takes as long as all others together, and UPGRADE_TWO_SNAPSHOTS
     * needs a particular earlier version.
     */
    static ReleaseCase[] byDefault() {
        return EnumSet.complementOf(EnumSet.of(BURSTS, UPGRADE_TWO_SNAPSHOTS)).toArray(ReleaseCase[]::new);
    }

    void run(ReleaseRun run) {
        steps.accept(run);
    }

    /**
     * Returns whether the case can run in parallel with others. The remaining cases affect all clusters: they cordon a
     * worker, lock the operator out of the namespace, or disturb its pods.
     */
    boolean touchesOnlyItsCluster() {
        return this == FAILED_SAVE || this == TERMINATING_PRIMARY || this == WRONG_PORT;
    }

    /** Returns the name in {@code E2E_RELEASE_CASES}, which is also the name of the case's cluster. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
