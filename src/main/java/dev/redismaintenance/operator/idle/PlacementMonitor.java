package dev.redismaintenance.operator.idle;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.ClusterOverview;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the workers whose pods {@link PlacementRiskLabeler} has labelled, and removes the labels once their cluster survives
 * the failure of any one worker again. It keeps no state, so every operator process reports the same workers, also
 * after a restart. It makes no request while no pod is labelled.
 *
 * @param workers receives the workers that have labelled pods, by namespace
 */
public record PlacementMonitor(
        Kubernetes kubernetes, ClusterOverview overview, Consumer<Map<String, Set<String>>> workers) {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementMonitor.class);

    /** Asks the servers of each labelled cluster, and updates its labels. */
    public void check() {
        kubernetes.podsAtRisk().forEach((namespace, pods) -> {
            try {
                check(namespace, pods);
            } catch (KubernetesException e) {
                LOG.warn("the placement in namespace {} is checked again later: {}", namespace, e.getMessage());
            }
        });
    }

    private void check(String namespace, Set<String> labelled) throws KubernetesException {
        Set<String> checked = new HashSet<>();
        for (String pod : new TreeSet<>(labelled)) {
            if (checked.add(pod)) {
                ClusterOverview.Seen seen =
                        overview.look(namespace, p -> p.name().equals(pod));
                seen.problem()
                        .ifPresent(why ->
                                LOG.debug("the placement of pod {}/{} is unknown: {}", namespace, pod, why.message()));
                seen.view().all().forEach(m -> checked.add(m.name()));
                if (!inMaintenance(seen.view())) {
                    new PlacementRiskLabeler(kubernetes, namespace).refresh(seen.view());
                }
            }
        }
    }

    /**
     * A cluster in maintenance is skipped, because its roles are temporary. The maintenance updates the labels itself
     * when it ends.
     */
    private static boolean inMaintenance(ClusterView view) {
        return view.all().stream().anyMatch(m -> m.pod().flatMap(PodFacts::mark).isPresent());
    }

    /** Reports the workers of the labelled pods. The last report stands if the pods cannot be read. */
    public void report() {
        Map<String, Set<String>> found = new TreeMap<>();
        try {
            for (Map.Entry<String, Set<String>> labelled :
                    kubernetes.podsAtRisk().entrySet()) {
                kubernetes.pods(labelled.getKey()).stream()
                        .filter(pod -> labelled.getValue().contains(pod.name()))
                        .flatMap(pod -> pod.kubernetesNode().stream())
                        .forEach(machine -> found.computeIfAbsent(labelled.getKey(), n -> new TreeSet<>())
                                .add(machine));
            }
            workers.accept(found);
        } catch (KubernetesException e) {
            LOG.warn("the workers of pods at risk are read again later: {}", e.getMessage());
        }
    }
}
