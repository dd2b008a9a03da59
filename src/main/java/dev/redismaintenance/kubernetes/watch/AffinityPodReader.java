package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PagedList;
import dev.redismaintenance.kubernetes.scheduling.SchedulingPredicates;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads the pods of a namespace that can restrict where a given pod is scheduled. They do so through the given pod's
 * anti-affinity or spread constraints, or through their own anti-affinity.
 */
public final class AffinityPodReader {
    private final KubernetesClient client;
    private final Optional<Informers> informers;

    public AffinityPodReader(KubernetesClient client, Optional<Informers> informers) {
        this.client = client;
        this.informers = informers;
    }

    /**
     * Returns the pods that can restrict where this pod is scheduled, with only the fields that {@link SchedulingPredicates}
     * reads.
     */
    public List<Pod> of(Pod pod) throws KubernetesException {
        String namespace = pod.getMetadata().getNamespace();
        var pods = client.pods().inNamespace(namespace);
        Optional<Informers> watching = informers.filter(all -> all.watching(Informers.Kind.PODS, namespace));
        if (watching.isEmpty()) {
            return PagedList.list("pods", pods, AffinityPodReader::reduce);
        }
        Map<String, Pod> found = new TreeMap<>();
        for (LabelSelector selector : selectors(pod)) {
            PagedList.list("pods", pods.withLabelSelector(selector), AffinityPodReader::reduce)
                    .forEach(other -> found.put(other.getMetadata().getName(), other));
        }
        List<String> avoiding = watching.get().pods().cache().in(namespace).values().stream()
                .filter(PodCache.Entry::avoidsOthers)
                .map(entry -> entry.facts().name())
                .filter(name -> !found.containsKey(name))
                .toList();
        for (String name : avoiding) {
            ApiCalls.get("pods", pods.withName(name))
                    .flatMap(AffinityPodReader::reduce)
                    .ifPresent(other -> found.put(name, other));
        }
        return List.copyOf(found.values());
    }

    private static List<LabelSelector> selectors(Pod pod) {
        return Stream.concat(
                        SchedulingPredicates.antiAffinity(pod).map(PodAffinityTerm::getLabelSelector),
                        pod.getSpec().getTopologySpreadConstraints().stream()
                                .filter(SchedulingPredicates::required)
                                .map(TopologySpreadConstraint::getLabelSelector))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private static Optional<Pod> reduce(Pod pod) {
        ObjectMeta meta = pod.getMetadata();
        return Optional.ofNullable(pod.getSpec())
                .map(spec -> new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(meta.getNamespace())
                        .withName(meta.getName())
                        .withLabels(meta.getLabels())
                        .withDeletionTimestamp(meta.getDeletionTimestamp())
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName(spec.getNodeName())
                        .withAffinity(spec.getAffinity())
                        .endSpec()
                        .withNewStatus()
                        .withPhase(
                                pod.getStatus() == null ? null : pod.getStatus().getPhase())
                        .endStatus()
                        .build());
    }
}
