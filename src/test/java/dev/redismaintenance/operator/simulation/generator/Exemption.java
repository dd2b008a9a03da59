package dev.redismaintenance.operator.simulation.generator;

/** Every situation in which an oracle accepts what its rule forbids. An oracle has no other way to do that. */
public enum Exemption {
    /** A call of the webhook fails before the pod's request or its cluster's maintenance is five seconds old. It counts as refused. */
    WEBHOOK_FAILS_AT_REST(Rule.NEEDED_POD_STAYS),
    /** An update replaces a crashed pod with the last copy of a shard, and the pod has a claim. The update may be the repair. */
    UPDATE_OF_CRASHED_POD_WITH_CLAIM(Rule.NEEDED_POD_STAYS),

    /** The call has failed, or an operator pod was down, frozen or without the Lease in the last 15 seconds. */
    DELETION_WITHOUT_OPERATOR(Rule.DELETION_GETS_HANDOVER),
    /** A server has a fault, or a fault or the owner has changed the cluster in the last 15 seconds. */
    DELETION_BESIDE_FAULT(Rule.DELETION_GETS_HANDOVER),
    /** The primary was elected so recently that Redis allows its shard no further election. Valkey has no such rule. */
    REDIS_PAUSES_ELECTIONS(Rule.DELETION_GETS_HANDOVER),
    /** The call has met the failover of another shard. Two failovers at a time fail, and simulated gossip can take seconds. */
    DELETION_BEHIND_FAILOVER(Rule.DELETION_GETS_HANDOVER),
    /** Another pod of the cluster is terminating, pending, or on a released worker, and the held pod has a copy of a shard. */
    ANOTHER_POD_IS_AWAY(Rule.SAFE_POD_GOES),
    /** An update is held while an updated pod of the cluster is down or has no copy. The update may be the cause. */
    UPDATED_POD_IS_BROKEN(Rule.SAFE_POD_GOES),

    /** A budget would refuse the eviction of the held pod anyway. */
    BUDGET_KEEPS_POD(Rule.SAFE_POD_GOES),

    /** A budget refuses a pod of a drain, or one that the webhook has admitted. The API server names that budget. */
    BUDGET_STOPS_DRAIN(Rule.HOLD_NAMES_WAY_OUT),
    /** The primary with the empty pod is not next: another pod is released or was refused earlier, or another worker is being serviced. */
    ANOTHER_REQUEST_IS_AHEAD(Rule.HOLD_NAMES_WAY_OUT),

    /** The primary's worker has got the notice of a spot instance. */
    WORKER_GOES_DOWN_REGARDLESS(Rule.NO_NEEDLESS_MIGRATION),
    /** A person's maintenance of the primary has {@code demoteNode: false}. */
    PERSON_ASKS_FOR_MIGRATION(Rule.NO_NEEDLESS_MIGRATION),
    /** A person's maintenance names the primary, and its replica runs empty outside the cluster. */
    PERSON_MAINTAINS_PRIMARY_WITHOUT_REPLICA(Rule.NO_NEEDLESS_MIGRATION),
    /** The replica runs empty outside the cluster, and no server remembers its old ID. It looks like a pod of a scale-up. */
    NO_SERVER_KNOWS_LOST_REPLICA(Rule.NO_NEEDLESS_MIGRATION),
    /** All replicas are on the primary's worker, and no other worker takes them. */
    REPLICAS_CANNOT_LEAVE_WORKER(Rule.NO_NEEDLESS_MIGRATION),

    /** Every replica waits for a worker whose drain is held by a primary that lacks its own replica, so neither could go on. */
    DRAINS_WAIT_FOR_EACH_OTHER(Rule.NO_NEEDLESS_MIGRATION),

    /** The node follows the slots of its own shard, which have moved to this primary. */
    NODE_FOLLOWS_ITS_SLOTS(Rule.NO_NEEDLESS_BORROWING),
    /** A person's maintenance names a pod of the shard, or its worker. It replaces a replica unless it is told otherwise. */
    PERSON_ASKS_FOR_SPARE(Rule.NO_NEEDLESS_BORROWING),

    /** The servers have moved this replica to a shard that had lost its own. */
    SERVERS_MIGRATED_REPLICA(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * The pod has lost its files by a deletion that the operator has not admitted, or while its server was down. Or somebody else's
     * eviction has brought it back to its old files on a hostPath.
     */
    FILES_LOST_WITHOUT_RELEASE(Rule.OWNERS_LAYOUT_STAYS),
    /**
     * A person has set {@code skipShardsRestore} as the status advises, because a scale-down has removed a pod in maintenance, or because
     * somebody else's eviction has brought a pod back to its old files on a hostPath.
     */
    RESTORE_SKIPPED(Rule.OWNERS_LAYOUT_STAYS),
    /** The owner has moved the pod to another shard, and the pod has lost its files before the other nodes had heard of that. */
    CHANGE_LOST_WITH_FILES(Rule.OWNERS_LAYOUT_STAYS),
    /** The owner has taken the last own node out of a shard, so the node that was borrowed for the shard has to keep it. */
    BORROWED_NODE_IS_LAST_COPY(Rule.OWNERS_LAYOUT_STAYS),
    /** A maintenance has named a pod of the shard since the person's failover. */
    FAILOVER_IN_MAINTAINED_SHARD(Rule.OWNERS_LAYOUT_STAYS),
    /** One worker has half of the primaries or more, so the operator spreads them. */
    PRIMARIES_SHARE_WORKER(Rule.OWNERS_LAYOUT_STAYS),

    /** A fault or the owner has changed the cluster in the last 15 seconds. */
    CLUSTER_JUST_CHANGED(Rule.STATUS_IS_TRUE),
    /** An operator pod was down, frozen or without the Lease in the last 15 seconds. */
    OPERATOR_JUST_HINDERED(Rule.STATUS_IS_TRUE),
    /** The pod has started on the released worker in the last 5 seconds. */
    POD_JUST_ARRIVED(Rule.STATUS_IS_TRUE),

    /** The verdict is Unknown, and a server was crashing at the check. The operator cannot know whether that returns. */
    UNKNOWN_WHILE_SERVER_CRASHES(Rule.VERDICT_IS_TRUE),
    /** The verdict is False, and the drain moves a spare to another worker, where it can take a shard. */
    SPARE_LEAVES_WORKER(Rule.VERDICT_IS_TRUE),

    /** A deletion that nobody has admitted has destroyed the last copy of a shard. The case ends there, and only writes are compared. */
    SHARD_DESTROYED_BY_DELETION(Rule.EVERYTHING_ENDS);

    final Rule rule;

    Exemption(Rule rule) {
        this.rule = rule;
    }
}
