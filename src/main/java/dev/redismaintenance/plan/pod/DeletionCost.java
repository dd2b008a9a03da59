package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import java.util.Optional;
import java.util.stream.Stream;

/** What a cluster loses if a pod stops now, without a handover. */
public enum DeletionCost {
    /** Its server is stopped while its shard is served, or is an empty primary. */
    NOTHING,
    /** It is a replica of a primary that goes on serving. */
    COPY,
    /** Its server is stopped, and its volume may hold the last or the newest copy of a shard. */
    VOLUME,
    /** Its primary would have fewer replicas than {@code min-replicas-to-write}. */
    WRITES,
    /** It is a primary with a replica that can be elected. */
    ELECTION,
    /** Its server runs, and no other copy of its shard is known to be as new. */
    LAST_COPY,
    UNKNOWN;

    /** Each server's own word counts, so the result also holds while the nodes disagree. */
    public static DeletionCost of(Situation s) {
        if (s.pod()
                .filter(pod ->
                        s.automatic().filter(request -> request.isStopped(pod)).isPresent())
                .isPresent()) {
            return ofStopped(s.view(), s.target());
        }
        if (s.target().isEmpty() || s.view().blind()) {
            return UNKNOWN;
        }
        Member node = s.target().get();
        Optional<NodeRow> own = node.report().map(NodeReport::own);
        if (node.voter() || own.filter(row -> !row.slots().isEmpty()).isPresent()) {
            return ofPrimary(s.view(), node);
        }
        return own.map(NodeRow::primary)
                .orElse(node.primary())
                .map(primary -> ofReplica(s, node, primary))
                .orElseGet(() -> ofEmpty(s, node));
    }

    /** @param node empty if it is not known which node the pod holds. Like a primary that has failed over, it may be of any shard */
    static DeletionCost ofStopped(ClusterView view, Optional<Member> node) {
        Stream<Member> shards = node.flatMap(m -> view.primaryOf(m.id()))
                .filter(Member::voter)
                .map(Stream::of)
                .orElseGet(view::voters);
        return !view.blind() && shards.allMatch(DeletionCost::serves) ? NOTHING : VOLUME;
    }

    private static DeletionCost ofPrimary(ClusterView view, Member node) {
        if (!node.reachable()) {
            return UNKNOWN;
        }
        return view.replicasOf(node.id()).stream().anyMatch(Member::receivesStream) ? ELECTION : LAST_COPY;
    }

    private static DeletionCost ofReplica(Situation s, Member node, NodeId followed) {
        Optional<Member> primary =
                s.view().member(followed).filter(p -> serves(p) && stays(s, p) && !hasLostKeysOf(p, node));
        if (primary.isEmpty()) {
            return node.reachable() ? LAST_COPY : UNKNOWN;
        }
        long others = s.view().replicasOf(followed).stream()
                .filter(r -> !r.id().equals(node.id()) && r.receivesStream() && stays(s, r))
                .count();
        int demanded = primary.get()
                .setting(Setting.MIN_REPLICAS_TO_WRITE)
                .map(Integer::parseInt)
                .orElse(0);
        boolean counts = node.receivesStream() || (!node.reachable() && !node.failing());
        return counts && others < demanded ? WRITES : COPY;
    }

    /** A node that has given its slots away still redirects clients, and any empty one may be about to receive some. */
    private static DeletionCost ofEmpty(Situation s, Member node) {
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

    private static boolean stays(Situation s, Member node) {
        return !s.released().contains(node.id())
                && node.pod()
                        .filter(pod -> pod.terminating() || pod.leave().drainable())
                        .isEmpty();
    }

    /** A primary without persistence keeps its slots if it restarts before an election. */
    private static boolean hasLostKeysOf(Member primary, Member replica) {
        long own = primary.report().map(NodeReport::keys).orElse(0L);
        return !replica.receivesStream()
                && replica.report().filter(r -> r.keys() > 2 * own).isPresent();
    }
}
