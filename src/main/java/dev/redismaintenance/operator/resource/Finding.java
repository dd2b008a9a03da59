package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.plan.pod.InService;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The reasons of the conditions beside Ready: what was found, each with the sentence that explains it, and what to do where somebody should
 * look; {@code docs/reference/reasons.md} lists these.
 */
public enum Finding {
    // QuorumVerified
    MajorityStays("A majority of the voting primaries stays without this node and all other nodes that count as gone."),
    MajorityLost(
            "Without this node and all other nodes that count as gone, there would be no majority of the voting primaries.",
            "End the other maintenance first, or use nodeName."),
    NotAsked("This was not checked yet."),
    // SnapshotTaken
    Taken("This maintenance took the snapshot."),
    Reused("A snapshot that an earlier maintenance left is used."),
    Joined("Another maintenance of the same pod took the snapshot; both use it."),
    Named("The snapshot that spec.snapshotName names is used."),
    Requested("The snapshot was created in advance, as takeSnapshot asks; no maintenance deletes it."),
    NoSnapshot("There is no snapshot: none was taken yet, or the maintenance is over."),
    // Closed
    MarkedClosed("The pod is labelled as in maintenance; nothing is moved onto the node."),
    MovedAway(
            "A pod runs on another worker than when its maintenance started.",
            "Nothing: the pod returns to service where it runs. To give it its role there at once, delete its NodeMaintenance."),
    ServesElsewhere("The pod has left the worker of the maintenance, and is an ordinary node. It may return when that maintenance ends."),
    GoingHome("The pod runs on another worker, and is closed so that it can be evicted and return."),
    NotClosed(
            "The server refuses the operator, which can neither keep it in its shard nor restore it.",
            "Correct the user or password. The maintenance cannot end until then."),
    BeingOpened("The node is being put back into service."),
    Open("The pod is not labelled as in maintenance."),
    Cordoned("It is cordoned for this maintenance, and uncordoned when the last one that needs the cordon ends."),
    CordonedByOthers("Someone else cordoned it before, so it stays cordoned when this maintenance ends."),
    Uncordoned(
            "Someone has uncordoned it, which is respected: new pods can start there.",
            "Nothing if this was intended. Otherwise cordon it again; it then stays cordoned at the end."),
    PodAbsent(
            "The pod does not exist at the moment. It is labelled when it returns.",
            "Nothing while its worker is being serviced. If the pod will not return, end without restoring."),
    // ShardsMigrated
    OwnsNoSlot("The node owns no slot."),
    OwnsSlots("The node owns slots."),
    Promoted(
            "The node in maintenance was promoted, and owns the slots of its shard.",
            "Do not shut its worker down until Ready is True again. If the former primary has failed, bring it back."),
    NodeUnknown("No server that the operator can read lists the node."),
    // ReplicasEvicted
    HoldsNoReplica("The node is no replica: it holds no copy of a shard."),
    NoSpare("No spare node is available, so the replica stays here. Every shard has an in-sync copy elsewhere. While the only "
            + "replica of a shard is away, WAIT returns 0."),
    AttachedByOthers("Someone else has made the node a replica again, twice. It stays one."),
    NotRequested("evictHaReplica is false: the replica stays."),
    BeingMoved("A spare node is taking over the replica role."),
    IsPrimary("The node still has the primary role."),
    // EndpointsRebound
    OutOfService("The readiness gate redis-maintenance.dev/in-service of the pod is not True: Services send it no clients."),
    InService("The readiness gate redis-maintenance.dev/in-service of the pod is True: Services send it clients while it is ready."),
    NotApplicable("The pod does not declare the readiness gate redis-maintenance.dev/in-service; clients follow the redirections of the "
            + "cluster."),
    // Restored
    AsRecorded("The cluster was read again, and everything is as recorded in the snapshot."),
    WithDifferences(
            "The node is restored, but the cluster differs from the snapshot.",
            "Check the listed differences. The operator keeps what others have changed, and the settings of servers that do not answer. "
                    + "Nothing else is changed automatically."),
    LeftInPlace(
            "The shards stay where they are, because skipShardsRestore is set.",
            "To restore the roles, run CLUSTER FAILOVER on each former primary that is a replica now. The event lists them."),
    EndedElsewhere("The maintenance was ended elsewhere, so this resource cannot confirm the restore. Check the other NodeMaintenance of "
            + "this pod."),
    NotYet("Something is not yet as recorded in the snapshot."),
    // Overdue
    ClosedForLong(
            "The node has been in maintenance for longer than operator.overdueAfter. Someone may have forgotten it.",
            "When the work is done, delete the NodeMaintenance. If it takes longer, nothing is wrong."),
    // SameVersion
    NoEarlierVersion("No earlier version of the operator has worked on this maintenance."),

    // ReducedRedundancy, worst first
    FewerVoters(
            "A primary without slots does not vote, so the cluster survives fewer failures until the slots have returned.",
            "To keep the vote, add a replica or an empty node on another worker before the maintenance, and do not set demoteNode: "
                    + "false."),
    PrimariesTogether("So many primaries run on one worker that no replica can be promoted if it fails."),
    SlotsOnOthers("Other primaries hold the slots of the node, so their failure affects these slots too."),
    TemporaryReplica("A shard without replicas has one during the maintenance. Its promotion after a failure can lose the last writes."),
    FewerReplicas("A shard has fewer replicas than before: one is lent to another shard, or its worker may go down."),
    NoRoomToReturn(
            "The node is so full that it may lack room to take its slots back. They then stay where they are.",
            "Raise its maxmemory or the memory limit of its container before the maintenance ends. For a cache, set allowKeyLoss."),
    // NodesDiffer
    NotAlike(
            "A node that takes over differs from the one that it replaces in something that does not replicate: users, modules or "
                    + "settings.",
            "Make the nodes alike if your applications need what the message names. The maintenance does not wait for that."),
    NotCompared("The users of the nodes were not compared, because the Redis user of the operator lacks a permission."),
    // KeysLost
    RestartedEmpty(
            "A primary restarted before a replica was promoted, and came back without most of its keys. Its replicas copy that state.",
            "Restore the shard from a backup, unless it is a cache. Find out why the server ended: kubectl describe pod. To prevent "
                    + "it, enable persistence, or delay the start of a server by more than twice cluster-node-timeout."),
    // StaleClients
    OldSlotMap(
            "Clients follow each redirection but keep their old slot map. They can stop working when the pod stops.",
            "Change the setting that the message names, or restart those clients before the pod stops."),
    // ClientsAffected, worst first
    ScriptsCached(
            "The shard has cached scripts. A node that takes over may lack them, and the servers offer no way to copy them.",
            "Use the script helper of your client library, which loads a script again after NOSCRIPT, or use functions."),
    KeepsSlotMap(
            "A connected library keeps its old slot map unless it is configured to refresh it.",
            "Check that the application has topology refresh enabled."),
    NoReplicaToWaitFor(
            "The only replica of a shard will be away, so WAIT returns 0 and locks that rely on it fail.",
            "If your applications use WAIT, add a replica or an empty node on another worker first."),
    Subscribers("Subscribers will miss messages until they have subscribed again."),
    ReplicaReads("Clients read from replicas. Their reads can stall or fail when the pod stops."),
    BlockedClients("Clients wait in blocking commands. They are redirected or get the error UNBLOCKED when the slots move."),
    ClientsNotChecked(
            "The operator cannot list or close the connections of a server. The maintenance goes on without that.",
            "Grant the permission that the message names, or check the clients yourself.");

    private final String sentence;
    private final Optional<String> fix;

    Finding(String sentence) {
        this.sentence = sentence;
        this.fix = Optional.empty();
    }

    Finding(String sentence, String fix) {
        this.sentence = sentence;
        this.fix = Optional.of(fix);
    }

    /** Returns the reason of a condition, if it is a finding that this version knows. */
    public static Optional<Finding> of(Condition condition) {
        return Stream.of(values()).filter(finding -> finding.name().equals(condition.getReason())).findFirst();
    }

    public String sentence() {
        return sentence;
    }

    /** What to do about it; empty where it is as it should be. */
    public Optional<String> fix() {
        return fix;
    }
}
