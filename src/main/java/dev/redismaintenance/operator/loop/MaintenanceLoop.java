package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.ReadyConditionMonitor;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.observe.ClusterDiscovery;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.observe.DrainPreviewObserver;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.observe.CredentialRefresher;
import dev.redismaintenance.operator.observe.PodClassifier;
import dev.redismaintenance.operator.observe.PodReleaseObserver;
import dev.redismaintenance.operator.observe.PlacementRepairObserver;
import dev.redismaintenance.operator.observe.WebhookShardObserver;
import dev.redismaintenance.operator.observe.SlotCountCache;
import dev.redismaintenance.operator.observe.WorkerObserver;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.operator.underway.SlotWorkers;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.SlotWork;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs one pass for a {@link WorkItem}: a {@link ClusterPass} for all pods of a cluster, or the {@link WorkerLoop} for a maintenance with
 * {@code nodeName}. The caller runs one pass at a time for each item. The items of a namespace share only the Lease.
 *
 * <p>A new process continues from what it observes, without the {@link OperatorMemory}. Nothing blocks for longer than a few short
 * exchanges.
 */
public final class MaintenanceLoop {
    /** A ProtectedCluster has its first verdict within 15 seconds, even if several of its workers need a count. */
    private static final Duration COUNT_PATIENCE = Duration.ofSeconds(2);

    private final Kubernetes kubernetes;
    private final OperatorMemory memory;
    private final ClusterPass clusters;
    private final WorkerLoop workers;
    private final ClusterReportLoop reports;
    private final LeaseGuard leases;
    private final ReadyConditionMonitor readyMonitor;
    private final CredentialRefresher passwords;
    private final DrainPreview preview;
    private final WebhookShardObserver shards;
    private final DrainablePodVerifier releases;
    private final ErrorReporter errors;
    private final ReconciliationListener listener;
    private final Clock clock;
    private final Pace pace;
    private volatile boolean stopping;

    /**
     * @param executor runs the questions to the servers of one cluster side by side
     * @param labour   runs work on slots, which takes as long as there is data
     */
    public MaintenanceLoop(Kubernetes kubernetes, Servers servers, SlotWork slotWork, Executor executor, Executor labour,
            ReconciliationListener listener, Clock clock, Pace pace, OperatorSettings settings, NamespaceLease.Candidate process) {
        this.kubernetes = kubernetes;
        this.listener = listener;
        this.clock = clock;
        this.pace = pace;
        Supplier<OperatorMemory> emptyMemory = () -> new OperatorMemory(namespace -> {
            NamespaceLease lease = new NamespaceLease(kubernetes, namespace, process);
            SlotWorkers workers = new SlotWorkers(slotWork, LogContext.carriedBy(labour), clock, lease::holds);
            return NamespaceMemory.empty(namespace, lease, workers, listener::failover);
        }, clock);
        this.memory = emptyMemory.get();
        Executor questions = LogContext.carriedBy(executor);
        ClusterDiscovery discovery = new ClusterDiscovery(kubernetes, servers, questions);
        Observer observer = new Observer(kubernetes, servers, memory, discovery, settings.snapshotsKept());
        StepRunner runner = new StepRunner(kubernetes, servers, memory);
        this.leases = new LeaseGuard(kubernetes, listener, pace);
        this.readyMonitor = new ReadyConditionMonitor(kubernetes, servers, questions);
        this.passwords = new CredentialRefresher(discovery);
        SlotCountCache counts = new SlotCountCache(slotWork, executor, clock, COUNT_PATIENCE);
        this.preview = new DrainPreview(new DrainPreviewObserver.Sources(kubernetes, servers, discovery, counts, settings.evictions()),
                emptyMemory,
                clock, settings.healRestartedClusters());
        this.errors = new ErrorReporter(kubernetes, clock, () -> stopping);
        ShardSubscriberDisconnector subscribers = new ShardSubscriberDisconnector(kubernetes, servers);
        PlacementRepairObserver survey = new PlacementRepairObserver(kubernetes, discovery);
        PlacementRepairStepRunner repairSteps = new PlacementRepairStepRunner(kubernetes, servers, subscribers, listener);
        PlacementRepairReconciler repairs = new PlacementRepairReconciler(survey, repairSteps,
                new ClusterReconnector(survey, repairSteps, settings.healRestartedClusters(), pace), pace);
        PodPlanExecutor pods = new PodPlanExecutor(kubernetes, runner,
                new StaleClientFinder(kubernetes, servers, clock, settings.waitForClients()),
                subscribers, leases, readyMonitor, listener, pace);
        PodClassifier classifier = new PodClassifier(kubernetes, discovery);
        this.clusters = new ClusterPass(new PodDecisionInputReader(kubernetes, new PodReleaseObserver(kubernetes, observer, classifier),
                pace),
                new StaleCacheCheck(kubernetes), pods, () -> new PodEvictor(kubernetes, settings.evictions(), listener, clock), repairs,
                settings);
        this.workers = new WorkerLoop(kubernetes,
                new WorkerObserver(kubernetes, observer, classifier, memory, questions, pace.waitsTooLong(), settings.evictions()),
                new WorkerStepRunner(kubernetes, runner),
                leases, listener, pace, settings);
        this.shards = new WebhookShardObserver(kubernetes,
                () -> new PodReleaseObserver(kubernetes, Observer.ofRelease(kubernetes, servers, emptyMemory.get(), discovery), classifier),
                questions, clock);
        this.releases = new DrainablePodVerifier(kubernetes, shards, clock);
        this.reports = new ClusterReportLoop(kubernetes, new ClusterOverview(kubernetes, servers, questions), clock);
    }

    /** Reconciles a resource with {@code reportCluster}, which is no maintenance. Returns the time until its next report. */
    public Duration report(NodeMaintenance resource) throws KubernetesException {
        return reports.reconcile(resource);
    }

    /** Returns the item whose pass works on the resource. */
    public WorkItem itemOf(NodeMaintenance resource) {
        return memory.of(resource.getMetadata().getNamespace()).itemOf(resource);
    }

    /** Returns the item whose pass repairs the placement of these pods. */
    public WorkItem itemOf(String namespace, List<PodFacts> pods) {
        return memory.of(namespace).itemOf(pods);
    }

    /**
     * @param accepted the resources that may be worked on. One without the finalizer could be gone before it is restored
     * @throws KubernetesException if the NodeMaintenances or the Lease cannot be read. The result has any other failure
     */
    public PassResult pass(WorkItem item, Predicate<NodeMaintenance> accepted) throws KubernetesException {
        NamespaceMemory namespace = memory.of(item.namespace());
        PassResult result = new PassResult(errors);
        namespace.reconciliations().readLock().lock();
        try {
            // a resource that another thread meets during the list may be missing from it
            Map<String, ResourceMemory> known = Map.copyOf(namespace.resources());
            PassContext pass = PassContext.begin(kubernetes, namespace, clock.instant());
            forgetMissing(pass, known);
            List<MaintenanceInPass> resources = pass.all().stream()
                    .filter(m -> accepted.test(m) && namespace.itemOf(m).equals(item))
                    .map(m -> MaintenanceInPass.of(pass, m))
                    .toList();
            Optional<Duration> standBy = resources.isEmpty() ? Optional.empty() : leases.standBy(pass, resources);
            standBy.ifPresentOrElse(result::again, () -> run(item, pass, resources, result));
            // one that was removed by force during the pass has been reported once more
            resources.stream().filter(r -> namespace.find(r.name()).isEmpty()).forEach(r -> listener.gone(item.namespace(), r.name()));
        } finally {
            namespace.reconciliations().readLock().unlock();
        }
        boolean rests = result.again().filter(delay -> delay.compareTo(ReadyConditionMonitor.INTERVAL) > 0).isPresent();
        readyMonitor.monitor(item, result.monitored().filter(scope -> rests));
        return result;
    }

    private void forgetMissing(PassContext pass, Map<String, ResourceMemory> known) throws KubernetesException {
        NamespaceMemory namespace = pass.namespace();
        for (String name : known.keySet()) {
            if (pass.find(name).isEmpty() && namespace.find(name).equals(Optional.of(known.get(name)))) {
                gone(namespace.name(), name);
                namespace.lease().leave(name);
            }
        }
    }

    private void run(WorkItem item, PassContext pass, List<MaintenanceInPass> resources, PassResult result) {
        List<MaintenanceInPass> active = new ArrayList<>();
        OrphanedMaintenanceCheck reasons = new OrphanedMaintenanceCheck(kubernetes, pace, memory.checksDrains());
        for (MaintenanceInPass r : resources) {
            if (r.request().givenUp()) {
                result.finish(r, () -> restGivenUp(r));
                continue;
            }
            Optional<Boolean> objects = result.attempt(r, () -> Optional.of(reasons.objects(r)));
            if (objects.orElse(false)) {
                result.finish(r, () -> reasons.end(r));
            } else if (objects.isPresent()) {
                active.add(r);
            }
        }
        if (item instanceof WorkItem.Cluster cluster) {
            clusters.run(pass, cluster.cluster(), active, result);
        } else {
            active.forEach(r -> result.finish(r, () -> workers.reconcile(r, result)));
        }
    }

    /** A maintenance that was given up is not checked again. The listener of a new process still needs its status. */
    private ReconcileResult restGivenUp(MaintenanceInPass r) throws KubernetesException {
        r.lease().leave(r.name());
        listener.rests(r.resource());
        return ReconcileResult.after(Pace.OVER);
    }

    /** Names the items at rest whose {@code Ready} may be outdated, each as soon as its own servers have answered. */
    public void checkReady(Consumer<WorkItem> outdated) {
        readyMonitor.check(outdated);
    }

    /** Learns the passwords of these pods' servers, by namespace. It may wait for silent servers. */
    public void checkPasswords(Map<String, List<PodFacts>> protectedPods) {
        passwords.check(protectedPods, clock.instant());
    }

    /** Forgets a resource that no longer exists. One whose finalizer was removed by force gets no last reconciliation. */
    public void gone(String namespace, String name) {
        listener.gone(namespace, name);
        memory.of(namespace).forget(name::equals);
    }

    /**
     * Keeps further exceptions out of the status; the log still has them. The SDK closes the Kubernetes client under the passes that still
     * run ({@code Operator.stop}), and the next operator pod would take their maintenances for stalled.
     */
    public void beginShutdown() {
        stopping = true;
    }

    /** Prepares the end of the process: slots that are on their way arrive, no others are sent, and the Leases are released. */
    public void end(Duration patience) {
        leases.releaseAll(memory, patience);
    }

    public WebhookShardObserver shards() {
        return shards;
    }

    public DrainablePodVerifier releases() {
        return releases;
    }

    public OperatorMemory memory() {
        return memory;
    }

    /** Returns the preview of drains. It logs in with the passwords that maintenances would use. */
    public DrainPreview preview() {
        return preview;
    }
}
