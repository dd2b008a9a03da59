package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.machine.DrainPlanner;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.PodLocation;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads where the pods of a worker in maintenance run now, and which of these pods the operator may evict. */
public final class PodLocationReader {
    private final Kubernetes kubernetes;

    public PodLocationReader(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    /**
     * Returns the locations by pod name. Finding out why a pod is not ready costs an API call, so the cause is read
     * only for a pod whose start the maintenance waits for.
     */
    public Map<String, PodLocation> of(List<MaintenanceRequest> children, List<EvictionRecord> asked)
            throws KubernetesException {
        if (children.isEmpty()) {
            return Map.of();
        }
        String namespace = children.get(0).namespace();
        List<PodFacts> pods = podsOf(namespace, children);
        Map<String, PodLocation> locations = new HashMap<>();
        for (MaintenanceRequest child : children) {
            Optional<PodFacts> found = podOf(child, pods);
            if (found.isPresent()) {
                PodFacts pod = found.get();
                boolean awaited = child.scope() == MaintenanceScope.MOVE
                        || asked.stream()
                                .anyMatch(e -> e.pod().equals(child.pod())
                                        && e.age().compareTo(EvictionPolicy.DRAIN_TIME) >= 0);
                locations.put(
                        child.pod(),
                        new PodLocation(
                                pod.uid(),
                                pod.kubernetesNode(),
                                pod.ready(),
                                pod.terminating(),
                                pod.ready() || pod.terminating() || !awaited
                                        ? Optional.empty()
                                        : kubernetes.standstill(namespace, pod.name())));
            }
        }
        return Collections.unmodifiableMap(locations);
    }

    /**
     * Reads the pods of these requests. A pod that was recreated under another name can be recognised only by its
     * maintenance label, so that pod is read in a second step.
     */
    private List<PodFacts> podsOf(String namespace, List<MaintenanceRequest> children) throws KubernetesException {
        PodSearch search = new PodSearch(kubernetes, namespace, named(children));
        search.widen(PodQuery.named(children.stream()
                .flatMap(c -> podOf(c, search.pods()).stream())
                .map(PodFacts::name)
                .toList()));
        return search.pods();
    }

    private static PodQuery named(List<MaintenanceRequest> children) {
        return PodQuery.named(children.stream().map(child -> child.pod()).toList());
    }

    private static Optional<PodFacts> podOf(MaintenanceRequest child, List<PodFacts> pods) {
        return Children.podOf(child.name(), child.pod(), pods);
    }

    public EvictionPolicy evicting(
            MaintenanceRequest worker,
            List<MaintenanceRequest> children,
            Map<String, PodLocation> locations,
            EvictionSettings settings,
            Instant now)
            throws KubernetesException {
        EvictPods evictPods = Objects.requireNonNullElse(worker.spec().getEvictPods(), EvictPods.WhenNeeded);
        boolean returning = !worker.wants() && !worker.spec().isSkipShardsRestore() && evictPods != EvictPods.Never;
        String machine = worker.spec().getNodeName();
        Set<String> unowned =
                evictPods == EvictPods.Always ? unowned(worker.namespace(), PodQuery.on(machine)) : Set.of();

        List<EvictionRecord> asked = worker.evictions(now);
        boolean newNodes =
                settings.waitsForNewNodes() && (worker.automatic() || awaitsAutoscaler(worker, children, asked));
        return new EvictionPolicy(
                evictPods != EvictPods.Never,
                evictPods == EvictPods.Always,
                unowned,
                asked,
                returning ? returning(machine, children, locations) : Set.of(),
                newNodes ? settings.rescheduleTimeout() : Duration.ZERO,
                returning && awaitsHome(worker, now));
    }

    /**
     * Returns whether the deleted automatic maintenance of a worker still waits for its evicted pods to move back. It
     * waits only if the webhook started it, because without the webhook the wait would block the worker's next
     * maintenance. It does not wait if a person has deleted it, because that person wants it gone.
     */
    private static boolean awaitsHome(MaintenanceRequest worker, Instant now) {
        return worker.requestedBy().isPresent()
                && !worker.state().declined()
                && worker.state()
                        .deleted()
                        .filter(ended -> now.isBefore(ended.plus(DrainPlanner.AWAY)))
                        .isPresent();
    }

    /**
     * Returns whether an evicted pod waits for an autoscaler to add a worker. The Nodes are read only after the pod has
     * exceeded its usual time to start, because there may be thousands of Nodes.
     */
    private boolean awaitsAutoscaler(
            MaintenanceRequest worker, List<MaintenanceRequest> children, List<EvictionRecord> asked)
            throws KubernetesException {
        Set<String> late = asked.stream()
                .filter(e -> e.purpose() == Purpose.MOVE && e.age().compareTo(EvictionPolicy.START_TIMEOUT) >= 0)
                .map(EvictionRecord::pod)
                .collect(Collectors.toSet());
        List<MaintenanceRequest> moving = children.stream()
                .filter(child -> child.scope() == MaintenanceScope.MOVE && late.contains(child.pod()))
                .toList();
        if (moving.isEmpty() || !worker.wants() || asked.stream().anyMatch(e -> e.purpose() == Purpose.GIVEN_UP)) {
            return false;
        }
        String namespace = worker.namespace();
        Optional<PodFacts> pod = podOf(moving.get(0), podsOf(namespace, moving)).filter(p -> !p.ready());
        return pod.isPresent()
                && kubernetes.elsewhere(namespace, pod.get().name()).autoscaled();
    }

    private Set<String> unowned(String namespace, PodQuery query) throws KubernetesException {
        return kubernetes.pods(namespace, query).stream()
                .filter(p -> p.reach().controller().isEmpty())
                .map(PodFacts::name)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the pods that should move back to the worker after its maintenance, which costs each pod one restart. Two
     * kinds of pods stay where they are. A pod without a volume claim loses its data and node ID at every move. A pod
     * that has already lost its node ID would copy its shard again, or find its obsolete files on the worker.
     */
    private Set<String> returning(String machine, List<MaintenanceRequest> children, Map<String, PodLocation> locations)
            throws KubernetesException {
        if (locations.values().stream()
                .allMatch(location ->
                        location.machine().filter(m -> !m.equals(machine)).isEmpty())) {
            return Set.of();
        }
        String namespace = children.get(0).namespace();
        List<PodFacts> pods = podsOf(namespace, children);
        Set<String> withNewId = kubernetes.snapshots(namespace).stream()
                .filter(snapshot -> !snapshot.predecessors().isEmpty())
                .flatMap(snapshot -> snapshot.placement().stream())
                .map(Placement::podName)
                .collect(Collectors.toSet());
        return children.stream()
                .filter(child -> !withNewId.contains(child.pod()) && !child.dryRun())
                .filter(child -> podOf(child, pods)
                        .filter(pod -> !pod.volumes().isEmpty()
                                && pod.reach().controller().isPresent())
                        .isPresent())
                .map(child -> child.pod())
                .collect(Collectors.toSet());
    }
}
