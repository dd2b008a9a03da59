package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * The Redis nodes that the safety checks treat as lost when they decide whether the cluster survives a step.
 *
 * @param down the nodes that can go down at any moment, so that a failover must get its majority without their votes
 * @param leaving the nodes in {@code down}, and all nodes whose pods are about to be evicted. Each shard needs a copy
 *     of its data on some other node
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
