package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.ReadyMonitor;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.IdleState;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.observe.ClusterDiscovery;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.observe.DrainSurvey;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.observe.PasswordCheck;
import dev.redismaintenance.operator.observe.PodClassifier;
import dev.redismaintenance.operator.observe.ReleaseSurvey;
import dev.redismaintenance.operator.observe.SlotCounts;
import dev.redismaintenance.operator.observe.WorkerObserver;
import dev.redismaintenance.operator.resource.CascadingDeletion;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.StageReader;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.operator.underway.SlotWorkers;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.SlotWork;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reconciles one NodeMaintenance. It reads the resource again, and hands it to {@link PodLoop} or, with {@code nodeName}, to
 * {@link WorkerLoop}. Both go the same way:
 *
 * <ol>
 * <li>Observe pods, snapshots and servers ({@link Observer}, {@link WorkerObserver}).</li>
 * <li>Decide, as a pure function of that observation ({@link PodDecider}, {@link WorkerPlanner}).</li>
 * <li>Act: take one step under the Lease ({@link LeaseGuard}), without waiting for its result ({@link StepRunner},
 *     {@link WorkerStepRunner}).</li>
 * <li>Report the status and its events, if they have changed ({@link StatusReport}, {@link WorkerReport}).</li>
 * </ol>
 *
 * <p>A pod's step is the exception to this order: the status names it before it runs, so that a new process knows of it.
 *
 * <p>The maintenance of a pod runs under the lock of its cluster ({@link ClusterMemory}). If another one has that lock, it returns at once,
 * and is woken when the lock is free. The clusters of a namespace share only the Lease.
 *
 * <p>A reconciliation may be cut after any call, and a new process continues from what it observes, without the {@link OperatorMemory}.
 * Nothing blocks for longer than a few short exchanges. A reconciliation that changes nothing writes nothing.
 */
public final class MaintenanceLoop {
    /** The first attempt learns which lock to take, and the second may find that the pod is of another cluster. */
    private static final int ATTEMPTS = 3;
    /** A ProtectedCluster has its first verdict within 15 seconds, even if several of its workers need a count. */
    private static final Duration COUNT_PATIENCE = Duration.ofSeconds(2);

    private final Wakeups wakeups = new Wakeups();
    private final Kubernetes kubernetes;
    private final OperatorMemory memory;
    private final PodLoop pods;
    private final WorkerLoop workers;
    private final ClusterReportLoop reports;
    private final LeaseGuard leases;
    private final ReadyMonitor readyMonitor;
    private final PasswordCheck passwords;
    private final DrainPreview preview;
    private final ReleaseCheck releases;
    private final ErrorReporter errors;
    private final LoopListener listener;
    private final Clock clock;
    private final Pace pace;

    /**
     * @param executor runs the questions to the servers of one cluster side by side
     * @param labour   runs work on slots, which takes as long as there is data
     */
    public MaintenanceLoop(Kubernetes kubernetes, Servers servers, SlotWork slotWork, Executor executor, Executor labour,
            LoopListener listener, Clock clock, Pace pace, OperatorSettings settings, NamespaceLease.Candidate process) {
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
        this.readyMonitor = new ReadyMonitor(kubernetes, servers, questions);
        this.passwords = new PasswordCheck(discovery);
        SlotCounts counts = new SlotCounts(slotWork, executor, clock, COUNT_PATIENCE);
        this.preview = new DrainPreview(new DrainSurvey.Sources(kubernetes, servers, discovery, counts, settings.evictions()), emptyMemory,
                clock);
        this.errors = new ErrorReporter(kubernetes);
        this.pods = new PodLoop(kubernetes, new PodPlanner(kubernetes, observer, clock, pace, settings), runner,
                new StaleClientFinder(kubernetes, servers, clock, settings.waitForClients()), new SubscriberCloser(kubernetes, servers),
                leases, wakeups, listener, pace, settings);
        PodClassifier classifier = new PodClassifier(kubernetes, discovery);
        this.workers = new WorkerLoop(kubernetes,
                new WorkerObserver(kubernetes, observer, classifier, memory, questions, pace.waitsTooLong(), settings.evictions()),
                new WorkerStepRunner(kubernetes, () -> new PodEvictor(kubernetes, observer, settings.evictions(), wakeups, clock), runner),
                new PodsWithoutMaintenance(kubernetes, new ReleaseSurvey(kubernetes, observer, classifier), wakeups), leases, listener,
                pace, settings);
        this.releases = new ReleaseCheck(kubernetes,
                () -> new ReleaseSurvey(kubernetes, Observer.ofRelease(kubernetes, servers, emptyMemory.get(), discovery), classifier),
                questions, clock);
        this.reports = new ClusterReportLoop(kubernetes, new ClusterOverview(kubernetes, servers, questions), clock);
    }

    /** Reconciles a resource with {@code reportCluster}, which is no maintenance. */
    public ReconcileResult report(NodeMaintenance resource) throws KubernetesException {
        return reports.reconcile(resource);
    }

    /** @throws KubernetesException when the API server could not be asked; to be tried again */
    public ReconcileResult reconcile(String namespace, String name) throws KubernetesException {
        NamespaceMemory known = memory.of(namespace);
        known.reconciliations().readLock().lock();
        try {
            Optional<ReconcileResult> result = leases.standByAgain(known, name, clock.instant());
            for (int attempt = 0; attempt < ATTEMPTS && result.isEmpty(); attempt++) {
                result = underLock(known, name);
            }
            return result.orElseGet(() -> ReconcileResult.after(pace.afterStep()));
        } finally {
            known.reconciliations().readLock().unlock();
        }
    }

    /** Returns empty if the resource needs another lock than the one that was tried. Nothing was changed then. */
    private Optional<ReconcileResult> underLock(NamespaceMemory namespace, String name) throws KubernetesException {
        // the reading may wait for a server that has gone, so it is taken without the lock
        IdleState idle = namespace.find(name).map(ResourceMemory::idle).orElseGet(IdleState::new);
        IdleState.Reading reading = readyMonitor.read(namespace.name(), idle);
        Optional<ClusterMemory> cluster = namespace.find(name).flatMap(own -> own.cluster().get());
        if (cluster.isPresent() && !cluster.get().tryLock(name, clock.instant())) {
            return Optional.of(ReconcileResult.after(pace.waiting()));
        }
        try {
            return reconcile(namespace, name, cluster, reading);
        } finally {
            cluster.ifPresent(locked -> wakeups.unlock(namespace.name(), locked, clock.instant()));
        }
    }

    /** The resources are listed under the lock, so that they show what the maintenance before has written. */
    private Optional<ReconcileResult> reconcile(NamespaceMemory namespace, String name, Optional<ClusterMemory> cluster,
            IdleState.Reading reading) throws KubernetesException {
        // a resource that another thread meets during the list may be missing from it
        Map<String, ResourceMemory> gone = new HashMap<>(namespace.resources());
        refresh(namespace, name);
        List<NodeMaintenance> all = CascadingDeletion.ignoredIn(kubernetes.maintenances(namespace.name()));
        Optional<NodeMaintenance> found = all.stream().filter(m -> m.getMetadata().getName().equals(name)).findFirst();
        if (found.isEmpty()) {
            gone(namespace.name(), name);
            namespace.lease().leave(name);
            return Optional.of(new ReconcileResult(pace.settled(), true));
        }
        NodeMaintenance resource = found.get();
        ResourceMemory own = namespace.of(resource);
        all.forEach(m -> gone.remove(m.getMetadata().getName()));
        if (!gone.isEmpty()) {
            namespace.forget(other -> namespace.find(other).equals(Optional.ofNullable(gone.get(other))));
        }
        if (!Intent.hasNodeName(resource) && own.cluster().get().isEmpty()) {
            own.cluster().set(Optional.of(namespace.clusterOf(resource).orElseGet(namespace.clusters()::unknown)));
        }
        if (!own.cluster().get().equals(cluster)) {
            return Optional.empty();
        }
        ReconcileResult result = reconcile(resource, all, namespace, own, reading);
        return Optional.of(result).filter(done -> own.cluster().get().equals(cluster));
    }

    /** While this process has the Lease, no other changes a snapshot. {@link PodPlanner} reads them again before a disruptive step. */
    private void refresh(NamespaceMemory namespace, String name) {
        Optional<ResourceMemory> known = namespace.find(name);
        if (known.filter(resource -> resource.idle().isIdle()).isPresent()) {
            return;
        }
        if (known.isPresent() && namespace.lease().holds()) {
            kubernetes.refreshPodsAndMaintenances(namespace.name());
        } else {
            kubernetes.refresh(namespace.name());
        }
    }

    private ReconcileResult reconcile(NodeMaintenance resource, List<NodeMaintenance> all, NamespaceMemory namespace, ResourceMemory own,
            IdleState.Reading reading) throws KubernetesException {
        Optional<Duration> rest = ReadyMonitor.remainingRest(own.idle(), reading, clock.instant());
        if (rest.isPresent()) {
            return ReconcileResult.after(rest.get());
        }

        own.namespaceDeletion().skipRestoreIfEnding(resource);
        ReconcileResult result = dispatch(new Reconciliation(resource, all, namespace, own, own.cluster().get(), reading, clock.instant()));
        boolean namespaceEnds = !result.released() && own.namespaceDeletion().detect(kubernetes, resource, clock.instant());
        return namespaceEnds ? ReconcileResult.after(pace.afterStep()) : result;
    }

    private ReconcileResult dispatch(Reconciliation r) throws KubernetesException {
        try {
            ReconcileResult result;
            if (StageReader.givenUp(r.resource())) {
                result = restGivenUp(r);
            } else {
                result = Intent.hasNodeName(r.resource()) ? workers.reconcile(r) : pods.reconcile(r);
            }
            r.memory().errors().succeeded();
            return result;
        } catch (KubernetesException | RuntimeException e) {
            errors.report(r, e, clock.instant());
            throw e;
        }
    }

    /** A maintenance that was given up is not checked again. The listener of a new process still needs its status. */
    private ReconcileResult restGivenUp(Reconciliation r) throws KubernetesException {
        r.lease().leave(r.name());
        listener.seen(r.resource(), r.resource().getStatus());
        r.memory().idle().rest(r.resource());
        return ReconcileResult.after(Pace.OVER);
    }

    /** Names who reconciles a resource at once when the loop asks for that. It must not block. */
    public void wakeThrough(Consumer<ResourceID> trigger) {
        wakeups.deliverTo(trigger);
    }

    /** Wakes the idle resources whose {@code Ready} may be outdated, each as soon as its own servers have answered. */
    public void checkReady() {
        List<NamespaceMemory> namespaces = memory.all();
        readyMonitor.check(namespaces, wakeups::wake);
        namespaces.forEach(namespace -> namespace.clusters().all().forEach(cluster -> cluster.answers().expire(clock.instant())));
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

    /** Prepares the end of the process: slots that are on their way arrive, no others are sent, and the Leases are released. */
    public void end(Duration patience) {
        leases.releaseAll(memory, patience);
    }

    public ReleaseCheck releases() {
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
