package dev.redismaintenance.operator.simulation.generator;

/** Lists the rules that the operator must keep. The {@link Oracle}s check every rule in every generated case. */
public enum Rule {
    /** No write is lost, every slot has one owner, no memory limit is exceeded, and no maintenances deadlock. */
    INVARIANTS,
    /** A pod stops only when its shard can do without it, also while the operator is down. */
    NEEDED_POD_STAYS,
    /**
     * A deletion or a resize that the webhook lets pass destroys no keys. A pod that its shard needs stops only if a
     * volume keeps the keys and no other copy is on its way, and then with a warning. A preemption passes in the end.
     */
    DELETION_KEEPS_KEYS,
    /** The webhook does not keep holding a pod that could safely stop. */
    SAFE_POD_GOES,
    /** If a pod cannot be evicted or updated until a person acts, the operator's message says what to do. */
    HOLD_NAMES_WAY_OUT,
    /**
     * Each refusal and status message is short apart from its commands, begins with the cause, and does not quote the
     * status of another maintenance.
     */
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
    /** The condition {@code Drainable} of a ProtectedCluster correctly predicts whether a drain finishes. */
    VERDICT_IS_TRUE,
    /** A cluster that does not serve has no condition {@code Drainable}, {@code Resilient} or {@code Serving} that is True. */
    OUTAGE_IS_SHOWN,
    /** A person who follows the advice of the condition {@code Resilient} gets a cluster that is resilient. */
    ADVICE_WORKS,
    /**
     * The operator moves primaries and replicas only as far as the annotation {@code placement} allows, and only in a
     * cluster that is at risk. It runs one full sync at a time. A shard that would survive the loss of any one worker
     * or zone keeps that property.
     */
    REPAIR_IS_SAFE,

    /** Every request and maintenance ends, nothing is left behind, and the operator comes to rest. */
    EVERYTHING_ENDS,
    /** The cluster ends with no fewer copies, and has lost no more writes, than after the same events without the operator. */
    NO_WORSE_THAN_WITHOUT
}
