package dev.redismaintenance.operator.simulation.generator;

/**
 * Lists every situation in which the random tests excuse the operator for breaking a {@link Rule}. Each constant names
 * the rule that it excuses. No check may make an exception that is not listed here.
 */
public enum Exemption {
    /**
     * A webhook call fails while the operator is idle, which in production lets a needed pod stop. The operator
     * protects a pod against failed calls only five seconds after it learns of a request to stop the pod, or of a
     * maintenance in its cluster. Until then, the simulation treats a failed call as a refusal.
     */
    WEBHOOK_FAILS_AT_REST(Rule.NEEDED_POD_STAYS),
    /**
     * A rolling update may replace a crashed pod that has the last copy of a shard, if that copy is on a
     * PersistentVolumeClaim. The files survive, and the update might repair the pod.
     */
    UPDATE_OF_CRASHED_POD_WITH_CLAIM(Rule.NEEDED_POD_STAYS),

    /** A deletion or a resize passes unchecked if the call of the webhook fails, as it does while the operator is down. */
    DELETION_WITHOUT_OPERATOR(Rule.DELETION_KEEPS_KEYS),
    /** The scheduler and the taint controller stop a needed pod after a minute, because they must not be blocked. */
    PREEMPTION_CANNOT_WAIT(Rule.DELETION_KEEPS_KEYS),
    /**
     * The webhook may keep a pod with a copy of a shard from stopping while another pod of the cluster is terminating,
     * is pending, or runs on a worker that the operator has allowed to go down.
     */
    ANOTHER_POD_IS_AWAY(Rule.SAFE_POD_GOES),
    /**
     * The webhook holds a rolling update while an already updated pod of the cluster is down or has no copy of its
     * shard. The update may have broken that pod.
     */
    UPDATED_POD_IS_BROKEN(Rule.SAFE_POD_GOES),

    /** The webhook may refuse the eviction of a pod if a PodDisruptionBudget would refuse it anyway. */
    BUDGET_KEEPS_POD(Rule.SAFE_POD_GOES),

    /**
     * The operator need not say how to unblock a drain if a PodDisruptionBudget blocks it. The API server's own message
     * names the budget.
     */
    BUDGET_STOPS_DRAIN(Rule.HOLD_NAMES_WAY_OUT),
    /**
     * The refusal to evict a primary need not yet say that its replica has restarted empty, if the primary is queued
     * behind another request. That is so if another pod was refused earlier or is allowed to stop, or if a second
     * worker is being drained or maintained.
     */
    ANOTHER_REQUEST_IS_AHEAD(Rule.HOLD_NAMES_WAY_OUT),

    /**
     * The operator may migrate slots without waiting for a replica if the primary's worker is a spot instance that has
     * received its termination notice.
     */
    WORKER_GOES_DOWN_REGARDLESS(Rule.NO_NEEDLESS_MIGRATION),
    /** The operator may migrate slots if a person has asked for that with {@code demoteNode: false}. */
    PERSON_ASKS_FOR_MIGRATION(Rule.NO_NEEDLESS_MIGRATION),
    /**
     * A manual maintenance may migrate the slots of a primary whose replica has restarted empty and has not rejoined
     * the cluster.
     */
    PERSON_MAINTAINS_PRIMARY_WITHOUT_REPLICA(Rule.NO_NEEDLESS_MIGRATION),
    /**
     * The operator may migrate slots if the primary's replica has restarted empty, and no server remembers its old node
     * ID. The operator cannot tell that replica from a new pod of a scale-up.
     */
    NO_SERVER_KNOWS_LOST_REPLICA(Rule.NO_NEEDLESS_MIGRATION),
    /**
     * The operator may migrate slots if all replicas run on the primary's worker, and cannot be scheduled on any other
     * worker.
     */
    REPLICAS_CANNOT_LEAVE_WORKER(Rule.NO_NEEDLESS_MIGRATION),

    /**
     * The operator may migrate slots to end a deadlock of two drains. The primary's replicas cannot start until their
     * worker is uncordoned. The drain of that worker cannot finish either, because a primary there has no working
     * replica.
     */
    DRAINS_WAIT_FOR_EACH_OTHER(Rule.NO_NEEDLESS_MIGRATION),

    /**
     * The operator may attach a node to another shard's primary if that primary has received the slots of the node's
     * own shard.
     */
    NODE_FOLLOWS_ITS_SLOTS(Rule.NO_NEEDLESS_BORROWING),
    /**
     * A manual maintenance covers a pod of the shard, or that pod's worker. By default, a manual maintenance borrows a
     * spare node to replace a replica.
     */
    PERSON_ASKS_FOR_SPARE(Rule.NO_NEEDLESS_BORROWING),

    /**
     * A replica may end in another shard if Redis itself has moved it there, because that shard had lost its replica
     * (replica migration).
     */
    SERVERS_MIGRATED_REPLICA(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * A pod need not end in its original shard if it has lost its files through no fault of the operator: in a forced
     * deletion, or while its server was down. The same holds if somebody else has evicted the pod, and it has restarted
     * with outdated files on a hostPath.
     */
    FILES_LOST_WITHOUT_RELEASE(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * The shards need not be restored if a person has set {@code skipShardsRestore}, as the operator advised. The cause
     * must lie outside the operator: a scale-down has removed a pod in maintenance, or somebody else's eviction has
     * restarted a pod with outdated files on a hostPath.
     */
    RESTORE_SKIPPED(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * A person has moved a replica to another shard, but the pod lost its files before the other nodes learned of the
     * move. The operator cannot know of the move, so the replica may end in its old shard.
     */
    CHANGE_LOST_WITH_FILES(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * A node that the operator has lent to a shard may stay there if a person has removed the shard's last regular
     * member meanwhile. The lent node then has the only copy.
     */
    BORROWED_NODE_IS_LAST_COPY(Rule.OWNERS_LAYOUT_STAYS),
    /** The operator may undo a person's failover if a pod of that shard has gone into maintenance since. */
    FAILOVER_IN_MAINTAINED_SHARD(Rule.OWNERS_LAYOUT_STAYS),
    /** The operator may undo a person's failover to spread the primaries, if one worker runs half of them or more. */
    PRIMARIES_SHARE_WORKER(Rule.OWNERS_LAYOUT_STAYS),

    /** A status may be outdated for 15 seconds after a fault or a person has changed the cluster. */
    CLUSTER_JUST_CHANGED(Rule.STATUS_IS_TRUE),
    /**
     * A status may be outdated for 15 seconds after an operator pod was down, frozen or locked out by another holder of
     * its Lease.
     */
    OPERATOR_JUST_HINDERED(Rule.STATUS_IS_TRUE),
    /** A status may still say that a worker can go down for 5 seconds after a pod has started on that worker. */
    POD_JUST_ARRIVED(Rule.STATUS_IS_TRUE),

    /**
     * The condition {@code Drainable} may be Unknown if a server was crashing when the operator checked. The operator
     * cannot know whether that server will recover.
     */
    UNKNOWN_WHILE_SERVER_CRASHES(Rule.VERDICT_IS_TRUE),
    /**
     * A drain may finish although the condition {@code Drainable} was False, if the drain moves a spare node to another
     * worker. There the spare can take over a shard, which the operator could not predict.
     */
    SPARE_LEAVES_WORKER(Rule.VERDICT_IS_TRUE),

    /**
     * Maintenances need not end if the last copy of a shard was destroyed by a stop that the operator may not hold: a
     * forced deletion, a deletion while the operator or the server is down, or a preemption after its minute. The test
     * case stops at that point, and only compares its lost writes with those of the run without the operator.
     */
    SHARD_DESTROYED_BY_FORCE(Rule.EVERYTHING_ENDS);

    final Rule rule;

    Exemption(Rule rule) {
        this.rule = rule;
    }
}
