package dev.redismaintenance.operator.simulation.generator;

/**
 * Lists every situation in which an {@link Oracle} accepts behaviour that its {@link Rule} forbids. An oracle must not
 * make any exception that is not listed here.
 */
public enum Exemption {
    /**
     * A call of the webhook fails, and the operator has known neither of a request for the pod nor of a maintenance in
     * its cluster for more than five seconds. The operator guarantees nothing that early, so the simulation treats the
     * failed call as a refusal.
     */
    WEBHOOK_FAILS_AT_REST(Rule.NEEDED_POD_STAYS),
    /**
     * A rolling update replaces a crashed pod that has the last copy of a shard on a PersistentVolumeClaim. The update
     * may be what repairs the pod.
     */
    UPDATE_OF_CRASHED_POD_WITH_CLAIM(Rule.NEEDED_POD_STAYS),

    /** The webhook call has failed, or an operator pod was down, frozen or without the Lease in the last 15 seconds. */
    DELETION_WITHOUT_OPERATOR(Rule.DELETION_GETS_HANDOVER),
    /** A server has a fault, or a fault or the owner has changed the cluster in the last 15 seconds. */
    DELETION_BESIDE_FAULT(Rule.DELETION_GETS_HANDOVER),
    /** The primary was elected so recently that Redis allows its shard no further election. Valkey has no such rule. */
    REDIS_PAUSES_ELECTIONS(Rule.DELETION_GETS_HANDOVER),
    /**
     * The webhook call has run out of time during the failover of another shard. Two simultaneous failovers fail, so
     * the operator has to wait, and the simulated gossip can take seconds.
     */
    DELETION_BEHIND_FAILOVER(Rule.DELETION_GETS_HANDOVER),
    /** Another pod of the cluster is terminating, pending, or on a released worker, and the held pod has a copy of a shard. */
    ANOTHER_POD_IS_AWAY(Rule.SAFE_POD_GOES),
    /**
     * The webhook holds a rolling update while an already updated pod of the cluster is down or has no copy of its
     * shard. The update may have broken that pod.
     */
    UPDATED_POD_IS_BROKEN(Rule.SAFE_POD_GOES),

    /** A budget would refuse the eviction of the held pod anyway. */
    BUDGET_KEEPS_POD(Rule.SAFE_POD_GOES),

    /**
     * A PodDisruptionBudget refuses the eviction of a pod on a drained worker, or of a pod that the webhook has
     * admitted. The API server's own message names the budget.
     */
    BUDGET_STOPS_DRAIN(Rule.HOLD_NAMES_WAY_OUT),
    /**
     * A primary with an empty replica is not next in line, so its refusal need not name that replica yet. Another pod
     * is released or was refused earlier, or another worker is being serviced.
     */
    ANOTHER_REQUEST_IS_AHEAD(Rule.HOLD_NAMES_WAY_OUT),

    /** The primary's worker is a spot instance that has received its termination notice. */
    WORKER_GOES_DOWN_REGARDLESS(Rule.NO_NEEDLESS_MIGRATION),
    /** A person's maintenance of the primary has {@code demoteNode: false}. */
    PERSON_ASKS_FOR_MIGRATION(Rule.NO_NEEDLESS_MIGRATION),
    /**
     * A manual maintenance covers the primary, and the primary's replica has restarted empty and runs outside the
     * cluster.
     */
    PERSON_MAINTAINS_PRIMARY_WITHOUT_REPLICA(Rule.NO_NEEDLESS_MIGRATION),
    /**
     * The replica has restarted empty outside the cluster, and no server remembers its old node ID. The operator cannot
     * tell this pod from a new pod of a scale-up.
     */
    NO_SERVER_KNOWS_LOST_REPLICA(Rule.NO_NEEDLESS_MIGRATION),
    /** All replicas run on the primary's worker, and cannot be scheduled on any other worker. */
    REPLICAS_CANNOT_LEAVE_WORKER(Rule.NO_NEEDLESS_MIGRATION),

    /**
     * Every replica waits for its cordoned worker. The drain of that worker is held in turn, by another primary that
     * has no working replica. Without a slot migration, neither drain could continue.
     */
    DRAINS_WAIT_FOR_EACH_OTHER(Rule.NO_NEEDLESS_MIGRATION),

    /** The slots of the node's own shard have moved to another primary, and the node now replicates that primary. */
    NODE_FOLLOWS_ITS_SLOTS(Rule.NO_NEEDLESS_BORROWING),
    /**
     * A manual maintenance covers a pod of the shard, or that pod's worker. By default, a manual maintenance borrows a
     * spare node to replace a replica.
     */
    PERSON_ASKS_FOR_SPARE(Rule.NO_NEEDLESS_BORROWING),

    /** The servers themselves have moved this replica to a shard that had lost its replica (replica migration). */
    SERVERS_MIGRATED_REPLICA(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * The pod has lost its files in a deletion that the operator had not admitted, or while its server was down. The
     * exemption also covers a pod that found its outdated files on a hostPath again, after an eviction that did not
     * come from the operator.
     */
    FILES_LOST_WITHOUT_RELEASE(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * A person has set {@code skipShardsRestore}, as the status advised. Either a scale-down had removed a pod in
     * maintenance, or a pod had found its outdated files on a hostPath again, after an eviction that did not come from
     * the operator.
     */
    RESTORE_SKIPPED(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * The owner has moved the pod to another shard, and the pod has lost its files before the other nodes learned of
     * the move.
     */
    CHANGE_LOST_WITH_FILES(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * The owner has removed the last regular member of a shard, so the node that was borrowed for the shard has to keep
     * serving the shard.
     */
    BORROWED_NODE_IS_LAST_COPY(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * A maintenance has covered a pod of the shard since a person's failover, so the operator may change the shard's
     * primary again.
     */
    FAILOVER_IN_MAINTAINED_SHARD(Rule.OWNERS_LAYOUT_STAYS),
    /** One worker runs half of the primaries or more, so the operator fails over to spread the primaries. */
    PRIMARIES_SHARE_WORKER(Rule.OWNERS_LAYOUT_STAYS),

    /** A fault or the owner has changed the cluster in the last 15 seconds. */
    CLUSTER_JUST_CHANGED(Rule.STATUS_IS_TRUE),
    /** An operator pod was down, frozen or without the Lease in the last 15 seconds. */
    OPERATOR_JUST_HINDERED(Rule.STATUS_IS_TRUE),
    /** The pod has started on the released worker in the last 5 seconds. */
    POD_JUST_ARRIVED(Rule.STATUS_IS_TRUE),

    /**
     * The verdict {@code Drainable} is Unknown, and a server was crashing when the operator checked. The operator
     * cannot know whether that server will recover.
     */
    UNKNOWN_WHILE_SERVER_CRASHES(Rule.VERDICT_IS_TRUE),
    /**
     * The verdict {@code Drainable} is False, but the drain moves a spare node to another worker, where the spare can
     * take over a shard.
     */
    SPARE_LEAVES_WORKER(Rule.VERDICT_IS_TRUE),

    /**
     * A deletion that the operator has not admitted has destroyed the last copy of a shard. The case ends at that
     * point, and only the lost writes are compared with the run without the operator.
     */
    SHARD_DESTROYED_BY_DELETION(Rule.EVERYTHING_ENDS);

    final Rule rule;

    Exemption(Rule rule) {
        this.rule = rule;
    }
}
