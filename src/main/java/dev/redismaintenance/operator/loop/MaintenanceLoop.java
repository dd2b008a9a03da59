package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.Census;
import dev.redismaintenance.operator.observe.Copies;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.operator.report.StatusReport;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.underway.Flights;
import dev.redismaintenance.operator.underway.ForeignFailovers;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.operator.underway.OthersAtWork;
import dev.redismaintenance.operator.underway.SlotWorkers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.SlotWork;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One turn of a maintenance: observe, decide, report, act one step.
 *
 * <ol>
 * <li>Take the lock of the namespace: one maintenance step at a time.</li>
 * <li>Read the resource afresh. What called us may have been an old copy.</li>
 * <li>Observe: {@link Observer} takes one look at pods, snapshots and the whole cluster.</li>
 * <li>Decide: {@link Judgement} asks {@link EnterPlanner} or {@link LeavePlanner}, pure functions of that look.</li>
 * <li>Report: {@link StatusReport} computes the status from the look; it is written, with its events, only when it differs.</li>
 * <li>Only while this process holds the {@link NamespaceLease}: where another process of the operator does, this one only watches.</li>
 * <li>Act: {@link StepRunner} carries out one step and returns without waiting for its outcome, which the next turn observes.</li>
 * </ol>
 *
 * <p>Properties: nothing but the snapshot is remembered, so a turn may be cut after any call and a new process continues from
 * what it sees; nothing blocks longer than the time-outs of a few short exchanges; a turn that changes nothing writes nothing.
 */
public final class MaintenanceLoop {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceLoop.class);

    private static final Duration LAST_TURN = Duration.ofSeconds(5);

    private final Kubernetes kubernetes;
    private final Observer observer;
    private final StepRunner runner;
    private final StatusWriter writer;
    private final MachineLoop machines;
    private final ForeignFailovers foreign = new ForeignFailovers();
    private final Flights flights;
    private final SlotWorkers workers;
    private final ForcedOpenings forced;
    private final EndingNamespaces endings;
    private final LoopListener watcher;
    private final Clock clock;
    private final Pace pace;
    private final StallDetector patience;
    private final OperatorSettings settings;
    private final NamespaceLease lease;
    private final Map<String, ReentrantLock> locks = new ConcurrentHashMap<>();
    private final Phases phases = new Phases();
    private final Judgement judgement;
    private final MovesTold moves;
    private final Undone undone;
    private final ReadyMonitor vigil;
    private final ErrorReporter troubles;
    private final Traces traces;
    private final Resting resting = new Resting();
    private final DrainableLabeler drainables;
    /** Which resource was met last under a namespace and name. */
    private final Map<String, String> uids = new ConcurrentHashMap<>();


    /**
     * A look at one resource, and what was decided from it.
     *
     * @param seen empty where nothing could be looked at
     */
    private record Look(NodeMaintenance resource, Situation situation, PodDecision considered, Optional<Observation> seen, Instant now) {
        static Look ofNothing(NodeMaintenance resource, Decision decision, Instant now) {
            return new Look(resource, Situation.NOTHING_SEEN, PodDecision.of(decision), Optional.empty(), now);
        }

        Look with(Decision other) {
            return new Look(resource, situation, PodDecision.of(other), seen, now);
        }

        Decision decision() {
            return considered.decision();
        }

        /** Slots are being counted or moved, which takes as long as there is data. */
        boolean working() {
            return situation.slots().working().isPresent();
        }
    }

    /**
     * @param executor runs the questions to the servers of one cluster side by side
     * @param labour   runs work on slots, which takes as long as there is data
     * @param lease    says whether this process may act
     */
    public MaintenanceLoop(Kubernetes kubernetes, Servers servers, SlotWork slotWork, Executor executor, Executor labour, LoopListener watcher,
            Clock clock, Pace pace, OperatorSettings settings, NamespaceLease lease) {
        this.settings = settings;
        this.lease = lease;
        this.kubernetes = kubernetes;
        this.drainables = new DrainableLabeler(kubernetes, lease);
        this.endings = new EndingNamespaces(kubernetes);
        this.flights = new Flights(foreign, watcher::failover);
        this.workers = new SlotWorkers(slotWork, LogContext.carriedBy(labour), clock, lease::holds);
        Executor questions = LogContext.carriedBy(executor);
        this.observer = new Observer(kubernetes, servers, workers, foreign, new OthersAtWork(lease::holds), questions, settings.snapshotsKept());
        this.runner = new StepRunner(kubernetes, servers, flights, workers);
        this.writer = new StatusWriter(kubernetes);
        this.vigil = new ReadyMonitor(new TopologyProbes(servers, questions), kubernetes::version);
        this.traces = new Traces(kubernetes);
        this.troubles = new ErrorReporter(writer, lease, traces);
        this.machines = new MachineLoop(kubernetes, observer, new Census(kubernetes, servers, questions), runner, writer, watcher, pace,
                settings.overrideGates(), lease, resting, vigil);
        this.watcher = watcher;
        this.clock = clock;
        this.pace = pace;
        this.patience = new StallDetector(pace.waitsTooLong());
        this.forced = new ForcedOpenings(pace.waitsTooLong());
        this.undone = new Undone(kubernetes);
        this.judgement = new Judgement(workers, forced, flights, phases, settings, undone, runner.ended());
        this.moves = new MovesTold(kubernetes, workers, undone);
    }

    /**
     * @return when to come again; {@code released} when the resource is being deleted and nothing of it is left to undo
     * @throws KubernetesException when the API server could not be asked; to be tried again
     */
    public ReconcileResult turn(String namespace, String name) throws KubernetesException {
        // fair: while a server does not answer a look takes seconds, and the next one must not be the same resource's again
        ReentrantLock lock = locks.computeIfAbsent(namespace, ns -> new ReentrantLock(true));
        lock.lock();
        try {
            boolean rests = resting.contains(namespace, name);
            if (!rests) {
                kubernetes.refresh(namespace);
            }
            List<NodeMaintenance> all = kubernetes.maintenances(namespace);
            Optional<NodeMaintenance> resource = all.stream().filter(m -> m.getMetadata().getName().equals(name)).findFirst();
            Optional<Duration> peace = resource.flatMap(m -> vigil.unchanged(m, rests, clock.instant()));
            if (peace.isPresent()) {
                return new ReconcileResult(peace.get(), false);
            }
            lease.keep(namespace, Stream.concat(Stream.of(name), all.stream().map(m -> m.getMetadata().getName())).collect(Collectors.toSet()));
            workers.keep(namespace, Stream.concat(all.stream().filter(m -> !Intent.hasNodeName(m)).map(Intent::pod),
                    machines.countedFor(all)).collect(Collectors.toSet()));
            if (resource.isEmpty()) {
                watcher.gone(namespace, name);
                lease.leave(namespace, name);
                gone(namespace, name);
                return new ReconcileResult(pace.settled(), true);
            }
            String uid = resource.get().getMetadata().getUid();
            Optional.ofNullable(uids.put(namespace + "/" + name, uid)).filter(before -> !before.equals(uid)).ifPresent(this::forget);
            endings.letGo(resource.get());
            ReconcileResult turn = turn(resource.get(), all);
            return endings.learn(resource.get(), turn.released(), clock.instant()) ? new ReconcileResult(pace.afterStep(), false) : turn;
        } finally {
            lock.unlock();
        }
    }

    /** Resources that rest, and of which something may have changed. */
    public List<ResourceID> disturbed() {
        return vigil.disturbed();
    }

    /** What the SDK's own watch has told. */
    public void heard(NodeMaintenance resource) {
        resting.heard(resource);
    }

    /** The resource is no more, however it went: who had its finalizer taken away comes to no turn. */
    public void gone(String namespace, String name) {
        Optional.ofNullable(uids.remove(namespace + "/" + name)).ifPresent(this::forget);
    }

    private void forget(String uid) {
        phases.forget(uid);
        forced.forget(uid);
        writer.forget(uid);
        endings.forget(uid);
        machines.forget(uid);
        undone.forget(uid);
        judgement.forget(uid);
        vigil.forget(uid);
        troubles.over(uid);
    }

    /** Before the process ends: slots that are on their way arrive, no others are sent, and whoever comes next need not wait. */
    public void end(Duration patience) {
        lease.end();
        List<String> busy = workers.end(patience);
        if (!busy.isEmpty()) {
            LOG.warn("slots are still moving for {}; the next process goes on with what is left half-way", busy);
        }
        locks.keySet().stream().filter(ns -> busy.stream().noneMatch(pod -> pod.startsWith(ns + "/"))).forEach(this::release);
    }

    /** Not while a turn is under way there. What is not released runs out. */
    private void release(String namespace) {
        ReentrantLock lock = locks.get(namespace);
        try {
            if (lock.tryLock(LAST_TURN.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    lease.release(namespace);
                } finally {
                    lock.unlock();
                }
            }
        } catch (KubernetesException e) {
            LOG.warn("the Lease {} of namespace {} could not be released and runs out by itself: {}", NamespaceLease.NAME, namespace, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** What is thrown is thrown on, to be tried again. */
    private ReconcileResult turn(NodeMaintenance resource, List<NodeMaintenance> all) throws KubernetesException {
        try {
            ReconcileResult turn = look(resource, all);
            troubles.over(resource.getMetadata().getUid());
            return turn;
        } catch (KubernetesException | RuntimeException e) {
            troubles.tell(resource, e, clock.instant());
            throw e;
        }
    }

    private ReconcileResult look(NodeMaintenance resource, List<NodeMaintenance> all) throws KubernetesException {
        Instant now = clock.instant();
        if (Reported.givenUp(resource)) {
            return restGivenUp(resource);
        }
        if (Intent.hasNodeName(resource)) {
            return machines.turn(resource, all, now);
        }
        Optional<Trouble> unsupported = Intent.wants(resource) ? Supported.option(resource.getSpec(), settings.overrideGates())
                : Optional.empty();
        if (unsupported.isPresent()) {
            return finish(Look.ofNothing(resource, unsupported.get().refusal(), now));
        }
        try {
            lease.renew(resource.getMetadata().getNamespace());
            Observation seen = observer.look(resource, all, !Reported.settled(resource), now);
            return finish(new Look(resource, seen.situation(), judgement.decide(resource, seen, now), Optional.of(seen), now));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return finish(Look.ofNothing(resource, ErrorReporter.forbidden(e).refusal(), now));
        }
    }

    /** Nobody is asked whether it could begin now. A new process learns of it here, for its metrics. */
    private ReconcileResult restGivenUp(NodeMaintenance resource) throws KubernetesException {
        lease.leave(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
        watcher.seen(resource, resource.getStatus());
        resting.rest(resource);
        return new ReconcileResult(Pace.OVER, false);
    }

    private ReconcileResult finish(Look look) throws KubernetesException {
        NodeMaintenance resource = look.resource();
        Decision decision = look.decision();
        String namespace = resource.getMetadata().getNamespace();
        if (decision.changes() && resting.wake(resource) && kubernetes.refresh(namespace)) {
            // nothing is done on the word of what was listed before
            return new ReconcileResult(pace.afterStep(), false);
        }
        Optional<NamespaceLease.Holder> other = decision.changes() ? lease.take(namespace, resource.getMetadata().getName())
                : Optional.empty();
        if (other.isPresent() || Intent.dryRun(resource)) {
            // where nothing may be tried, nothing stands still
            forced.forget(resource);
        }
        if (other.isPresent()) {
            return other.get().operator() ? watch(resource, other.get())
                    : finish(look.with(new Decision.Wait(Reason.WaitingForLease, other.get().message(), decision.gates())));
        }
        Phases.Phase phase = phases.at(resource, decision, look.seen().map(Observation::copies).orElse(Copies.NONE), look.now());
        if (viewsSettle(look, phase)) {
            return new ReconcileResult(pace.waiting(), false);
        }
        if (decision.reason() == Reason.CountingSlots && Reported.restsOnCount(resource)) {
            // what is counted again now and then does not take back what was said
            return look.seen().isPresent() && decision instanceof Decision.Act again ? act(resource, again, look.seen().get(), phase,
            look.now())
                    : new ReconcileResult(pace.next(decision, phase.waited(look.now()), look.working()), false);
        }
        Decision told = phase.told(decision);
        boolean stuck = needsAPerson(look, phase);
        Optional<Decision> givenUp = GiveUpPolicy.instead(resource, told, stuck, begun(look));
        if (givenUp.isPresent()) {
            return finish(look.with(givenUp.get()));
        }
        NodeMaintenanceStatus status = StatusReport.of(resource, look.situation(), look.considered().with(told),
                look.seen().flatMap(Observation::wanted), stuck, pace.overdue(), TimeText.of(look.now()));
        boolean news = !status.equals(resource.getStatus());
        Optional<ReconcileResult> elsewhere = news && !decision.changes() ? leftToAnotherOperator(resource) : Optional.empty();
        if (elsewhere.isPresent()) {
            return elsewhere.get();
        }
        boolean written = tell(look, status);
        if (decision instanceof Decision.Act act && look.seen().isPresent()) {
            return act(resource, act, look.seen().get(), phase, look.now());
        }
        return rest(look, phase, status, written, news);
    }

    /** Where nothing was looked at, Kubernetes tells. */
    private boolean begun(Look look) throws KubernetesException {
        NodeMaintenance resource = look.resource();
        if (look.seen().isPresent() || !resource.getSpec().isGiveUpWhenRefused()) {
            return look.situation().begun();
        }
        try {
            return traces.of(resource);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return false;
        }
    }

    /** The picture of a settled maintenance is changing, and nothing can be said of it yet: what was found last still stands. */
    private boolean viewsSettle(Look look, Phases.Phase phase) {
        return Reported.settled(look.resource()) && look.decision().reason() == Reason.WaitingForViews
                && phase.waited(look.now()).compareTo(pace.gossip()) < 0 && !endangered(look.situation());
    }

    /** The machine may hold what is needed by now. */
    private static boolean endangered(Situation s) {
        List<Member> owners = s.recorded().map(r -> s.view().ownersOf(r.placement().shardSlots(r.placement().node()))).orElse(List.of());
        return owners.isEmpty() || owners.stream().anyMatch(owner -> !owner.reachable()) || s.target().filter(m -> m.voter() || m.report()
                .filter(r -> !r.own().slots().isEmpty()).isPresent()).isPresent();
    }

    /** What is waited for does not come by itself, or has not for so long that somebody should look. */
    private boolean needsAPerson(Look look, Phases.Phase phase) {
        boolean waits = look.decision() instanceof Decision.Wait && !look.working()
                && !StallDetector.waitsForMaintenanceOnly(look.decision(), look.situation());
        return (waits || phase.failure().isPresent()) && patience.isOver(look.resource(), look.decision(), phase, look.now());
    }

    /** Of two processes that only look, one reports: who holds the Lease, or who has looked last. */
    private Optional<ReconcileResult> leftToAnotherOperator(NodeMaintenance resource) throws KubernetesException {
        String namespace = resource.getMetadata().getNamespace();
        Optional<NamespaceLease.Holder> reporter = lease.otherOperator(namespace);
        if (reporter.isPresent()) {
            return Optional.of(watch(resource, reporter.get()));
        }
        return !lease.holds(namespace) && writer.overtaken(resource) ? Optional.of(new ReconcileResult(pace.afterStep(), false)) : Optional.empty();
    }

    /** @return whether the status stands now */
    private boolean tell(Look look, NodeMaintenanceStatus status) throws KubernetesException {
        NodeMaintenance resource = look.resource();
        drainables.keep(resource, look.situation(), look.decision(), look.now());
        boolean written = writer.write(resource, status);
        watcher.seen(resource, status);
        watcher.decided(resource, look.decision());
        forced.decided(resource, look.decision(), look.now());
        moves.tell(resource, clock.instant());
        return written;
    }

    /** Nothing is to be done now; what is held for it is let go, and all of it where the maintenance has ended. */
    private ReconcileResult rest(Look look, Phases.Phase phase, NodeMaintenanceStatus status, boolean written, boolean news)
            throws KubernetesException {
        NodeMaintenance resource = look.resource();
        Decision decision = look.decision();
        if (!look.working() && (!(decision instanceof Decision.Wait) || patience.standsStill(phase, look.now()))) {
            lease.leave(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
        }
        boolean released = decision instanceof Decision.Done && !Intent.wants(resource);
        if (released && written && Outcomes.differ(resource, status)
                && !Outcomes.noted(resource, status, kubernetes.maintenances(resource.getMetadata().getNamespace()))) {
            return new ReconcileResult(pace.waiting(), false);
        }
        if (released) {
            release(resource, decision);
        }
        if (!news && !(decision instanceof Decision.Wait)) {
            resting.rest(resource);
        }
        // nothing waits for a pod that a leave without restoring has not yet brought back into service; its status does
        boolean outOfService = released && ConditionList.find(status.getConditions(), ConditionType.EndpointsRebound)
                .filter(c -> c.getStatus() == ConditionStatus.False).isPresent();
        Optional<Duration> peace = decision.reason() == Reason.InMaintenance
                ? look.seen().flatMap(o -> vigil.settled(resource, look.situation(), o.endpoints(), look.now())) : Optional.empty();
        return new ReconcileResult(outOfService ? pace.refused()
                : peace.orElseGet(() -> pace.next(decision, phase.waited(look.now()), look.working())), released);
    }

    private void release(NodeMaintenance resource, Decision decision) {
        phases.forget(resource.getMetadata().getUid());
        forced.forget(resource);
        watcher.gone(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
        if (decision.reason() != Reason.HeldByOthers) {
            workers.forget(Intent.pod(resource));
        }
    }

    /** Another process of this operator acts and reports. Should this one have to take over, it is as new as one that starts. */
    private ReconcileResult watch(NodeMaintenance resource, NamespaceLease.Holder holder) {
        LOG.debug("{} is at work in this namespace", holder.name());
        phases.forget(resource.getMetadata().getUid());
        forced.forget(resource);
        watcher.gone(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
        foreign.forget(resource.getMetadata().getNamespace());
        return new ReconcileResult(holder.left().compareTo(pace.refused()) > 0 ? pace.refused() : holder.left().plus(pace.waiting()), false);
    }

    /** A step that fails shows at the next look as not done; why it failed is told until the decision changes. */
    private ReconcileResult act(NodeMaintenance resource, Decision.Act act, Observation seen, Phases.Phase phase, Instant now) throws KubernetesException {
        if (act.changes() && !lease.holds(resource.getMetadata().getNamespace())) {
            // telling of it took the API server so long that somebody else may be at work by now
            return new ReconcileResult(pace.waiting(), false);
        }
        LOG.info("{}: {} ({})", act.reason(), act.message(), act.step());
        try {
            runner.run(act.step(), resource, seen.request(resource, now), seen, now);
            return new ReconcileResult(pace.next(act, Duration.ZERO, false), false);
        } catch (ServerException e) {
            return failed(resource, act, phase, new Phases.Failure(e.getMessage(), Optional.empty()), now);
        } catch (KubernetesException e) {
            if (!e.forbidden() && !e.invalid()) {
                throw e;
            }
            return failed(resource, act, phase, new Phases.Failure(e.getMessage(), Optional.of(e).filter(KubernetesException::forbidden)
                    .map(f -> ErrorReporter.forbidden(f).reason())), now);
        }
    }

    private ReconcileResult failed(NodeMaintenance resource, Decision.Act act, Phases.Phase phase, Phases.Failure failure, Instant now) {
        LOG.warn("{} did not succeed: {}", act.step(), failure.message());
        phases.failed(resource, phase, failure);
        Decision wait = new Decision.Wait(act.reason(), act.message(), act.gates());
        return new ReconcileResult(pace.next(wait, phase.waited(now), false), false);
    }
}
