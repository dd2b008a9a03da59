package dev.redismaintenance.plan;

import java.util.Optional;

/**
 * Why a maintenance is where it is: the reasons of the {@code Ready} condition, each with the sentence that explains it and the
 * {@link HoldPurpose} that it justifies. One that can delay a maintenance also says what to do about it;
 * {@code docs/reference/reasons.md} lists these.
 */
public enum Reason {
    // starting
    TakingSnapshot(HoldPurpose.SHARD,
            "Roles, slots, replicas and settings are being recorded in a snapshot ConfigMap."),
    Closing(HoldPurpose.SHARD,
            "The node is being put into maintenance: its pod is labelled, and its server is kept from changing shards.",
            Fix.OF_A_STEP),
    HandingOver(HoldPurpose.SHARD,
            "An in-sync replica takes over the shard by a manual failover (CLUSTER FAILOVER).", Fix.OF_A_STEP),
    CountingSlots(HoldPurpose.SHARD,
            "The keys and bytes of the slots that will move are being counted. Nothing is changed.", Fix.OF_A_STEP),
    PreparingMove(HoldPurpose.SHARD,
            "Settings that would slow down the slot migration are being changed. They are restored at the end."),
    MovingSlots(HoldPurpose.SHARD,
            "The slots of the node are moving to other primaries. Its role stays.",
            "Wait: status.move shows the rate and the time left. If nothing arrives, check the log, the memory and the network of the "
                    + "server that the message names. The migration continues where it stopped."),
    MovingReplicaDuty(HoldPurpose.SHARD,
            "A spare node becomes a replica in place of this node. It is in sync before this node stops replicating.",
            Fix.OF_A_STEP),
    PreparingReturn(HoldPurpose.NOTHING,
            "No step has this reason. A status that an earlier version wrote can still show it."),
    InMaintenance(HoldPurpose.NOTHING,
            "The node is in maintenance: it owns no slot, every shard is served elsewhere, and the worker may be "
            + "serviced."),
    // starting and ending with nodeName
    Cordoning(HoldPurpose.SHARD,
            "The worker is being cordoned."),
    EnteringNodes(HoldPurpose.SHARD,
            "The cluster nodes on the worker go into maintenance. The message names one that is not there yet.",
            "Wait, or see why that pod is not ready yet: kubectl describe the NodeMaintenance whose name ends with the name of the pod."),
    EvictingPods(HoldPurpose.SHARD,
            "A pod that serves nothing is being evicted, or is starting on another worker. The message says why.",
            "Wait. The reason changes if the pod is not ready after about a minute, or by default after ten if a new worker "
                    + "may come."),
    Uncordoning(HoldPurpose.NOTHING,
            "The worker is being uncordoned."),
    LeavingNodes(HoldPurpose.NOTHING,
            "The cluster nodes on the worker return to service. The message names one that is not back yet.",
            "Wait, or see why a pod is not back yet: kubectl describe the NodeMaintenance whose name ends with the name of the pod."),
    // a snapshot that is created in advance
    RecordingSnapshot(HoldPurpose.NOTHING,
            "The snapshot that takeSnapshot asks for is being created."),
    RemovingOldSnapshots(HoldPurpose.NOTHING,
            "The oldest snapshots that were created in advance for this pod are being deleted: there are more than "
            + "operator.snapshotsKept allows."),
    SnapshotRecorded(HoldPurpose.NOTHING,
            "The snapshot that takeSnapshot asks for exists. Nothing else was done."),
    ClusterReported(HoldPurpose.NOTHING,
            "status.cluster has the roles and slots that reportCluster asks for. Nothing else is done."),
    // dry run
    Planned(HoldPurpose.TURN,
            "This is a dry run: status.plan lists every step, and nothing was changed.", "To carry out the plan, set dryRun: false."),
    // ending
    Reopening(HoldPurpose.NOTHING,
            "The node is being put back into service."),
    RestoringShards(HoldPurpose.NOTHING,
            "The replica role and the primary role are being given back.", Fix.OF_A_STEP),
    TakingSlotsBack(HoldPurpose.NOTHING,
            "The slots of the node are returning from the primaries that took them.",
            "Wait: status.move shows the rate and the time left. If nothing arrives, check the log, the memory and the network of the "
                    + "server that the message names. The migration continues where it stopped."),
    RestoringSettings(HoldPurpose.NOTHING,
            "Changed settings are being restored.", Fix.OF_A_STEP),
    CleaningUp(HoldPurpose.NOTHING,
            "The maintenance label and the snapshot are being removed.", Fix.OF_A_STEP),
    ReturningToService(HoldPurpose.NOTHING,
            "Everything is restored, but the readiness gate of the pod is not True yet.",
            "Wait. After a minute, check that the operator may watch pods and patch pods/status."),
    Restored(HoldPurpose.NOTHING,
            "Everything is as it was before maintenance."),
    OpenedWithoutRestore(HoldPurpose.NOTHING,
            "The maintenance has ended without a restore. Roles and slots stay where they are, because skipShardsRestore is set."),
    EndedElsewhere(HoldPurpose.NOTHING,
            "The maintenance was ended elsewhere, so this resource cannot confirm the restore.",
            "Check the events of the other NodeMaintenance of this pod. If there is none, someone has removed the label and the "
                    + "snapshot: compare the roles and slots yourself."),
    NotInMaintenance(HoldPurpose.NOTHING,
            "The node was not in maintenance; there is nothing to restore."),
    HeldByOthers(HoldPurpose.NOTHING,
            "Another NodeMaintenance keeps the node in maintenance.", "End the other one too: the last one restores the node."),
    // waiting
    WaitingForTurn(HoldPurpose.TURN,
            "A maintenance that conflicts with this one goes first, someone is moving slots, a shard has failed over unexpectedly, or "
                    + "the pods are being updated by their owner. The message says which.",
            "Wait: the maintenance continues when the other operation has finished, and at most a minute after a failover. To pause an "
                    + "update of the pods, set a partition in their StatefulSet."),
    WaitingForLease(HoldPurpose.TURN,
            "Someone else holds the Lease redis-maintenance of the namespace. Only its holder may change the clusters there.",
            "Wait. If the holder that the message names no longer exists, delete the Lease."),
    WaitingForViews(HoldPurpose.SHARD,
            "The nodes do not agree on the topology of the cluster yet.",
            "Wait. If it lasts longer than a minute, compare CLUSTER NODES on the pods that the message names, and check the network "
                    + "between them."),
    WaitingForReplica(HoldPurpose.SHARD,
            "A replica is not in sync yet, or not all primaries know it as a replica yet.",
            "Wait until the copy is complete. If the maintenance is stalled, no copy has made progress for a minute: check the "
                    + "replication link of the replica that the message names. If the link stays down, read its log, and check "
                    + "masterauth and masteruser. If the maintenance has not started yet, demoteNode: false lets the slots move instead. "
                    + "At its end, skipShardsRestore: true ends the wait."),
    WaitingForFailedNode(HoldPurpose.SHARD,
            "The primary of the shard has failed, and the node in maintenance was promoted. Its worker must not be shut down now.",
            "Bring the failed node back: the operator then hands the shard over again. After 5 minutes it uses a spare node or moves the "
                    + "slots instead. To move the slots at once, set demoteNode: false."),
    WaitingForFailover(HoldPurpose.SHARD,
            "The server in the pod is down. The other nodes have not marked it as failed yet, or no replica has taken over its slots yet.",
            "Wait: this takes a little longer than cluster-node-timeout. If it is stalled, bring the server back, or promote the replica "
                    + "that the message names."),
    WaitingForClients(HoldPurpose.TURN,
            "Clients may still send commands to the node that has given up its slots. It stays until they know the new primary.",
            "Wait: at most 10 seconds, or as long as waitForClientsSeconds allows. The condition StaleClients names the clients."),
    WaitingForElection(HoldPurpose.TURN,
            "Redis allows no new election in this shard yet.",
            "Wait. The message says how long."),
    WaitingForHandover(HoldPurpose.TURN,
            "A failover was requested, and its result is not visible yet.",
            "Wait. The operator requests it again if necessary."),
    WaitingForPod(HoldPurpose.SHARD,
            "The pod is not running, or its server does not answer or does not see a healthy cluster yet.",
            "Wait until the pod is running and has loaded its data. If a spare node that was in use is gone for good, run CLUSTER FORGET "
                    + "with its ID on every node, or set skipShardsRestore: true."),
    WaitingForName(HoldPurpose.NOTHING,
            "The pod has returned, but DNS does not know the name that its server announces, or still returns the old address.",
            "Wait: at most a minute after the start of the pod."),
    WaitingForMember(HoldPurpose.SHARD,
            "The node has restarted empty, was detached, or was forgotten while it was down. It is being added to the cluster again.",
            "Wait: after a CLUSTER FORGET it takes up to a minute. If the message says that no other node answers, bring one back."),
    TakingItsPlace(HoldPurpose.SHARD,
            "The node lost its disk. The empty server in its pod takes its place, and the old node ID is being removed from the cluster.",
            "Wait."),
    ReportingAddress(HoldPurpose.SHARD,
            "The node still announces its old address to clients. It is being told the new one.", "Wait."),
    Reuniting(HoldPurpose.SHARD,
            "All pods restarted with new addresses and lost contact. The operator is connecting their servers again.",
            "Wait. If the message names a primary that is missing, bring it back."),
    WaitingForRelease(HoldPurpose.TURN,
            "The pod has handed over, and serves nothing any more. If an update or an eviction has asked for this pod alone, it may stop "
                    + "now. If its worker is in maintenance, that worker must not be shut down yet.",
            "Wait. The NodeMaintenance of the worker, if there is one, says what is missing."),
    WaitingForUpdate(HoldPurpose.NOTHING,
            "The pod was updated and serves as a replica. It gets its primary role back when the rest of its shard is updated too.",
            "Wait. If the update does not continue, look at the events of the StatefulSet."),
    WaitingToReturn(HoldPurpose.NOTHING,
            "The pod serves again. It gets its worker or its primary role back when no other pod of its cluster waits to stop. "
                    + "A pod that another maintenance has borrowed returns to its shard when that maintenance has ended.",
            "Wait. The message says what goes first."),
    // refused: someone has to change something
    StaysElsewhere(HoldPurpose.NOTHING,
            "The pod is not evicted for its return: it has another node ID, or somebody has removed it or given it another role.",
            "Nothing to do. The maintenance ends, and the pod stays on its new worker."),
    UndoneByOthers(HoldPurpose.SHARD,
            "Another program, most likely the operator of the cluster, is known to give slots to an emptied node. Or it has undone "
                    + "a step of the maintenance twice: it has given the node slots again, or removed the label of its pod.",
            "Pause that program until the maintenance is over. Then annotate the pod or change the NodeMaintenance, as the message says. "
                    + "If the node was promoted because the other node of its shard failed each time, repair that node instead."),
    Scattered(HoldPurpose.SHARD,
            "All pods restarted with new addresses and lost contact.",
            "Bring back a primary that the message names as missing. Run CLUSTER MEET as the message says, for each server. With "
                    + "operator.healRestartedClusters: true in the chart, the operator does that if no primary is missing."),
    GateRefused(HoldPurpose.SHARD,
            "A safety check failed. The message has the cause and the next step, and status.gates names the check.",
            "Do what the message says. The maintenance continues automatically."),
    OverridesOff(HoldPurpose.SHARD,
            "overrideGates is set, but the operator does not allow overrides.",
            "Remove overrideGates, or set operator.overrideGates: true in the chart. The policy redis-maintenance-override limits who may "
                    + "set the field."),
    KubernetesNodeNotFound(HoldPurpose.NOTHING,
            "There is no worker with the name in nodeName.",
            "If the name is wrong, delete the NodeMaintenance and create a new one. If the worker was removed during the "
                    + "maintenance and will not return, delete the NodeMaintenance: the pods return to service wherever they run."),
    VolumeBound(HoldPurpose.SHARD,
            "All copies of a shard are on the worker, and a volume keeps their pods there.",
            "Add a replica or an empty node on another worker."),
    NoOtherMachine(HoldPurpose.SHARD,
            "All copies of a shard are on the worker, and no other worker can run their pods.",
            "Uncordon or add a worker, or relax the scheduling rule that the message names, for example maxSkew."),
    BudgetRefuses(HoldPurpose.SHARD,
            "A PodDisruptionBudget blocks the eviction of a pod that serves nothing.",
            "Wait: after 10 seconds the operator deletes the pod. In an automatic maintenance, or if deleting is switched off, it does "
                    + "not: bring back the other pods that the budget counts, or let the budget allow more."),
    BudgetTooSmall(HoldPurpose.NOTHING,
            "A PodDisruptionBudget of yours would keep a drain from ending. Usually an evicted pod cannot start elsewhere, and uses it up. "
                    + "No data is copied for such a drain.",
            "Change the budget as the message says, or remove it. If Kubernetes cannot count its pods, you can also give minAvailable "
                    + "as a number of pods. "
                    + "The operator still releases only what the cluster can spare."),
    BudgetsOverlap(HoldPurpose.NOTHING, "Several PodDisruptionBudgets select one pod, so Kubernetes refuses each eviction of it.",
            "Keep one of the budgets."),
    NotReadyElsewhere(HoldPurpose.SHARD,
            "A pod was evicted and did not become ready on another worker in time. All pods serve again, unless the "
                    + "maintenance is automatic.",
            "Fix what the events of the pod report, such as its image or missing resources. Then delete the NodeMaintenance and create "
                    + "it again. An automatic maintenance continues when the pod is ready."),
    SwitchedOff(HoldPurpose.TURN,
            "The NodeMaintenance of one of the pods on the worker was set to mode Off or dryRun by hand.",
            "Set it back, or delete it: the operator creates it again."),
    LastCopy(HoldPurpose.SHARD,
            "The server in the pod is down, and no other copy of its shard is alive. Its volume may hold the last copy of the data.",
            "Bring this server or another node of its shard back; a pending pod may need its worker uncordoned. "
                    + "Keep the volume until then."),
    PodNotFound(HoldPurpose.SHARD,
            "The pod does not exist in the namespace of the NodeMaintenance.",
            "Create the pod or scale up its StatefulSet. If the pod will not return, end without restoring."),
    PodNotRunning(HoldPurpose.SHARD,
            "The pod exists but is not running.", "Start it: kubectl describe pod shows what prevents it."),
    NotAClusterMember(HoldPurpose.NOTHING,
            "The server in the pod runs without cluster mode, or knows no other node.",
            "Name a pod of a cluster. Sentinel and single servers are not supported."),
    NodeUnreachable(HoldPurpose.SHARD,
            "The server in the pod cannot be reached.",
            "Check the port, the NetworkPolicies and the log of the server. If the pod is no cluster node, give it the annotation "
                    + "redis-maintenance.dev/ignore: \"true\"."),
    AuthenticationFailed(HoldPurpose.SHARD,
            "The server refuses the user or password, or requires one and none is configured.",
            "Correct the Secret, or name one for the connection. If a user was lost in a restart of the server, create it again and save "
                    + "it there. A server keeps the password with which it was started: after a change of the Secret or the "
                    + "configuration file, put the old password back, or add the new one to the server if its clients use that. "
                    + "Clusters with different passwords each need their own connection "
                    + "annotation, because spec.connection applies to all pods."),
    TlsMismatch(HoldPurpose.SHARD,
            "The operator and the server do not both use TLS, or one does not trust the certificate of the other. Or an update has "
                    + "changed tls-cluster on one server.",
            "Check tls, caSecretName, certSecretName and serverName of the connection. Roll such an update back."),
    ConnectionSettingsInvalid(HoldPurpose.SHARD,
            "A Secret or annotation for the connection is missing, incomplete or unusable.",
            "Correct what the message names."),
    CommandNotPermitted(HoldPurpose.SHARD,
            "The Redis user may not run a command that the operator needs in order to read the cluster or to fail over.",
            "Grant the command that the message names."),
    NoEligibleReplica(HoldPurpose.SHARD,
            "The node must hand over its primary role, and no replica or spare node on an available worker can take it.",
            "Add a replica or an empty node on another worker, or remove demoteNode: true so that the slots may move."),
    ReplicaAway(HoldPurpose.SHARD,
            "The replica that could take over is in another maintenance, waits for a drained worker, or shares the primary's worker. "
                    + "The operator waits for it, because a slot migration is slower and can lose keys.",
            "End the other maintenance, uncordon the drained worker when it is ready, or move the replica's pod. The maintenance "
                    + "continues automatically. To move the slots instead, set demoteNode: false."),
    ReplicaNotJoined(HoldPurpose.SHARD,
            "The replica that could take over has lost its data. An empty server runs outside the cluster in its place.",
            "Join that server with the commands in the message. To move the slots instead, set demoteNode: false."),
    NothingCanTakeOver(HoldPurpose.SHARD,
            "The node is the only one of its cluster.",
            "Add a replica on another worker. Or accept that the cluster stops, and let the pod go with the label "
                    + "redis-maintenance.dev/drainable=true."),
    NoEligibleTaker(HoldPurpose.SHARD,
            "Slots must move, but no other primary can serve them: its version cannot read the keys, it refuses writes, or it lacks a "
                    + "user or module that is in use.",
            "Do what the message says for each primary, upgrade the other primaries first, or add a replica. If this node is the last one "
                    + "to be upgraded, set demoteNode: false and upgrade it during the maintenance."),
    DiskFull(HoldPurpose.SHARD,
            "The node cannot write to its disk, or its last background save has failed, and no replica can take over at once. Nothing "
                    + "was changed.",
            "Free disk space in the pod that the message names. After a failed save, check its log for a lack of disk space or memory, "
                    + "repair that, and run BGSAVE."),
    InsufficientCapacity(HoldPurpose.SHARD,
            "A node has too little memory to take over a shard or slots, or to send them. The message has the numbers.",
            "Raise maxmemory or the memory limit of the containers, delete data, or add a primary, a replica or an empty node. For a "
                    + "cache, allowKeyLoss lets keys be lost. If an update has lowered maxmemory, raising it on the updated replica keeps "
                    + "all keys. If the node cannot take its shard back, you can also end without restoring."),
    LibrariesMissing(HoldPurpose.SHARD,
            "Slots must move, but the other primaries lack function libraries of the node. Functions do not migrate with slots.",
            "Load the library on the node that the message names (FUNCTION LOAD)."),
    KeyTooBig(HoldPurpose.SHARD,
            "A key is too big to migrate: the server would be blocked until it is marked as failed. The message says in which slot the "
                    + "key is.",
            "Split or delete the key. Or add a replica or an empty node, so that no slot has to move."),
    MigrationUnsafe(HoldPurpose.SHARD,
            "Slots must move, but clients use MSETEX. Valkey 9.1.0 to 9.1.4 loses such writes to slots that have moved.",
            "Stop using MSETEX, and run CONFIG RESETSTAT on every server. Or add a replica or an empty node, so that no slot has to "
                    + "move. Valkey 9.1.5 has no such fault."),
    KeysLeftBehind(HoldPurpose.SHARD,
            "The node has keys in slots that it has given away. They may be writes that no other node has.",
            "Stop the client that writes to this node. List the keys there with SCAN, write them again through the cluster, and then "
                    + "run FLUSHALL on this node."),
    SnapshotMissing(HoldPurpose.SHARD,
            "The node is in maintenance, and its snapshot ConfigMap was deleted.",
            "Restore the ConfigMap from a backup, name another snapshot in snapshotName, record the present state with "
                    + "overwriteSnapshot: true, or end without restoring (mode: Off with skipShardsRestore: true)."),
    SnapshotUnusable(HoldPurpose.SHARD,
            "The snapshot cannot be read, or belongs to another node.",
            "Correct what the message names, or name another snapshot in snapshotName. If it was left by an earlier maintenance, delete "
                    + "it or set overwriteSnapshot: true."),
    IdentityLost(HoldPurpose.SHARD,
            "The server in the pod has another node ID than the snapshot. Usually the node lost its disk, and the old ID is still in "
                    + "use.",
            "Wait a minute: an empty server takes the place of the old one automatically. If it is stalled, do what the message says. If "
                    + "nodes.conf was lost but the data was not, delete all files in the volume of this server and restart it."),
    KeysNotSaved(HoldPurpose.SHARD,
            "Slots have moved to a server with only an RDB file, and it has not saved since. It would restart without their keys.",
            "Remove the cause that the message gives, and run BGSAVE on that server. Its next save point also ends the wait. To do "
                    + "without the save, give a held pod the label redis-maintenance.dev/drainable=true, or end with skipShardsRestore: "
                    + "true."),
    CannotRestore(HoldPurpose.NOTHING,
            "The recorded roles or slots cannot be restored. The message gives the cause for each.",
            "Fix the causes, name another snapshot in snapshotName, or end without restoring."),
    CopyRestarts(HoldPurpose.SHARD,
            "A replica begins its full copy again and again, and never gets in sync.",
            "Raise client-output-buffer-limit for replicas on the primary, or reduce the writes. Other causes are repl-timeout, a replica "
                    + "that runs out of memory, and another operator that attaches the replica again. The logs of both servers say why "
                    + "each copy ends."),
    HandoverFailed(HoldPurpose.SHARD,
            "A replica was asked several times to take over and was not promoted.",
            "Check the logs of both servers. The operator tries again every minute."),
    NoLongerSafe(HoldPurpose.SHARD,
            "The node is in maintenance, but the worker must not be shut down now: for example, another copy of a shard has failed.",
            "Bring back the node that the message names before you service the worker. Ready becomes True again automatically."),
    MissingPermission(HoldPurpose.SHARD,
            "The operator lacks a permission in the Kubernetes API. The message names it.",
            "Grant the permission. For nodeName, install the chart with nodeName.allowed=true."),
    ApiServerRefuses(HoldPurpose.SHARD,
            "The Kubernetes API server refuses a write, or would: because of a ResourceQuota, an admission policy, a webhook, or the "
                    + "object itself. The message has the server's own sentence.",
            "Do what the message says, for example raise the quota. The maintenance then continues by itself."),
    PodFailing(HoldPurpose.SHARD,
            "A container of the pod does not start, or ends again and again.",
            "Check the exit code or the image that the message names, and the log of the container."),
    ServerUnsupported(HoldPurpose.SHARD,
            "The program in the pod cannot be maintained: it is older than Redis 7.0, a sentinel, or not Redis or Valkey, or a command that is "
                    + "needed is renamed or disabled.",
            "Name another pod or port, or enable the command that the message names."),
    ServerLoading(HoldPurpose.SHARD,
            "The server in the pod is loading its data.", "Wait until it has loaded its data."),
    ServerRefuses(HoldPurpose.SHARD,
            "The server in the pod answers, but refuses what it is asked. Login and permissions are not the cause.",
            "Do what the message says, for example about protected mode or maxclients."),
    GivenUp(HoldPurpose.SHARD,
            "The maintenance was refused before anything was changed, and giveUpWhenRefused is set. It does not start later.",
            "Fix the cause that the message gives, then change the spec, for example its reason. Or delete the NodeMaintenance."),
    NamespaceTerminating(HoldPurpose.NOTHING,
            "The namespace is being deleted, so no maintenance can start in it.", "Nothing to do."),
    InternalError(HoldPurpose.SHARD,
            "An internal error occurred. The operator tries again.", "Check the log of the operator, and report the error as a bug.");

    /** What several have in common; constants of an enum cannot use its own. */
    private static final class Fix {
        static final String OF_A_STEP = "Wait. If it is stalled, the message says why the last attempt failed.";
    }

    private final HoldPurpose hold;
    private final String sentence;
    private final Optional<String> fix;

    Reason(HoldPurpose hold, String sentence) {
        this.hold = hold;
        this.sentence = sentence;
        this.fix = Optional.empty();
    }

    Reason(HoldPurpose hold, String sentence, String fix) {
        this.hold = hold;
        this.sentence = sentence;
        this.fix = Optional.of(fix);
    }

    public HoldPurpose hold() {
        return hold;
    }

    /** Returns whether a return waits for other pods, which do not wait for it. */
    public boolean postpones() {
        return this == WaitingForUpdate || this == WaitingToReturn;
    }

    public String sentence() {
        return sentence;
    }

    /** What to do so that the maintenance continues; empty where nothing delays it. */
    public Optional<String> fix() {
        return fix;
    }
}
