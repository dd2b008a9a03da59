package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Groups the workers into the units that fail as a whole: either single workers or zones.
 *
 * @param byWorker the name of each worker's domain. A worker that is not listed is a domain of its own
 */
public record FailureDomain(String kind, Map<String, String> byWorker) {
    public static final FailureDomain WORKER = new FailureDomain("worker", Map.of());

    /**
     * With only two zones, one zone has at least half of the primaries, so no placement survives the loss of that zone.
     */
    private static final int FEWEST_ZONES = 3;

    /** Returns the grouping of workers by zone, or empty if the cluster's pods run in fewer than three zones. */
    public static Optional<FailureDomain> zones(ClusterView view) {
        Map<String, String> zones = new HashMap<>();
        view.pods()
                .forEach(pod -> pod.kubernetesNode()
                        .ifPresent(worker -> pod.zone().ifPresent(zone -> zones.put(worker, zone))));
        return Optional.of(new FailureDomain("zone", Map.copyOf(zones)))
                .filter(all -> Set.copyOf(zones.values()).size() >= FEWEST_ZONES);
    }

    /**
     * Returns the grouping by worker, and then the grouping by zone if the pods span enough zones. Workers come first,
     * because whatever the loss of a worker breaks, the loss of its zone breaks too.
     */
    public static List<FailureDomain> all(ClusterView view) {
        return Stream.concat(Stream.of(WORKER), zones(view).stream()).toList();
    }

    public String of(String worker) {
        return byWorker.getOrDefault(worker, worker);
    }

    public Optional<String> of(Member node) {
        return node.machine().map(this::of);
    }
}
