package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Rollout;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Describes what other maintenances, controllers and people are doing in a cluster, or have changed and not undone yet.
 *
 * @param peers the other maintenances of this cluster
 * @param lent the spare nodes that other maintenances use as replicas, and will return to their former roles
 * @param guests the slots that other maintenances migrate away, and will migrate back when they end
 * @param rollouts the running rolling updates of the cluster's pods
 * @param takeovers the running or recent failovers that this operator did not start
 * @param away the replicas of this maintenance's node that are unavailable because of other maintenances or drains
 * @param emptyPods the pods that belong to the cluster's controllers, but whose servers are empty and are not cluster
 *     members
 * @param removed the nodes without slots whose pods a scale-down has removed. Nothing waits for them
 * @param awaitedPause the message that asks to pause another operator, which would give slots to the emptied node
 */
public record OtherOperations(
        List<Peer> peers,
        Set<NodeId> lent,
        SlotRanges guests,
        List<Rollout> rollouts,
        List<Takeover> takeovers,
        List<UnavailableReplica> away,
        Set<String> emptyPods,
        Set<NodeId> removed,
        Optional<String> awaitedPause) {
    public static final OtherOperations NONE =
            new OtherOperations(List.of(), Set.of(), SlotRanges.NONE, List.of(), List.of());

    public OtherOperations {
        peers = List.copyOf(peers);
        lent = Set.copyOf(lent);
        rollouts = List.copyOf(rollouts);
        takeovers = List.copyOf(takeovers);
        away = List.copyOf(away);
        emptyPods = Set.copyOf(emptyPods);
        removed = Set.copyOf(removed);
    }

    public OtherOperations(
            List<Peer> peers, Set<NodeId> lent, SlotRanges guests, List<Rollout> rollouts, List<Takeover> takeovers) {
        this(peers, lent, guests, rollouts, takeovers, List.of(), Set.of(), Set.of(), Optional.empty());
    }

    /**
     * Returns a copy in which the other maintenances are replaced, together with the servers that they have borrowed as
     * replicas and the slots that they have moved.
     */
    public OtherOperations with(List<Peer> others, Set<NodeId> spares, SlotRanges movedSlots) {
        return new OtherOperations(
                others, spares, movedSlots, rollouts, takeovers, away, emptyPods, removed, awaitedPause);
    }

    public OtherOperations withAway(List<UnavailableReplica> replicas) {
        return new OtherOperations(
                peers, lent, guests, rollouts, takeovers, replicas, emptyPods, removed, awaitedPause);
    }

    public OtherOperations withEmptyPods(Set<String> pods) {
        return new OtherOperations(peers, lent, guests, rollouts, takeovers, away, pods, removed, awaitedPause);
    }

    public OtherOperations withRemoved(Set<NodeId> nodes) {
        return new OtherOperations(peers, lent, guests, rollouts, takeovers, away, emptyPods, nodes, awaitedPause);
    }

    public OtherOperations withAwaitedPause(Optional<String> message) {
        return new OtherOperations(peers, lent, guests, rollouts, takeovers, away, emptyPods, removed, message);
    }

    /** Returns a copy with these failovers. */
    public OtherOperations after(List<Takeover> failovers) {
        return new OtherOperations(peers, lent, guests, rollouts, failovers, away, emptyPods, removed, awaitedPause);
    }
}
