package dev.redismaintenance.plan.member;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Finds the shard for the empty successor of a primary that had failed and was replaced before its snapshot.
 * {@code CLUSTER NODES} lists such a primary without slots, so the snapshot does not tell its shard. But the election
 * has left that shard with one replica fewer.
 */
record UnderReplicatedShard(ClusterView view, Placement recorded) {

    /**
     * Returns the primary of a shard that had fewer replicas than another one in the snapshot, and still has. Without
     * such a shard, the node was a spare.
     */
    Optional<Member> primaryFor(Member successor) {
        if (!recorded.wasDown()
                || recorded.own().role() != Role.PRIMARY
                || !recorded.own().slots().isEmpty()) {
            return Optional.empty();
        }
        return view.voters()
                .filter(primary -> primary.reachable()
                        && hasFewer(primary, this::recordedNodes)
                        && hasFewer(primary, this::replicas))
                .min(Comparator.comparingLong(this::replicas).thenComparing(successor::onMachineOf));
    }

    private boolean hasFewer(Member primary, ToLongFunction<Member> count) {
        long own = count.applyAsLong(primary);
        return view.voters().anyMatch(other -> count.applyAsLong(other) > own);
    }

    private long recordedNodes(Member primary) {
        return recorded.positions().keySet().stream()
                .filter(node -> recorded.shardSlots(node).intersects(primary.slots()))
                .count();
    }

    private long replicas(Member primary) {
        return view.replicasOf(primary.id()).size();
    }
}
