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
 * What fails as a whole: a worker, or a zone.
 *
 * @param byWorker the name of each worker's domain. A worker that is not listed is a domain of its own
 */
public record FailureDomain(String kind, Map<String, String> byWorker) {
    public static final FailureDomain WORKER = new FailureDomain("worker", Map.of());

    /** One of two zones always has half of the primaries, so no placement survives it. */
    private static final int FEWEST_ZONES = 3;

    /** Returns the zones, if the cluster's pods span enough of them. */
    public static Optional<FailureDomain> zones(ClusterView view) {
        Map<String, String> zones = new HashMap<>();
        view.pods()
                .forEach(pod -> pod.kubernetesNode()
                        .ifPresent(worker -> pod.zone().ifPresent(zone -> zones.put(worker, zone))));
        return Optional.of(new FailureDomain("zone", Map.copyOf(zones)))
                .filter(all -> Set.copyOf(zones.values()).size() >= FEWEST_ZONES);
    }

    /** Returns the workers, and then the zones if they count. A risk of a worker is also one of its zone. */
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
