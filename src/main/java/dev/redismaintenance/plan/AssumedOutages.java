package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.gate.UnavailableNodes;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The nodes that the safety checks treat as down while a node goes into maintenance.
 *
 * <p>A worker shuts down only after the operator has allowed it. Suppose that worker A has this permission, and a node
 * on worker B now goes into maintenance. Each step must be safe without A, and the final state without both A and B.
 * The other nodes on B take over no role or slot, because they would have to hand it over again.
 *
 * @param steps the nodes that count as unavailable after each step
 * @param release the nodes that count as unavailable once the node is in maintenance
 * @param touched the nodes whose shards must keep a copy
 */
public record AssumedOutages(UnavailableNodes steps, UnavailableNodes release, Set<NodeId> touched) {

    public static AssumedOutages of(Situation s, MaintenanceScope scope) {
        Set<NodeId> node = s.node().map(Set::of).orElse(Set.of());
        Set<NodeId> leaving = new TreeSet<>(scope == MaintenanceScope.MOVE ? node : s.machineOfTarget());
        Set<NodeId> all = new TreeSet<>(s.released());
        all.addAll(leaving);
        return new AssumedOutages(
                new UnavailableNodes(s.released(), leaving),
                UnavailableNodes.of(all),
                withoutDown(s, scope == MaintenanceScope.MACHINE ? leaving : node));
    }

    /**
     * Returns the nodes without those that have been down since before the maintenance. Stopping a node that is already
     * down costs its shard no copy, so the safety checks need not protect that shard.
     */
    public static Set<NodeId> withoutDown(Situation s, Set<NodeId> nodes) {
        Set<NodeId> up = new TreeSet<>(nodes);
        up.removeIf(id -> s.view().member(id).filter(s.view()::down).isPresent()
                && s.recorded().map(r -> r.placement().wasDown(id)).orElse(true));
        return Collections.unmodifiableSet(up);
    }

    /**
     * Returns the nodes to treat as down in the safety checks at the start of a maintenance. If the pod's worker may
     * shut down as soon as this one pod is ready, they include all nodes on that worker. An unsafe shutdown is then
     * refused before anything has changed.
     */
    public UnavailableNodes admission(MaintenanceScope scope) {
        return scope == MaintenanceScope.MACHINE ? release : steps;
    }
}
