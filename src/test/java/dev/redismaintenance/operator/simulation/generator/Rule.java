package dev.redismaintenance.operator.simulation.generator;

/** Lists the rules that the operator must keep. The {@link Oracle}s check every rule in every generated case. */
public enum Rule {
    /** No write is lost, every slot has one owner, no memory limit is exceeded, and no maintenances wait in a circle. */
    INVARIANTS,
    /** A pod stops only when its shard can do without it, also while the operator is down. */
    NEEDED_POD_STAYS,
    /** A deletion or a resize is never refused. A primary hands over first if a replica can take over, and otherwise gets a warning. */
    DELETION_GETS_HANDOVER,
    /** The webhook does not keep holding a pod that could safely stop. */
    SAFE_POD_GOES,
    /** If only a person can end the hold of a pod, the operator's message says what that person has to do. */
    HOLD_NAMES_WAY_OUT,
    /** A message is short apart from its commands, begins with the cause, and quotes no other status. */
    MESSAGES_ARE_CLEAR,
    NO_NEEDLESS_MIGRATION,
    NO_NEEDLESS_BORROWING,
    /**
     * At the end, each node and slot is where the owner has put it. The operator undoes no cordon and no failover that
     * a person has made.
     */
    OWNERS_LAYOUT_STAYS,
    /** {@code Ready}, the label {@code drainable} and the nodes in a status agree with the servers. */
    STATUS_IS_TRUE,
    /** The verdict {@code Drainable} correctly predicts whether a drain of the worker finishes. */
    VERDICT_IS_TRUE,
    /**
     * A repair of the placement does only what its annotation allows, and acts only in a cluster that is at risk. It
     * runs one full copy at a time. A shard that would survive the loss of any one worker or zone keeps that property.
     */
    REPAIR_IS_SAFE,

    /** Every request and maintenance ends, nothing is left behind, and the operator comes to rest. */
    EVERYTHING_ENDS,
    /** The cluster ends with no fewer copies, and has lost no more writes, than after the same events without the operator. */
    NO_WORSE_THAN_WITHOUT
}
