package dev.redismaintenance.operator.simulation.generator;

/**
 * Lists the situations that the generated cases must reach. The test counts them, because the oracles would also pass
 * if no case ever reached a difficult situation.
 */
public enum CoverageGoal {
    HANDOVER,
    HANDOVER_BEFORE_DELETION,
    MIGRATION,
    BORROWED_NODE,
    /** A pod has started without its files, and has a copy of its shard again. */
    EMPTY_POD_JOINED,
    PERSONS_MAINTENANCE_READY,
    /** A tool asks to stop a pod while another pod of the same cluster is pending because its worker is cordoned. */
    REQUEST_WHILE_POD_IS_AWAY,
    BUDGET_REFUSES,
    POD_OUTSIDE_CLUSTER_ASKED,
    /** A call of the main webhook has failed, so the fail-closed webhook configuration alone has decided. */
    SECOND_CONFIGURATION_DECIDES,
    FAULT_DURING_MAINTENANCE,
    OWNER_ACTS_DURING_MAINTENANCE,
    PERSON_ENDS_HOLD,
    VERDICT_COMPARED,
    REPAIR_FAILS_OVER,
    REPAIR_COPIES,

    /** The run without the operator has lost more copies or more writes than the run with the operator. */
    HARM_WITHOUT_OPERATOR
}
