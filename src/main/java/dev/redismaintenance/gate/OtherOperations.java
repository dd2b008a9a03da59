package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Rollout;
import java.util.List;
import java.util.Set;

/**
 * What others do in the cluster, or have done and not undone yet.
 *
 * @param peers     other maintenances of this cluster
 * @param lent      spares that the snapshots of other maintenances name as lent: they go home from where they are now
 * @param guests    slots that other maintenances have told to go: wherever they are, they go home when those end
 * @param rollouts  updates of the cluster's pods by their owner that are under way
 * @param takeovers failovers that were not ours, of a moment ago or under way
 */
public record OtherOperations(
        List<Peer> peers, Set<NodeId> lent, SlotRanges guests, List<Rollout> rollouts, List<Takeover> takeovers) {
    public static final OtherOperations NONE =
            new OtherOperations(List.of(), Set.of(), SlotRanges.NONE, List.of(), List.of());

    public OtherOperations {
        peers = List.copyOf(peers);
        lent = Set.copyOf(lent);
        rollouts = List.copyOf(rollouts);
        takeovers = List.copyOf(takeovers);
    }

    /** The same with other failovers. */
    public OtherOperations after(List<Takeover> failovers) {
        return new OtherOperations(peers, lent, guests, rollouts, failovers);
    }
}
