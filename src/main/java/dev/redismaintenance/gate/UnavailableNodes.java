package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * The nodes that the safety checks count as unavailable.
 *
 * @param down nodes that may go down at any moment, so that an election must succeed without them
 * @param leaving the nodes in {@code down}, and all nodes whose pods are about to be evicted. These nodes do not count
 *     as copies of a shard
 */
public record UnavailableNodes(Set<NodeId> down, Set<NodeId> leaving) {
    public UnavailableNodes {
        Set<NodeId> all = new TreeSet<>(leaving);
        all.addAll(down);
        down = Set.copyOf(down);
        leaving = Set.copyOf(all);
    }

    public static UnavailableNodes of(Set<NodeId> down) {
        return new UnavailableNodes(down, down);
    }
}
