package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.ClusterId;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Remembers the clusters of a namespace that this operator process has observed. A Redis cluster has no name, so its
 * node IDs identify it. Two observations that have a node in common belong to the same cluster. Pod names only serve to
 * guess which cluster's pass is responsible for a pod before the pod has been observed.
 */
public final class KnownClusters {
    private final BooleanSupplier holdsLease;
    private final Consumer<Boolean> failoverResults;
    private final Map<ClusterMemory, Members> clusters = new LinkedHashMap<>();
    private final ClusterMemory unassigned;
    private long created;

    private record Members(Set<NodeId> nodes, Set<String> pods, List<Position> positions, Instant seen) {}

    KnownClusters(BooleanSupplier holdsLease, Consumer<Boolean> failoverResults) {
        this.holdsLease = holdsLease;
        this.failoverResults = failoverResults;
        this.unassigned = ClusterMemory.empty(new ClusterId(0), holdsLease, failoverResults);
    }

    /** Creates an empty memory for a cluster that has not been observed yet. */
    public synchronized ClusterMemory unknown() {
        return ClusterMemory.empty(new ClusterId(++created), holdsLease, failoverResults);
    }

    /**
     * Returns the Redis cluster with which a pod without its own NodeMaintenance is reconciled. All pods whose cluster
     * is not known yet share one placeholder.
     */
    public ClusterMemory passOf(String pod) {
        return ofPod(pod).orElse(unassigned);
    }

    /** Returns the cluster in which the pod was last seen. */
    public synchronized Optional<ClusterMemory> ofPod(String pod) {
        return clusters.entrySet().stream()
                .filter(e -> e.getValue().pods().contains(pod))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the role of the pod's node in the last observation of its cluster. */
    public synchronized Optional<Position> positionOf(String pod) {
        return ofPod(pod).stream()
                .flatMap(cluster -> clusters.get(cluster).positions().stream())
                .filter(position -> position.podName().equals(pod))
                .findFirst();
    }

    /**
     * Returns the memory of the observed cluster, and records the cluster's members.
     *
     * @param recorded the node IDs in the snapshot, which identify the cluster while no server answers
     * @param assumed the cluster whose pass has made the observation. It is returned if no node ID is known
     */
    public synchronized ClusterMemory identify(
            ClusterView view, Set<NodeId> recorded, ClusterMemory assumed, Instant now) {
        Set<NodeId> nodes = identifying(view);
        nodes.addAll(view.blind() ? recorded : Set.of());
        if (nodes.isEmpty()) {
            return assumed;
        }
        List<ClusterMemory> matching = clusters.keySet().stream()
                .filter(known -> !Collections.disjoint(clusters.get(known).nodes(), nodes))
                .toList();
        // Two entries can turn out to be the same Redis cluster. Keep the entry that the caller did not assume, because
        // another thread may be reconciling that one right now.
        ClusterMemory found = matching.stream()
                .min(Comparator.comparing(assumed::equals))
                .orElseGet(() -> clusters.containsKey(assumed) ? unknown() : assumed);
        Set<String> pods = view.pods().map(PodFacts::name).collect(Collectors.toSet());
        boolean complete = !view.blind() && pods.size() == view.members().size();
        for (ClusterMemory known : matching) {
            Members before = clusters.remove(known);
            nodes.addAll(view.blind() ? before.nodes() : Set.of());
            pods.addAll(complete ? Set.of() : before.pods());
        }
        clusters.values().forEach(other -> other.pods().removeAll(pods));
        List<Position> positions = view.all().stream().map(Member::position).toList();
        clusters.put(found, new Members(nodes, pods, positions, now));
        return found;
    }

    /**
     * Returns the node IDs by which the operator recognises this cluster again. A server that knows no other node is
     * left out, unless there are only such servers. It is seen sometimes alone and sometimes with its old cluster, so
     * its ID would make the operator move maintenances back and forth between two clusters for ever.
     */
    private static Set<NodeId> identifying(ClusterView view) {
        boolean alone = view.all().stream().allMatch(Member::isolated);
        return view.all().stream()
                .filter(m -> alone || !m.isolated())
                .map(Member::id)
                .collect(Collectors.toCollection(HashSet::new));
    }

    public synchronized List<ClusterMemory> all() {
        return List.copyOf(clusters.keySet());
    }

    /** Forgets the clusters that were last observed before this time. */
    synchronized void expire(Instant limit) {
        clusters.values().removeIf(members -> members.seen().isBefore(limit));
    }
}
