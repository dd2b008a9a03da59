package dev.redismaintenance.operator.simulation.generator;

/**
 * Lists the difficult situations that the random test cases must reach. The test counts them, because its checks would
 * also pass if every case were trivial.
 */
public enum CoverageGoal {
    HANDOVER,
    HANDOVER_BEFORE_DELETION,
    /** The client of a deletion has had to repeat it. */
    DELETION_WAITS_FOR_COPY,
    MIGRATION,
    BORROWED_NODE,
    /** A pod has started without its files, and has a copy of its shard again. */
    EMPTY_POD_JOINED,
    PERSONS_MAINTENANCE_READY,
    /** A tool asks to stop a pod while another pod of the same cluster is pending because its worker is cordoned. */
    REQUEST_WHILE_POD_IS_AWAY,
    BUDGET_REFUSES,
    POD_OUTSIDE_CLUSTER_ASKED,
    /**
     * A call of the operator's main webhook, which fails open, has failed. Only the second webhook configuration, which
     * fails closed for selected pods, could still refuse the request.
     */
    SECOND_CONFIGURATION_DECIDES,
    FAULT_DURING_MAINTENANCE,
    OWNER_ACTS_DURING_MAINTENANCE,
    PERSON_ENDS_HOLD,
    VERDICT_COMPARED,
    VERDICT_DURING_OUTAGE,
    PERSON_MAKES_RESILIENT,
    PERSON_ADDS_WORKER,
    REPAIR_FAILS_OVER,
    REPAIR_COPIES,

    /** The run without the operator has lost more copies or more writes than the run with the operator. */
    HARM_WITHOUT_OPERATOR
}
