package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.KnownClusters;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.StatusQuote;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.PodLocation;
import dev.redismaintenance.plan.machine.WorkerPod;
import dev.redismaintenance.plan.machine.WorkerSituation;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the progress of a worker's maintenance: the NodeMaintenances that were created for the worker's pods, and where
 * those pods run. Querying the Redis servers ({@link WorkerPodRehearser}) is slower. It is skipped while all remaining
 * pods wait for a pod that is just going into maintenance.
 */
public final class WorkerObserver {
    private final Kubernetes kubernetes;
    private final OperatorMemory memory;
    private final WorkerPodRehearser pending;
    private final PodLocationReader locations;
    private final Duration tooLong;
    private final EvictionSettings settings;

    /** @param tooLong the time after which a pod that makes no progress counts as overdue */
    public WorkerObserver(
            Kubernetes kubernetes,
            Observer observer,
            PodClassifier classifier,
            OperatorMemory memory,
            Executor executor,
            Duration tooLong,
            EvictionSettings settings) {
        this.kubernetes = kubernetes;
        this.memory = memory;
        this.pending = new WorkerPodRehearser(kubernetes, observer, classifier, settings, executor);
        this.locations = new PodLocationReader(kubernetes);
        this.tooLong = tooLong;
        this.settings = settings;
    }

    /**
     * Returns an observation from the NodeMaintenances alone. It is used for a status that reports why nothing else
     * could be read.
     */
    public static WorkerObservation fromResources(NodeMaintenance resource, List<NodeMaintenance> all) {
        List<NodeMaintenance> children = Children.of(resource, all);
        List<WorkerPod> parts = children.stream()
                .map(child -> part(child, resource, List.of(), Map.of()))
                .toList();
        return new WorkerObservation(
                WorkerSituation.unknown(resource.getSpec().getNodeName(), parts, AutomaticMaintenance.is(resource)),
                all,
                children,
                Map.of(),
                List.of());
    }

    public WorkerObservation look(
            NodeMaintenance resource, List<NodeMaintenance> all, Optional<Cordon> cordon, Instant now)
            throws KubernetesException {
        String worker = resource.getSpec().getNodeName();
        List<NodeMaintenance> children = Children.of(resource, all);
        List<MaintenanceRequest> requests = MaintenanceRequest.of(all);
        MaintenanceRequest self = MaintenanceRequest.of(resource);
        Map<String, PodLocation> located = locations.of(self.parts(requests), self.evictions(now));
        List<Snapshot> snapshots = children.isEmpty() ? List.of() : kubernetes.snapshots(self.namespace());
        List<WorkerPod> parts = children.stream()
                .map(child -> part(child, resource, snapshots, located))
                .toList();
        EvictionPolicy evictions = locations.evicting(self, self.parts(requests), located, settings, now);
        WorkerPodRehearser.Found coming;
        if (!MaintenanceIntent.wants(resource)) {
            coming = MaintenanceIntent.dryRun(resource)
                    ? pending.returning(resource, all, parts, now)
                    : WorkerPodRehearser.Found.unobserved(List.of());
        } else {
            coming = entering(new WorkerMaintenanceInputs(self, requests, evictions, now), parts, cordon.isPresent());
        }
        ProgressRecord progress = self.progress();
        boolean closed = progress.is(Fact.CLOSED);
        boolean over = progress.is(Fact.UNDONE);
        boolean uncordoned = cordon.filter(c -> !c.unschedulable()).isPresent() && progress.is(Fact.UNCORDONED);
        WorkerSituation situation = new WorkerSituation(
                worker,
                self.namespace() + "/" + self.name(),
                cordon,
                Stream.concat(parts.stream(), coming.pods().stream().map(WorkerPod::ahead))
                        .toList(),
                coming.ignored(),
                coming.troubles(),
                coming.clusters(),
                closed,
                closed || over,
                progress.is(Fact.LEAVING),
                uncordoned,
                MaintenanceIntent.wants(resource) || over || !children.isEmpty() ? List.of() : labelledPods(resource),
                sinceLastPod(children, now).compareTo(tooLong) >= 0,
                evictions,
                AutomaticMaintenance.is(resource));
        KnownClusters clusters = memory.of(self.namespace()).clusters();
        List<Position> waiting = coming.pods().stream()
                .flatMap(pod -> clusters.positionOf(pod).stream())
                .toList();
        return new WorkerObservation(situation, all, children, coming.looks(), waiting);
    }

    private WorkerPodRehearser.Found entering(WorkerMaintenanceInputs e, List<WorkerPod> parts, boolean workerExists)
            throws KubernetesException {
        String worker = e.resource().spec().getNodeName();
        List<String> known = e.resource().progress().pending().stream()
                .filter(pod -> parts.stream().noneMatch(p -> p.pod().equals(pod)))
                .toList();
        KnownClusters clusters = memory.of(e.namespace()).clusters();
        Set<ClusterMemory> busy = parts.stream()
                .filter(p -> p.holdsUpCluster(worker))
                .flatMap(p -> clusters.ofPod(p.pod()).stream())
                .collect(Collectors.toSet());
        List<String> waiting = known.stream()
                .filter(pod -> clusters.ofPod(pod).filter(busy::contains).isPresent())
                .toList();
        List<WorkerPod> underWay = parts.stream()
                .filter(p -> !p.stage().servesNothing() && !p.hasLeft(worker))
                .toList();
        boolean needless = e.resource().dryRun()
                ? !underWay.isEmpty()
                : waiting.size() == known.size()
                        && underWay.stream().anyMatch(p -> p.stage() == MaintenanceStage.ENTERING);
        return needless || !workerExists ? WorkerPodRehearser.Found.unobserved(known) : pending.entering(e, waiting);
    }

    private List<String> labelledPods(NodeMaintenance resource) throws KubernetesException {
        String worker = resource.getSpec().getNodeName();
        return kubernetes.pods(resource.getMetadata().getNamespace(), PodQuery.on(worker)).stream()
                .filter(pod -> pod.closed() && pod.isOn(worker))
                .map(PodFacts::name)
                .toList();
    }

    /** Returns the time since the last NodeMaintenance of a pod was created or deleted. */
    public static Duration sinceLastPod(List<NodeMaintenance> children, Instant now) {
        return children.stream()
                .map(NodeMaintenance::getMetadata)
                .flatMap(m -> Stream.of(m.getCreationTimestamp(), m.getDeletionTimestamp()))
                .filter(Objects::nonNull)
                .map(time -> Duration.between(Instant.parse(time), now))
                .min(Comparator.naturalOrder())
                .filter(age -> !age.isNegative())
                .orElse(Duration.ZERO);
    }

    private static WorkerPod part(
            NodeMaintenance child, NodeMaintenance owner, List<Snapshot> snapshots, Map<String, PodLocation> located) {
        MaintenanceRequest m = MaintenanceRequest.of(child);
        boolean visits = snapshots.stream()
                .flatMap(s -> s.record().of(m.uid()).stream())
                .anyMatch(SnapshotRequestList.Entry::visits);
        // If the user has switched the worker's maintenance to a dry run of its end, nothing may change any more. A pod
        // that is still going into maintenance therefore has to be halted.
        boolean toStop = m.stage().enters()
                && !MaintenanceIntent.wants(owner)
                && MaintenanceIntent.dryRun(owner)
                && !m.spec().isDryRun();
        return new WorkerPod(
                m.pod(),
                m.stage(),
                m.isDeleted(),
                Children.knows(child, owner) && !toStop,
                m.is(Fact.BUDGET)
                        ? Optional.of(Reason.BudgetRefuses)
                        : m.progress().stalledBy(),
                StatusQuote.message(child),
                m.scope() == MaintenanceScope.MOVE,
                m.is(Fact.SERVES),
                visits,
                Optional.ofNullable(located.get(m.pod())));
    }
}
