package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Loan;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One change of the world: idempotent, bounded, safe to be cut at any call and to be repeated. */
public sealed interface Step {

    /** Every kind of step has a record of the same name below, and the sentence that a person reads about it. */
    enum Kind {
        TakeSnapshot("Records roles, slots, replicas and settings of the cluster in an immutable ConfigMap."),
        RecordSnapshot("Records the same in advance for takeSnapshot, in a ConfigMap that no maintenance deletes."),
        WriteMark("Writes the maintenance label and annotation of the pod: whether it is in maintenance or being restored, by whom, why "
                + "and since when."),
        SetSetting("CONFIG SET on one server. The snapshot has the previous value."),
        SetSettings("The same for several settings and servers."),
        Handover("CLUSTER FAILOVER on the replica that takes over, never with FORCE or TAKEOVER."),
        RecordLoan("Records in the snapshot that a spare node will become a replica, before it is changed."),
        Replicate("CLUSTER REPLICATE: a node without data becomes a replica."),
        LetGo("A replica stops replicating and becomes an empty primary. It stays a member of the cluster."),
        CopyFunctions("FUNCTION LOAD of libraries that a node has lost by replicating or by leaving a shard. Never replaces a library."),
        CountSlots("Counts the keys and bytes of slots. Looks at every key if they migrate key by key, or if full servers evict keys. "
                + "Changes nothing."),
        RecordTransfers("Records in the snapshot where the slots of the node will move, before the first one does."),
        MoveSlots("Migrates slots from one primary to another: atomically if the servers can do that safely, otherwise key by key."),
        SaveKeys("BGSAVE after a slot migration, on servers with save points and no append-only file. A dry run does not list it."),
        Adopt("CLUSTER SETSLOT NODE for slots without an owner, on the node that has their keys."),
        StopSlots("Stops a slot migration. No slot stays open."),
        Meet("CLUSTER MEET: adds a node to the cluster again after a reset, or tells a node its new address."),
        MeetAll("CLUSTER MEET on a replica before it takes over, for each node that has its old address or whose new address it lacks."),
        RecordSuccessor("Records in the snapshot the ID of the empty server that replaces the node, before it joins the cluster."),
        Forget("CLUSTER FORGET of an ID that no server uses any more, on every node that still knows it."),
        UpdateRecord("Adds a further request to the snapshot of its pod, or removes a snapshot that a newer one has replaced."),
        LeaveRecord("Removes an ended request from the snapshot, which stays for the other requests of the pod."),
        RemoveMark("Removes the maintenance label and annotation from the pod."),
        DeleteSnapshot("Deletes the snapshot. This is the last step, because nothing can be restored without it."),
        CordonNode("nodeName only: cordons the worker, unless someone else has done so, and records on it for which maintenance."),
        UncordonNode("nodeName only: uncordons the worker, if it was cordoned for this maintenance and no other one needs the "
                + "cordon."),
        DisownCordon("nodeName only: someone else has uncordoned the worker, so the operator no longer manages its cordon."),
        BeginPod("nodeName only: creates a NodeMaintenance for one of the pods."),
        TellPod("nodeName only: applies a changed spec to the NodeMaintenance of a pod."),
        EndPod("nodeName only: deletes the NodeMaintenance of a pod, which returns its node to service."),
        EvictPod("nodeName only: evicts a pod that serves nothing, so that it is recreated on another worker, or can return to "
                + "this one."),
        GiveUp("nodeName only: records that a pod does not become ready on another worker. The maintenance is then undone.");

        private final String sentence;

        Kind(String sentence) {
            this.sentence = sentence;
        }

        public String sentence() {
            return sentence;
        }
    }

    default Kind kind() {
        return Kind.valueOf(getClass().getSimpleName());
    }

    /** Record how the node and the cluster stand, in a ConfigMap; {@code replace} names a leftover to delete first. */
    record TakeSnapshot(java.util.Optional<String> replace) implements Step {
    }

    /** Record the same under a name that somebody chose; it is part of no maintenance. */
    record RecordSnapshot(String name) implements Step {
    }

    /** Write the mark on the pod: closed, or (with {@link Mark#open()}) open again and being restored. */
    record WriteMark(Mark mark) implements Step {
    }

    /** {@code CONFIG SET}. */
    record SetSetting(NodeId node, String name, String value) implements Step {
    }

    /** Several of them; one that fails keeps no other from being set. */
    record SetSettings(List<SetSetting> settings) implements Step {
        public SetSettings {
            settings = List.copyOf(settings);
        }
    }

    /** {@code CLUSTER FAILOVER} on {@code to}, the replica that takes over. The reply proves nothing; the next look does. */
    record Handover(NodeId from, NodeId to) implements Step {
    }

    /** Remember in the snapshot that this node is asked to take over replica duty. Written before the node is touched. */
    record RecordLoan(Loan loan) implements Step {
    }

    /** {@code CLUSTER REPLICATE}. */
    record Replicate(NodeId node, NodeId primary) implements Step {
    }

    /** The replica becomes an empty primary that stays a member. */
    record LetGo(NodeId node) implements Step {
    }

    /** {@code FUNCTION LOAD} on {@code to} of these libraries of {@code from}, without {@code REPLACE}. */
    record CopyFunctions(NodeId from, NodeId to, List<String> libraries) implements Step {
        public CopyFunctions {
            libraries = List.copyOf(libraries);
        }
    }

    /** Have a worker count what these slots of these nodes hold. */
    record CountSlots(Map<NodeId, SlotRanges> slots) implements Step {
        public CountSlots {
            slots = Map.copyOf(slots);
        }
    }

    /** Remember in the snapshot where the slots are to go: whatever is half-way between two nodes later is known to be ours. */
    record RecordTransfers(List<Transfer> transfers) implements Step {
        public RecordTransfers {
            transfers = List.copyOf(transfers);
        }
    }

    /** Have a worker move slots, at most so many transfers at a time; what is half-way already is gone on with. */
    record MoveSlots(List<Transfer> transfers) implements Step {
        public MoveSlots {
            transfers = List.copyOf(transfers);
        }
    }

    /** {@code BGSAVE}. The reply proves nothing; a later look does. */
    record SaveKeys(List<NodeId> nodes) implements Step {
        public SaveKeys {
            nodes = List.copyOf(nodes);
        }
    }

    /** Have the worker end, and jobs that these nodes carry out by themselves for an operator that is gone. */
    record StopSlots(Set<NodeId> jobsOf) implements Step {
        public StopSlots {
            jobsOf = Set.copyOf(jobsOf);
        }
    }

    /** Slots that nobody owns become those of the end of their move that has their keys, its target where neither has any. */
    record Adopt(List<Transfer> transfers) implements Step {
        public Adopt {
            transfers = List.copyOf(transfers);
        }
    }

    /**
     * {@code CLUSTER MEET} from {@code via}: brings back a node that was reset, and makes a node learn its own new address.
     *
     * @param alsoVia further nodes that do not know it, and would have to wait for gossip
     */
    record Meet(NodeId via, NodeId node, String host, int port, int busPort, List<NodeId> alsoVia) implements Step {
        public Meet(NodeId via, NodeId node, String host, int port, int busPort) {
            this(via, node, host, port, busPort, List.of());
        }
    }

    /** Several meetings of one node. */
    record MeetAll(List<Meet> meetings) implements Step {
        public MeetAll {
            meetings = List.copyOf(meetings);
        }
    }

    /** Remember in the snapshot which node has taken the place of the recorded one. */
    record RecordSuccessor(NodeId successor) implements Step {
    }

    /** {@code CLUSTER FORGET} of a dead node on those that know it. */
    record Forget(NodeId dead, Set<NodeId> by) implements Step {
        public Forget {
            by = Set.copyOf(by);
        }
    }

    /** Store the record of the pod as it is to be, with one snapshot. */
    record UpdateRecord() implements Step {
    }

    /** Take the request out of the record of its pod, and the spares and slots that it has given back. */
    record LeaveRecord() implements Step {
    }

    /** Take the mark off the pod. */
    record RemoveMark() implements Step {
    }

    /** Delete the snapshot: the last thing, since nothing can be put back without it. Also one that was recorded ahead and is one too many. */
    record DeleteSnapshot(String name) implements Step {
    }

    /** Close the Kubernetes Node to new pods, and note on it for whom. */
    record CordonNode() implements Step {
    }

    /** Take that note back; the last one that it was closed for opens it. */
    record UncordonNode() implements Step {
    }

    /** Take the note back and leave the Kubernetes Node as it is. */
    record DisownCordon() implements Step {
    }

    /** Create a NodeMaintenance for this pod; one that moves is to serve on another Kubernetes Node. */
    record BeginPod(String pod, boolean moves) implements Step {
    }

    /** The NodeMaintenance of this pod is to say what the request says now. */
    record TellPod(String pod) implements Step {
    }

    /** Delete the NodeMaintenance of this pod. */
    record EndPod(String pod) implements Step {
    }

    /** Evict this very pod; noted before, and repeated until it is gone. */
    record EvictPod(String pod, String uid, EvictionRecord.Purpose purpose) implements Step {
    }

    /** Note that this pod does not become ready elsewhere. */
    record GiveUp(String pod, String uid) implements Step {
    }
}
