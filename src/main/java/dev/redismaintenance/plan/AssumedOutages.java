package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.gate.UnavailableNodes;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Who is counted on while a node leaves?
 *
 * <p>Nothing on a machine goes down because of a maintenance before that has released it. So a step has to be safe without the machines
 * that others have released, and only the end also without the machine of the node. What is to leave that machine takes nothing over, since
 * it would have to give it away again.
 *
 * @param steps   is not counted on after a step
 * @param release is not counted on when the node is in maintenance
 * @param touched the nodes whose shards have to keep a copy
 */
public record AssumedOutages(UnavailableNodes steps, UnavailableNodes release, Set<NodeId> touched) {

    public static AssumedOutages of(Situation s, Scope scope) {
        Set<NodeId> node = s.node().map(Set::of).orElse(Set.of());
        Set<NodeId> leaving = new TreeSet<>(scope == Scope.MOVE ? node : s.machineOfTarget());
        Set<NodeId> all = new TreeSet<>(s.released());
        all.addAll(leaving);
        return new AssumedOutages(
                new UnavailableNodes(s.released(), leaving),
                UnavailableNodes.of(all),
                Collections.unmodifiableSet(scope == Scope.MACHINE ? leaving : new TreeSet<>(node)));
    }

    /** A node that is asked for by itself is not begun with where its machine could not be released in the end. */
    public UnavailableNodes admission(Scope scope) {
        return scope == Scope.MACHINE ? release : steps;
    }
}
