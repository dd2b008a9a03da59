package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the workloads that fail closed: the API server refuses to stop their pods when a call of the webhook fails.
 * The names of the constants are the values of a setting.
 */
public enum FailClosedMode {
    /**
     * The workloads of a cluster fail closed from the first request to stop one of its pods, or from the start of any
     * maintenance, until all its maintenances have ended. The protection thus has no gap between two pods of a rolling
     * update.
     */
    Held,
    /** All pods that have opted in fail closed at all times. */
    Protected,
    Never;

    /**
     * The state of one namespace, as far as the selection needs it.
     *
     * @param pods the pods that have opted in
     * @param sets the names of the StatefulSets that have opted in
     * @param mixed the names of the StatefulSets that have a pod which has not opted in
     * @param maintained the names of all pods of the clusters that have a running maintenance. These pods may not exist
     *     at the moment
     */
    record Namespace(String name, List<PodFacts> pods, Set<String> sets, Set<String> mixed, Set<String> maintained) {
        /** Returns the pod's StatefulSet, or the pod alone if the StatefulSet would include a pod that has not opted in. */
        FailClosedWorkload optedInWith(PodFacts pod) {
            return pod.reach().statefulSet().filter(mixed::contains).isPresent()
                    ? new FailClosedWorkload(name, pod.name(), false)
                    : FailClosedWorkload.of(name, pod);
        }
    }

    /**
     * Returns the workloads of the namespace that have to fail closed.
     *
     * @param present the workloads that fail closed now. They show which workload a pod belongs to while that pod does
     *     not exist
     */
    Set<FailClosedWorkload> select(Namespace namespace, Set<FailClosedWorkload> present) {
        Stream<FailClosedWorkload> selected = switch (this) {
            case Held ->
                Stream.concat(
                        namespace.pods().stream()
                                .filter(pod -> pod.leave().request().isPresent()
                                        || pod.mark().isPresent()
                                        || namespace.maintained().contains(pod.name()))
                                .map(pod -> FailClosedWorkload.of(namespace.name(), pod)),
                        present.stream()
                                .filter(workload -> workload.namespace().equals(namespace.name()))
                                .filter(workload ->
                                        namespace.maintained().stream().anyMatch(workload::has)));
            case Protected ->
                Stream.concat(
                        namespace.pods().stream().map(namespace::optedInWith),
                        namespace.sets().stream().map(set -> new FailClosedWorkload(namespace.name(), set, true)));
            case Never -> Stream.empty();
        };
        return selected.collect(Collectors.toSet());
    }
}
