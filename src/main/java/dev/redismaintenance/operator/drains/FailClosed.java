package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which workloads keep their pods when a call of the webhook fails. The names are values of a setting. */
public enum FailClosed {
    /**
     * Those of a cluster from the first request for a pod, or the start of anybody's maintenance, until all maintenances have ended. So no
     * gap opens between the pods of an update.
     */
    Held,
    /** All that have opted in. */
    Protected,
    Never;

    /**
     * What the decision knows of one namespace.
     *
     * @param pods       those that have opted in
     * @param sets       the StatefulSets that have opted in
     * @param maintained the pods of the clusters in which a maintenance is running; they may be absent
     */
    record Namespace(String name, List<PodFacts> pods, Set<String> sets, Set<String> maintained) {}

    /** @param present the workloads that fail closed now, which tell the workload of an absent pod */
    Set<Workload> select(Namespace namespace, Set<Workload> present) {
        Stream<Workload> selected = switch (this) {
            case Held ->
                Stream.concat(
                        namespace.pods().stream()
                                .filter(pod -> pod.leave().request().isPresent()
                                        || pod.mark().isPresent()
                                        || namespace.maintained().contains(pod.name()))
                                .map(pod -> Workload.of(namespace.name(), pod)),
                        present.stream()
                                .filter(workload -> workload.namespace().equals(namespace.name()))
                                .filter(workload ->
                                        namespace.maintained().stream().anyMatch(workload::has)));
            case Protected ->
                Stream.concat(
                        namespace.pods().stream().map(pod -> Workload.of(namespace.name(), pod)),
                        namespace.sets().stream().map(set -> new Workload(namespace.name(), set, true)));
            case Never -> Stream.empty();
        };
        return selected.collect(Collectors.toSet());
    }
}
