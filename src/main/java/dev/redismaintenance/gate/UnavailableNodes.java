package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which nodes are not counted on?
 *
 * @param down    may go down at any moment: an election has to be won without them
 * @param leaving those, and whatever is about to leave its machine: it is no copy for long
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
