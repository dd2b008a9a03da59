package dev.redismaintenance.operator.simulation.generator;

/** What a case can reach. The oracles would also pass if no case did. */
public enum State {
    HANDOVER,
    HANDOVER_BEFORE_DELETION,
    MIGRATION,
    BORROWED_NODE,
    /** A pod has started without its files, and has a copy of its shard again. */
    EMPTY_POD_JOINED,
    PERSONS_MAINTENANCE_READY,
    /** A pod is asked for while another pod of its cluster waits for its cordoned worker. */
    REQUEST_WHILE_POD_IS_AWAY,
    BUDGET_REFUSES,
    POD_OUTSIDE_CLUSTER_ASKED,
    /** A call of the webhook has failed, and the second configuration has decided. */
    SECOND_CONFIGURATION_DECIDES,
    FAULT_DURING_MAINTENANCE,
    OWNER_ACTS_DURING_MAINTENANCE,
    PERSON_ENDS_HOLD,
    VERDICT_COMPARED,
    REPAIR_FAILS_OVER,
    REPAIR_COPIES,

    /** The same events have cost a copy or a write without the operator. */
    HARM_WITHOUT_OPERATOR
}
