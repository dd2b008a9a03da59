package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.gate.UnavailableNodes;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The nodes that the safety checks count as unavailable while a node enters maintenance.
 *
 * <p>A worker goes down only after its maintenance has released it. Each step must therefore be safe without the
 * workers that other maintenances have released. Only the final state must also be safe without the node's own worker.
 * The other nodes on the node's own worker take nothing over, because they would have to hand it over again.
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
     * Removes the nodes that have been down since before the maintenance. The maintenance takes no further copy from
     * their shards.
     */
    public static Set<NodeId> withoutDown(Situation s, Set<NodeId> nodes) {
        Set<NodeId> up = new TreeSet<>(nodes);
        up.removeIf(id -> s.view().member(id).filter(s.view()::down).isPresent()
                && s.recorded().map(r -> r.placement().wasDown(id)).orElse(true));
        return Collections.unmodifiableSet(up);
    }

    /**
     * Returns the outages to assume before a maintenance begins. The maintenance of a single pod is refused at its
     * start if the pod's worker could not be released afterwards.
     */
    public UnavailableNodes admission(MaintenanceScope scope) {
        return scope == MaintenanceScope.MACHINE ? release : steps;
    }
}
