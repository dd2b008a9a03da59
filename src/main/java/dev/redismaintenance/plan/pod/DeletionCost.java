package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.slots.KeysLeftBehind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells what a cluster loses if a pod stops now, without a handover. A stop is rated as harmless only if the servers'
 * reports or the state of the container prove that.
 */
public enum DeletionCost {
    /**
     * Nothing is lost. The server belongs to no cluster, or it is an empty primary. Or the server is already stopped,
     * and either another pod serves its shard or the pod has no data.
     */
    NOTHING,
    /** One copy is lost. The server is a replica, and its primary goes on serving. */
    COPY,
    /** The server is stopped, and the pod's volume may hold the last or the newest copy of a shard. */
    VOLUME,
    /** Writes would stop, because the server's primary would have fewer replicas than {@code min-replicas-to-write}. */
    WRITES,
    /**
     * A primary without another copy has failed to write to its disk. That primary may exit when this pod returns with
     * a new address, because it then has to save {@code nodes.conf}.
     */
    PRIMARY_CRASH,
    /** The server is a primary. Its shard is down until one of its replicas is elected. */
    ELECTION,
    /**
     * The server runs and may be the last copy: no other copy of its shard is known to be as recent and to keep
     * running.
     */
    LAST_COPY,
    UNKNOWN;

    /**
     * Returns the cost of stopping the pod. Each server's report about itself is used, so the result also holds while
     * the nodes disagree.
     */
    public static DeletionCost of(Situation s) {
        if (isNoClusterNode(s)) {
            return NOTHING;
        }
        if (isStopped(s)) {
            boolean empty = s.pod().filter(pod -> !mayHaveData(s.view(), pod)).isPresent();
            return empty || areShardsServed(s) ? NOTHING : VOLUME;
        }
        if (s.view().blind()) {
            return UNKNOWN;
        }
        DeletionCost own = s.target().map(node -> ofRunning(s, node)).orElseGet(() -> ofUnidentified(s));
        return own.isHarmless() && endangeredPrimary(s).isPresent() ? PRIMARY_CRASH : own;
    }

    /** Returns what the cluster would lose if this pod, whose server is already stopped, were deleted. */
    static DeletionCost ofStopped(Situation s, PodFacts pod) {
        List<Member> shards = shardOf(s.view(), s.view().ofPod(pod.name()))
                .orElseGet(() -> s.view().voters().toList());
        return !mayHaveData(s.view(), pod) || areServed(s, shards) ? NOTHING : VOLUME;
    }

    /** Returns whether the pod's files may hold data. */
    static boolean mayHaveData(ClusterView view, PodFacts pod) {
        return pod.mayHaveStoredData()
                || (DownServerFiles.hasServed(view, pod)
                        && pod.reach().container().writesVolume());
    }

    public boolean isHarmless() {
        return this == NOTHING || this == COPY;
    }

    /**
     * Returns whether the pod belongs to no cluster, as shown by the server's own answer, by the other servers, or by
     * the annotation {@code redis-maintenance.dev/ignore}.
     */
    static boolean isNoClusterNode(Situation s) {
        boolean alone =
                s.target().filter(node -> node.isolated() && !node.voter()).isPresent();
        return s.trouble()
                        .filter(cause -> cause.reason() == Reason.NotAClusterMember)
                        .isPresent()
                && (!s.begun() || alone);
    }

    /**
     * Returns whether the cluster can do without this pod's data: each shard that the pod could belong to has a working
     * primary that is not about to stop.
     */
    static boolean areShardsServed(Situation s) {
        return areServed(s, possibleShards(s));
    }

    /**
     * Returns whether the pod could hold the last copy of a shard, because no other server of that shard answers and is
     * going to keep running.
     */
    public static boolean mayHaveLastCopy(Situation s) {
        return s.view().blind() || shardsWithoutCopy(s).findAny().isPresent();
    }

    /** Returns the primaries of the shards whose last copy the pod may hold. */
    static Stream<Member> shardsWithoutCopy(Situation s) {
        return possibleShards(s).stream()
                .filter(primary -> s.view().shardOf(primary.id()).noneMatch(m -> m.reachable() && stays(s, m)));
    }

    /**
     * Returns a primary that could crash if this pod restarts. When a pod returns with a new address, every server has
     * to save {@code nodes.conf}, and a server with a failing disk can exit. Only primaries without another replica are
     * returned. One that still accepts writes is returned only if this pod is its replica.
     */
    static Optional<Member> endangeredPrimary(Situation s) {
        return s.view()
                .voters()
                .filter(primary -> primary.diskTrouble().isPresent()
                        || (primary.mayEndAtChange()
                                && s.target()
                                        .filter(node -> node.replicaOf(primary.id()))
                                        .isPresent()))
                .filter(primary -> otherReplicas(s, primary) == 0)
                .findFirst();
    }

    private static boolean isStopped(Situation s) {
        return s.pod()
                .map(pod -> !pod.running() || s.subject().stopped().contains(pod))
                .orElse(true);
    }

    /**
     * Returns the primaries of the shards whose data could be in this pod. The cluster forgets the shard of a primary
     * that was replaced in an election. Unless the maintenance has recorded the node's slots, all shards are returned
     * for such a node.
     */
    private static List<Member> possibleShards(Situation s) {
        return shardOf(s.view(), s.target())
                .or(() -> Optional.of(s.ownersOfShard()).filter(owners -> s.begun() && !owners.isEmpty()))
                .orElseGet(() -> s.view().voters().toList());
    }

    private static Optional<List<Member>> shardOf(ClusterView view, Optional<Member> node) {
        return node.flatMap(m -> view.primaryOf(m.id())).filter(Member::voter).map(List::of);
    }

    private static boolean areServed(Situation s, List<Member> primaries) {
        return !s.view().blind() && primaries.stream().allMatch(primary -> serves(primary) && stays(s, primary));
    }

    private static DeletionCost ofRunning(Situation s, Member node) {
        Optional<NodeRow> own = node.report().map(NodeReport::own);
        Optional<Member> successor = own.flatMap(row -> successor(s.view(), node, row));
        if (successor.isPresent()) {
            return ofReplica(s, node, successor.get().id());
        }
        if (node.voter() || own.filter(row -> !row.slots().isEmpty()).isPresent()) {
            return ofPrimary(s.view(), node);
        }
        return own.map(NodeRow::primary)
                .orElse(node.primary())
                .map(primary -> ofReplica(s, node, primary))
                .orElseGet(() -> ofEmpty(s, node));
    }

    /**
     * Returns the primary that has replaced this node while the node was cut off from the cluster. A cut-off primary
     * does not learn that it was replaced. It accepts no writes, and becomes a replica of its successor when it
     * reconnects.
     */
    private static Optional<Member> successor(ClusterView view, Member node, NodeRow own) {
        boolean cutOff = node.failing()
                && !node.voter()
                && node.report().filter(NodeReport::stateOk).isEmpty();
        return view.ownersOf(own.slots()).stream()
                .filter(owner -> cutOff && owner.slots().equals(own.slots()) && owner.configEpoch() > own.configEpoch())
                .findFirst();
    }

    /**
     * Returns the cost for a server that does not answer, and whose address belongs to no known node. If all primaries
     * of the cluster answer, that server is at most a replica.
     */
    private static DeletionCost ofUnidentified(Situation s) {
        boolean mayBeNeeded = s.view()
                .voters()
                .anyMatch(primary -> otherReplicas(s, primary)
                        < Math.max(demandedReplicas(primary), primary.mayEndAtChange() ? 1 : 0));
        return s.trouble().filter(Trouble::noAnswer).isPresent() && areShardsServed(s) && !mayBeNeeded ? COPY : UNKNOWN;
    }

    private static int demandedReplicas(Member primary) {
        return primary.setting(Setting.MIN_REPLICAS_TO_WRITE)
                .map(Integer::parseInt)
                .orElse(0);
    }

    private static DeletionCost ofPrimary(ClusterView view, Member node) {
        if (!node.reachable()) {
            return UNKNOWN;
        }
        return view.replicasOf(node.id()).stream().anyMatch(Member::receivesStream) ? ELECTION : LAST_COPY;
    }

    private static DeletionCost ofReplica(Situation s, Member node, NodeId followed) {
        Optional<Member> source = s.view().member(followed);
        if (source.filter(p -> !p.voter() && p.role() == Role.PRIMARY).isPresent() && s.begun()) {
            return ofEmpty(s, node);
        }
        Optional<Member> primary = source.filter(p -> serves(p) && stays(s, p) && !hasLostKeysOf(p, node));
        if (primary.isEmpty()) {
            return node.reachable() ? LAST_COPY : UNKNOWN;
        }

        boolean counts = node.receivesStream() || (!node.reachable() && !node.failing());
        return counts && otherReplicas(s, primary.get()) < demandedReplicas(primary.get()) ? WRITES : COPY;
    }

    private static long otherReplicas(Situation s, Member primary) {
        return s.view().replicasOf(primary.id()).stream()
                .filter(r -> !s.node().equals(Optional.of(r.id())) && r.receivesStream() && stays(s, r))
                .count();
    }

    /**
     * Returns what is lost if a primary without slots stops. Such a node is not always useless: it redirects the
     * clients of its former slots, and unless it is in maintenance, it could be about to receive slots. If a node in
     * maintenance does not answer, its stop is harmless as long as other primaries serve its former slots.
     */
    private static DeletionCost ofEmpty(Situation s, Member node) {
        if (s.slots().unsaved().holds()) {
            // Its file is the only copy of the moved keys on a disk, and it overwrites that file when it stops.
            return LAST_COPY;
        }
        if (s.mark().filter(mark -> !mark.open()).isPresent()) {
            boolean empty = node.report().filter(r -> r.keys() == 0).isPresent();
            boolean leftBehind = KeysLeftBehind.againstRelease(s.view(), node).isPresent();
            return !s.view().movesSlots(node.id()) && !leftBehind && (empty || areShardsServed(s)) ? COPY : UNKNOWN;
        }
        boolean empty = node.report().filter(r -> r.keys() == 0).isPresent();
        if (!empty
                || !s.view().openSlots().isEmpty()
                || !s.view().activeJobs().isEmpty()
                || s.lent().contains(node.id())) {
            return UNKNOWN;
        }
        return s.begun() ? COPY : NOTHING;
    }

    private static boolean serves(Member primary) {
        return primary.voter()
                && !primary.failing()
                && primary.report()
                        .filter(r ->
                                !r.own().slots().isEmpty() && !r.replication().failingOver())
                        .isPresent();
    }

    static boolean stays(Situation s, Member node) {
        return !s.released().contains(node.id())
                && node.pod()
                        .filter(pod -> pod.terminating() || pod.leave().drainable())
                        .isEmpty();
    }

    /**
     * Returns whether the primary has restarted and lost keys that the replica still has. A primary keeps its slots if
     * it restarts before an election. The primary then has a new replication ID, and either the offset from its RDB
     * file or no offset. If the primary has loaded an append-only file, its offset says nothing about its data
     * (measured on Redis 7.0 and 8.8, and Valkey 9.1).
     */
    private static boolean hasLostKeysOf(Member primary, Member replica) {
        Optional<NodeReport> copy = replica.report().filter(r -> r.keys() > 0 && !replica.receivesStream());
        if (copy.isEmpty()) {
            return false;
        }
        NodeReport source = primary.report().orElseThrow();
        Replication own = source.replication();
        Replication copied = copy.get().replication();
        boolean sameStream = own.streamId().isPresent() && own.streamId().equals(copied.streamId());
        // a replica that has never been connected to a primary reports the offset 1, which is not ahead of 0
        boolean behind = Math.max(own.offset(), 1) < copied.offset()
                && !source.setting(Setting.APPEND_ONLY).equals(Optional.of("yes"));
        return !sameStream && (behind || source.keys() == 0);
    }
}
