package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.report.RefusalEvents;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.machine.DrainAction;
import dev.redismaintenance.plan.machine.DrainPlanner;
import dev.redismaintenance.plan.machine.StopRequests;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and ends the automatic maintenances of a namespace. It reads the workers and pods, asks {@link DrainPlanner}
 * and {@code MaintenanceOrder} what to do, and acts under the Lease. It only creates and deletes ordinary NodeMaintenances
 * for a worker or a pod, and their reconciliation does the rest. It never contacts a Redis server.
 */
public final class AutomaticMaintenanceReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticMaintenanceReconciler.class);
    /**
     * The pause after a failed attempt. Each attempt takes the Lease, so attempts without a pause would keep the other
     * operator pod from working.
     */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    private final Kubernetes kubernetes;
    private final OperatorMemory memory;
    private final DrainSettings settings;
    private final Clock clock;
    private final CordonAndTaintTracker signals;
    private final Map<Place, Duration> waiting = new HashMap<>();

    /** Identifies one worker for one namespace, because each namespace has its own maintenance of that worker. */
    public record Place(String namespace, String machine) {}

    /**
     * The names of the pods and StatefulSets of a namespace that have opted in to automatic maintenance.
     *
     * @param requested whether the webhook has recorded a request to stop any pod of the namespace
     * @param updates the update plans of the StatefulSets whose pods have such a request, by name
     * @param scaledAway tells whether a scale-down has removed the pod with a given name
     * @param lacksStatefulSet tells whether no StatefulSet exists for the pod with a given name
     */
    public record Asking(
            Set<String> pods,
            Set<String> statefulSets,
            boolean requested,
            Map<String, UpdatePlan> updates,
            Predicate<String> scaledAway,
            Predicate<String> lacksStatefulSet) {
        public Asking(Set<String> pods, Set<String> statefulSets) {
            this(pods, statefulSets, false, Map.of(), pod -> false, pod -> false);
        }

        PodQuery query() {
            return PodQuery.named(pods)
                    .and(PodQuery.ownedBy(statefulSets.stream()
                            .map(name -> new Reach.Controller("StatefulSet", name, true))
                            .toList()));
        }

        boolean asks(PodFacts pod) {
            return pods.contains(pod.name())
                    || pod.reach().statefulSet().filter(statefulSets::contains).isPresent();
        }
    }

    public AutomaticMaintenanceReconciler(
            Kubernetes kubernetes, OperatorMemory memory, DrainSettings settings, Clock clock) {
        this.kubernetes = kubernetes;
        this.memory = memory;
        this.settings = settings;
        this.clock = clock;
        this.signals = new CordonAndTaintTracker(kubernetes, settings.triggers(), clock);
        memory.expectDrainChecks();
    }

    /**
     * Records which workers are cordoned or marked for removal, and forgets drains that are long over. The periodic
     * check for drains calls this once, before it reconciles the namespaces.
     */
    public void see(List<WorkerDrainState> machines) {
        Set<String> leaving = signals.see(machines);
        waiting.clear();
        for (NamespaceMemory namespace : memory.all()) {
            DrainMemory known = namespace.drains();
            // When a person deletes an automatic maintenance, the operator notes that on the worker. Keep the worker's
            // entry while that note exists. Without any entry the namespace would no longer be checked, and the note
            // would never be removed.
            known.lastTurn()
                    .keySet()
                    .removeIf(target -> !isRecent(known.lastTurn().get(target))
                            && !(target instanceof DrainTarget.Worker
                                    && (leaving.contains(target.name())
                                            || declined(machines, namespace.name())
                                                    .contains(target.name()))));
            known.fruitlessTurns().keySet().retainAll(known.lastTurn().keySet());
        }
    }

    /**
     * Returns whether an automatic maintenance ran so recently that its time must be remembered. A refused eviction
     * stays recorded on its pod for {@code requestFor}. The time tells such an old eviction from a new attempt to
     * drain.
     */
    private boolean isRecent(Instant turn) {
        return settings.webhook()
                .filter(on -> since(turn).compareTo(on.requestFor()) < 0)
                .isPresent();
    }

    /** Returns how long each drain has waited for a pod that is not released yet, as of the last check. */
    public Map<Place, Duration> waiting() {
        return Map.copyOf(waiting);
    }

    public void reconcile(String name, Asking asking, List<WorkerDrainState> machines) throws KubernetesException {
        NamespaceMemory namespace = memory.of(name);
        namespace
                .drains()
                .setForced(machines.stream()
                        .filter(WorkerDrainState::forced)
                        .map(WorkerDrainState::name)
                        .collect(Collectors.toSet()));
        if (!namespace.drains().follows(asking.statefulSets())) {
            // The result is not needed. The read makes the cache follow the pods of these StatefulSets, including pods
            // that do not look like Redis servers.
            kubernetes.pods(name, asking.query());
            namespace.drains().follow(asking.statefulSets());
        }
        if (next(namespace, asking, machines).isEmpty()) {
            namespace.drains().setObstacle(Optional.empty());
            // No maintenance has to start or end, so release the Lease that locks the namespace for this operator pod.
            // It was kept until now, so that the operator pod that created a maintenance also began to work on it.
            namespace.lease().leave(NamespaceLease.DRAINS);
            return;
        }
        if (namespace.drains().pausedAt(clock.instant())) {
            return;
        }
        try {
            actUnderLease(namespace, asking, machines);
        } catch (KubernetesException e) {
            namespace.drains().pauseUntil(clock.instant().plus(PAUSE_AFTER_FAILURE));
            namespace
                    .drains()
                    .setObstacle(Optional.of(e)
                            .filter(KubernetesException::forbidden)
                            .map(Exception::getMessage));
            if (e.refused()) {
                List<String> pods = kubernetes.pods(name, asking.query()).stream()
                        .filter(asking::asks)
                        .map(PodFacts::name)
                        .toList();
                new RefusalEvents(kubernetes).publish(name, pods, "automatic maintenance cannot start or end", e);
            }
            throw e;
        }
    }

    /**
     * Makes the StatefulSet controller retry the rolling updates that the webhook has refused
     * ({@link HeldUpdateRetrier}). Any operator pod may do this without locking the namespace, because it only rewrites
     * a pod annotation that every operator pod's webhook writes too.
     *
     * @param requested the pods that someone has tried to stop, whether or not the operator still protects them
     */
    public void remindUpdates(String name, Asking asking, List<PodFacts> requested) throws KubernetesException {
        DrainMemory known = memory.of(name).drains();
        if (known.pausedAt(clock.instant())) {
            return;
        }
        Map<Boolean, List<PodFacts>> byOptIn = requested.stream().collect(Collectors.partitioningBy(asking::asks));
        HeldUpdateRetrier updates = new HeldUpdateRetrier(kubernetes, name, clock.instant());
        try {
            updates.withdraw(byOptIn.get(false));
            updates.remind(byOptIn.get(true), asking.updates(), known.causes());
        } catch (KubernetesException e) {
            known.pauseUntil(clock.instant().plus(PAUSE_AFTER_FAILURE));
            throw e;
        }
    }

    private void actUnderLease(NamespaceMemory namespace, Asking asking, List<WorkerDrainState> machines)
            throws KubernetesException {
        String name = namespace.name();
        NamespaceLease lease = namespace.lease();
        boolean held = lease.holds();
        Optional<NamespaceLease.Holder> other = lease.take(NamespaceLease.DRAINS);
        namespace
                .drains()
                .setObstacle(other.filter(holder -> !holder.operator()).map(NamespaceLease.Holder::message));
        if (namespace.drains().waitsForNew(other.map(NamespaceLease.Holder::name))
                && !other.get().operator()) {
            LOG.warn(
                    "automatic maintenance in namespace {} waits: {}",
                    name,
                    other.get().message());
        }
        if (other.isPresent()) {
            return;
        }
        try {
            // Bypass the cache, because another operator pod may have just started or ended a maintenance.
            kubernetes.refresh(name);
            if (!held) {
                kubernetes.refreshMaintenances(name);
            }
            act(namespace, next(namespace, asking, machines));
        } catch (KubernetesException e) {
            lease.leave(NamespaceLease.DRAINS);
            throw e;
        }
    }

    private List<DrainAction> next(NamespaceMemory known, Asking asking, List<WorkerDrainState> machines)
            throws KubernetesException {
        Optional<DrainSettings.Webhook> webhook = settings.webhookIn(known.name());
        return webhook.isPresent()
                ? byRequests(known, asking, machines, webhook.get())
                : byCordons(known, asking, machines);
    }

    private List<DrainAction> byRequests(
            NamespaceMemory known, Asking asking, List<WorkerDrainState> machines, DrainSettings.Webhook webhook)
            throws KubernetesException {
        String namespace = known.name();
        Map<String, String> removals = new HashMap<>();
        machines.forEach(m -> signals.removal(m).ifPresent(why -> removals.put(m.name(), why)));
        List<NodeMaintenance> resources = kubernetes.maintenances(namespace);
        List<MaintenanceRequest> all = MaintenanceRequest.of(resources);
        List<MaintenanceRequest> automatic =
                all.stream().filter(MaintenanceRequest::isAutomaticRoot).toList();
        Set<String> declined = declined(machines, namespace);
        if (automatic.isEmpty() && removals.isEmpty() && declined.isEmpty() && !asking.requested()) {
            known.drains().rest();
            return List.of();
        }
        List<PodFacts> pods = kubernetes.pods(namespace, asking.query());
        Instant now = clock.instant();
        Set<String> deadlines = machines.stream()
                .filter(WorkerDrainState::deadline)
                .map(WorkerDrainState::name)
                .collect(Collectors.toSet());
        StopRequests requests = new StopRequests(
                pods.stream().filter(asking::asks).toList(),
                WorkerDrainState.leaving(machines),
                asking.updates(),
                webhook.requestFor(),
                now);
        AutomaticMaintenanceProgress running = running(known, asking, all, pods);
        StopRequestPlanner drains = new StopRequestPlanner(requests, all, running, removals, deadlines);
        known.drains().explain(drains.causes(declined, resources));
        known.drains().expect(drains.underWay(declined), now);
        noteWaiting(known, drains.held());
        return drains.next(declined);
    }

    private void noteWaiting(NamespaceMemory known, List<StopRequests.Asked> held) {
        Set<String> workers = held.stream()
                .flatMap(one -> one.pod().kubernetesNode().stream())
                .collect(Collectors.toSet());
        Map<String, Instant> heldSince = known.drains().heldSince();
        heldSince.keySet().retainAll(workers);
        workers.forEach(worker -> waiting.put(
                new Place(known.name(), worker), since(heldSince.computeIfAbsent(worker, w -> clock.instant()))));
    }

    private List<DrainAction> byCordons(NamespaceMemory known, Asking asking, List<WorkerDrainState> machines)
            throws KubernetesException {
        String namespace = known.name();
        Map<WorkerDrainState, String> reasons = new HashMap<>();
        for (WorkerDrainState m : machines) {
            signals.why(m, namespace).ifPresent(reason -> reasons.put(m, reason));
        }
        List<MaintenanceRequest> all = MaintenanceRequest.of(kubernetes.maintenances(namespace));
        // This list can include the maintenance of a single pod, which is left from a time when the webhook was on.
        // Such a maintenance is ended at once.
        List<MaintenanceRequest> automatic =
                all.stream().filter(MaintenanceRequest::isAutomaticRoot).toList();
        Set<String> declined = declined(machines, namespace);
        if (automatic.isEmpty() && reasons.isEmpty() && declined.isEmpty()) {
            known.drains().rest();
            return List.of();
        }
        List<PodFacts> pods = kubernetes.pods(namespace, asking.query());
        List<PodFacts> optedIn = pods.stream().filter(asking::asks).toList();
        // A worker with a manual maintenance needs no automatic one. A manual maintenance does not count if it is over,
        // given up, or only a dry run.
        Set<String> manual = all.stream()
                .filter(m -> m.isOfWorker() && !m.automatic() && m.holds())
                .map(m -> m.spec().getNodeName())
                .collect(Collectors.toSet());
        Map<DrainTarget, Instant> lastTurn = known.drains().lastTurn();
        AutomaticMaintenanceProgress observed = running(known, asking, all, pods);
        observed.publish(
                reasons.keySet().stream()
                        .collect(Collectors.toMap(m -> new DrainTarget.Worker(m.name()), m -> Signal.REQUEST)),
                automatic);
        List<DrainPlanner.Leaving> leaving = new ArrayList<>();
        reasons.forEach((m, reason) -> {
            if (on(m.name(), optedIn)
                    .anyMatch(p -> p.mark().filter(Mark::drainable).isEmpty())) {
                waiting.put(new Place(namespace, m.name()), signals.since(m));
            }
            DrainTarget target = new DrainTarget.Worker(m.name());
            leaving.add(new DrainPlanner.Leaving(
                    target,
                    reason,
                    m.removal().isPresent(),
                    signals.since(m),
                    on(m.name(), optedIn).findAny().isPresent() && !manual.contains(m.name()),
                    Optional.ofNullable(lastTurn.get(target)).map(this::since).orElse(DrainPlanner.NEVER),
                    m.deadline()));
        });
        List<DrainPlanner.Running> running = automatic.stream()
                .map(m -> observed.of(
                        m, m.isOfWorker() ? DrainPlanner.schedulable(m.spec().getNodeName()) : "the webhook is off"))
                .toList();
        return observed.withThoseGivingWay(DrainPlanner.next(leaving, running, declined, settings.cordonFor()));
    }

    private AutomaticMaintenanceProgress running(
            NamespaceMemory known, Asking asking, List<MaintenanceRequest> all, List<PodFacts> pods)
            throws KubernetesException {
        List<Snapshot> snapshots = all.stream().anyMatch(MaintenanceRequest::isAutomaticRoot)
                ? kubernetes.snapshots(known.name())
                : List.of();
        return new AutomaticMaintenanceProgress(
                all, pods, snapshots, asking.scaledAway(), asking.lacksStatefulSet(), known, clock.instant());
    }

    private static Set<String> declined(List<WorkerDrainState> machines, String namespace) {
        return machines.stream()
                .filter(m -> m.declined().contains(namespace))
                .map(WorkerDrainState::name)
                .collect(Collectors.toSet());
    }

    private static Stream<PodFacts> on(String machine, List<PodFacts> pods) {
        return pods.stream().filter(p -> p.isOn(machine));
    }

    private Duration since(Instant then) {
        return Duration.between(then, clock.instant());
    }

    /**
     * Starts and ends automatic maintenances as planned. If one of these writes fails, the others are still tried,
     * because they may concern other Redis clusters. The first failure is thrown at the end.
     */
    private void act(NamespaceMemory known, List<DrainAction> actions) throws KubernetesException {
        DrainActionRunner runner = new DrainActionRunner(
                kubernetes, known.name(), settings.webhookIn(known.name()).isPresent(), known.drains());
        List<KubernetesException> failures = new ArrayList<>();
        for (DrainAction action : actions) {
            try {
                if (known.lease().holdsFor(NamespaceLease.DRAINS)) {
                    runner.run(action);
                    LOG.info("{}: {}", known.name(), action.text());
                }
            } catch (KubernetesException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
            throw failures.get(0);
        }
    }
}
