package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.UnavailableNodes;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Reattaches replicas of the node's shard that replicate from another replica instead of the primary.
 *
 * <p>A Redis replica keeps following the old primary if it learns of a failover from the old primary first
 * (clusterProcessPacket; measured on 8.0.6 and 8.8.0). That replica would lose its replication stream when the old
 * primary's worker is serviced, and would get no votes if the new primary failed. Valkey corrects this by itself.
 */
public final class ChainedReplicas {
    private ChainedReplicas() {}

    /** Returns the next step or wait, or empty if all live replicas follow the primary. */
    public static Optional<Decision> gather(Situation s, UnavailableNodes away, Reason reason) {
        return s.view().all().stream()
                .filter(m -> isChained(s, m))
                .min(Comparator.comparing(m -> !m.reachable()))
                .map(m -> reattach(s, m, away, reason));
    }

    private static Decision reattach(Situation s, Member replica, UnavailableNodes away, Reason reason) {
        Member primary = s.view().primaryOf(replica.id()).orElseThrow();
        String what = replica.name() + " still replicates from "
                + replica.primary().map(s.view()::nameOf).orElse("an unknown node") + ", which is no longer a primary";
        if (!replica.reachable()) {
            return Decisions.wait(
                    Reason.WaitingForReplica,
                    what + ", and " + replica.noAnswer() + ". Run CLUSTER REPLICATE " + primary.id() + " on it");
        }
        String message = what + "; it becomes a replica of " + primary.name();
        return Decisions.replicate(s, replica.id(), primary.id(), away, Set.of(replica.id()), reason, message);
    }

    /**
     * Returns whether this is a replica of the shard in maintenance that follows another replica. Failed replicas, and
     * unreachable replicas on the worker in maintenance, are ignored, because the shard does not rely on them.
     */
    private static boolean isChained(Situation s, Member m) {
        boolean onReplica = m.role() == Role.REPLICA
                && m.primary()
                        .flatMap(s.view()::member)
                        .filter(p -> p.role() == Role.REPLICA)
                        .isPresent();
        return onReplica
                && !m.failing()
                && s.view()
                        .primaryOf(m.id())
                        .filter(p -> p.voter() && hasShardOfNode(s, p))
                        .isPresent()
                && (m.reachable() || !s.machineOfTarget().contains(m.id()));
    }

    private static boolean hasShardOfNode(Situation s, Member primary) {
        Optional<NodeId> now = s.node().flatMap(s.view()::primaryOf).map(Member::id);
        SlotRanges recorded = s.recorded()
                .map(r -> r.placement().shardSlots(r.placement().node()))
                .orElse(SlotRanges.NONE);
        return now.filter(primary.id()::equals).isPresent() || primary.slots().intersects(recorded);
    }
}
