package dev.redismaintenance.tools.e2e;

/** The scenarios that {@code E2E_STORIES} selects. */
enum ScenarioKind {
    /** Services one worker in each {@link Trial}. */
    MACHINE,
    /** Services every worker in turn in each {@link RollingTrial}. */
    ROLLING,
    /** Drains a worker on which servers are down in each {@link SickTrial}. */
    SICK,
    /** Runs each {@link DisruptionCase} with the webhook. */
    WEBHOOK,
    /** Runs the cases of the benchmark with each protection of a {@link Comparison}. */
    COMPARISON,
    /** Runs real client libraries in each {@link ClientCase}; {@code make clients} installs them first. */
    CLIENTS,
    /** Measures each {@link ScaleCase}: many pods, clusters and workers. */
    SCALE,
    /** Drains the workers one after another in each {@link LoopCase}. */
    LOOP,
    /** Measures the operator's CPU time and requests in each {@link CostCase}. */
    COST,
    /** Runs each {@link HoldCase}, which checks when the webhook refuses to stop a pod, and what ends the refusal. */
    HOLDS,
    /** Runs each {@link ReleaseCase}: a pod stops only when its cluster can do without it. */
    RELEASES,
    /** Runs each {@link RestraintCase}: the operator is never worse than no operator. */
    RESTRAINT,
    /** Runs each {@link StopCase}: every planned stop gets a handover. */
    STOPS,
    /** Runs each {@link PlacementCase}: the operator repairs the placement. */
    PLACEMENT,
    /** Runs random events in a {@link SoakScenario}. */
    SOAK,
    /** Checks that a ProtectedCluster reports why its cluster is not protected; see {@link ProtectionScenario}. */
    PROTECTION,
    /** Runs the commands of the quickstart in a {@link TutorialScenario}. */
    QUICKSTART,
    /** Runs the commands of the quickstart, with those of {@code docs/spare-node.md} inserted before the clean-up. */
    SPARE_NODE;

    boolean tutorial() {
        return this == QUICKSTART || this == SPARE_NODE;
    }

    boolean usesWebhook() {
        return this == WEBHOOK
                || this == COMPARISON
                || this == SCALE
                || this == HOLDS
                || this == PROTECTION
                || this == RELEASES
                || this == RESTRAINT
                || this == STOPS
                || this == PLACEMENT
                || this == LOOP
                || this == COST
                || this == SOAK;
    }
}
