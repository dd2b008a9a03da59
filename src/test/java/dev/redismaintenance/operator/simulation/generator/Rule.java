package dev.redismaintenance.operator.simulation.generator;

/** What the oracles demand. Each is checked in every case. */
public enum Rule {
    /** No write is lost, every slot has one owner, no memory limit is exceeded, and no maintenances wait in a circle. */
    INVARIANTS,
    /** A pod stops only when its shard can do without it, also while the operator is down. */
    NEEDED_POD_STAYS,
    /** A deletion or a resize is never refused. A primary hands over first if a replica can take over, and otherwise gets a warning. */
    DELETION_GETS_HANDOVER,
    /** A pod that is safe to stop goes. */
    SAFE_POD_GOES,
    /** A hold that only a person can end names what ends it. */
    HOLD_NAMES_WAY_OUT,
    NO_NEEDLESS_MIGRATION,
    NO_NEEDLESS_BORROWING,
    /** In the end each node and slot is where the owner has put it. No cordon or failover of a person is undone. */
    OWNERS_LAYOUT_STAYS,
    /** {@code Ready}, the label {@code drainable} and the nodes in a status agree with the servers. */
    STATUS_IS_TRUE,
    /** The verdict {@code Drainable} is what a drain then meets. */
    VERDICT_IS_TRUE,
    /** A repair acts only as its annotation allows, on a cluster at risk, with one copy at a time. It keeps each safe shard safe. */
    REPAIR_IS_SAFE,

    /** Every request and maintenance ends, nothing is left behind, and the operator comes to rest. */
    EVERYTHING_ENDS,
    /** The cluster ends with no fewer copies, and has lost no more writes, than after the same events without the operator. */
    NO_WORSE_THAN_WITHOUT
}
