package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.UncachedOptIns;
import dev.redismaintenance.kubernetes.WatchedPodsAndWorkers;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the pods and maintenances from which {@link FailClosedMode} selects the workloads that fail closed. The caches are
 * enough to add a workload. A workload is removed only after a read from the API server, because another operator pod
 * may have added it for a request that the caches of this process still lack.
 */
public record FailClosedWorkloadFinder(
        FailClosedMode mode, WatchedPodsAndWorkers cache, Kubernetes kubernetes, UncachedOptIns fresh)
        implements FailClosedWorkloads {
    private static final Logger LOG = LoggerFactory.getLogger(FailClosedWorkloadFinder.class);

    @Override
    public Set<FailClosedWorkload> urgent() {
        return withHeldPods().stream()
                .map(name -> new FailClosedMode.Namespace(name, optedIn(name), Set.of(), mixed(name), Set.of()))
                .flatMap(namespace -> mode.select(namespace, Set.of()).stream())
                .collect(Collectors.toSet());
    }

    @Override
    public Set<FailClosedWorkload> next(Set<FailClosedWorkload> present) {
        Map<String, Set<FailClosedWorkload>> before =
                present.stream().collect(Collectors.groupingBy(FailClosedWorkload::namespace, Collectors.toSet()));
        Map<String, Set<String>> sets = mode == FailClosedMode.Protected ? cache.optedInStatefulSets() : Map.of();
        Set<String> namespaces = new HashSet<>(before.keySet());
        namespaces.addAll(sets.keySet());
        namespaces.addAll(mode == FailClosedMode.Protected ? cache.optedInPods().keySet() : withHeldPods());
        return namespaces.stream()
                .filter(fresh::serves)
                .flatMap(name ->
                        next(name, sets.getOrDefault(name, Set.of()), before.getOrDefault(name, Set.of())).stream())
                .collect(Collectors.toSet());
    }

    /** Returns the namespaces with a pod that was asked to stop, or is in maintenance. */
    private Set<String> withHeldPods() {
        Set<String> namespaces = new HashSet<>(cache.podsAskedToStop().keySet());
        namespaces.addAll(cache.markedPods().keySet());
        return namespaces;
    }

    private Set<FailClosedWorkload> next(String namespace, Set<String> sets, Set<FailClosedWorkload> present) {
        if (!cache.knows(namespace)) {
            return present;
        }
        try {
            Set<String> maintained = mode == FailClosedMode.Held ? cachedMaintained(namespace, present) : Set.of();
            Set<FailClosedWorkload> next = new HashSet<>(mode.select(
                    new FailClosedMode.Namespace(namespace, optedIn(namespace), sets, mixed(namespace), maintained),
                    present));
            if (!next.containsAll(present)) {
                mode.select(read(namespace, present), present).stream()
                        .filter(present::contains)
                        .forEach(next::add);
            }
            return next;
        } catch (KubernetesException e) {
            LOG.warn("the pods that fail closed in namespace {} stay the same for now: {}", namespace, e.getMessage());
            return present;
        }
    }

    /**
     * Reads from the API server which pods of the namespace are about to stop or are in maintenance. The pods must be
     * read first. In the other order, a maintenance could be created and its pod be deleted between the two reads, and
     * neither read would show that the workload needs protection.
     */
    private FailClosedMode.Namespace read(String namespace, Set<FailClosedWorkload> present)
            throws KubernetesException {
        Set<String> sets = fresh.statefulSets(namespace);
        List<PodFacts> pods = fresh.pods(namespace, sets);
        List<MaintenanceRequest> running = running(fresh.maintenances(namespace), present);
        List<Snapshot> snapshots = new ArrayList<>();
        for (String name : snapshotNames(running)) {
            kubernetes.snapshot(namespace, name).ifPresent(snapshots::add);
        }
        return new FailClosedMode.Namespace(namespace, pods, sets, mixed(namespace), maintained(running, snapshots));
    }

    private Set<String> cachedMaintained(String namespace, Set<FailClosedWorkload> present) throws KubernetesException {
        List<MaintenanceRequest> running = running(kubernetes.maintenances(namespace), present);
        Set<String> names = snapshotNames(running);
        List<Snapshot> snapshots = names.isEmpty()
                ? List.of()
                : kubernetes.snapshots(namespace).stream()
                        .filter(snapshot -> names.contains(snapshot.name()))
                        .toList();
        return maintained(running, snapshots);
    }

    private List<PodFacts> optedIn(String namespace) {
        return cache.pods(namespace).stream()
                .flatMap(pod -> cache.find(namespace, pod.name()).stream())
                .toList();
    }

    private Set<String> mixed(String namespace) {
        return cache.pods(namespace).stream()
                .filter(pod -> cache.find(namespace, pod.name()).isEmpty())
                .flatMap(pod -> pod.reach().statefulSet().stream())
                .collect(Collectors.toSet());
    }

    /**
     * Returns the running maintenances of pods. Their workloads fail closed: the pods cannot be stopped while the
     * webhook is down. A maintenance that has yet to begin is included if its workload already fails closed, so that
     * the protection does not end early when its pod is deleted.
     */
    private static List<MaintenanceRequest> running(
            List<NodeMaintenance> maintenances, Set<FailClosedWorkload> present) {
        return MaintenanceRequest.of(maintenances).stream()
                .filter(m -> m.pod() != null && m.stage() != MaintenanceStage.ENDED)
                .filter(m ->
                        m.hasBegun() || (m.holds() && present.stream().anyMatch(workload -> workload.has(m.pod()))))
                .toList();
    }

    private static Set<String> snapshotNames(List<MaintenanceRequest> maintenances) {
        return maintenances.stream()
                .flatMap(maintenance -> maintenance.snapshot().stream())
                .collect(Collectors.toSet());
    }

    /**
     * Returns the pods in maintenance and all other pods of their clusters, which the snapshots name. A pod of another
     * StatefulSet may have the last copy of a shard once the held pod has stopped.
     */
    private static Set<String> maintained(List<MaintenanceRequest> maintenances, List<Snapshot> snapshots) {
        Stream<String> members = snapshots.stream()
                .flatMap(snapshot -> snapshot.placement().stream())
                .flatMap(placement -> placement.positions().values().stream())
                .map(Position::podName);
        return Stream.concat(maintenances.stream().map(maintenance -> maintenance.pod()), members)
                .collect(Collectors.toSet());
    }
}
