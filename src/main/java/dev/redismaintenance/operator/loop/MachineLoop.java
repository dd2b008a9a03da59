package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.observe.Ahead;
import dev.redismaintenance.operator.observe.Census;
import dev.redismaintenance.operator.observe.Copies;
import dev.redismaintenance.operator.observe.MachineObservation;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.observe.PodLocations;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.report.MachineReport;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.EvictionNotes;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.MachinePlanner;
import dev.redismaintenance.plan.machine.MachineRehearsal;
import dev.redismaintenance.plan.machine.MachineSituation;
import dev.redismaintenance.plan.machine.Part;
import dev.redismaintenance.plan.machine.PodLocation;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The turn of a maintenance with {@code nodeName}: observe, decide, and what has to be done, as in {@link MaintenanceLoop}, which calls it
 * under the lock of the namespace.
 * <ol>
 * <li>Observe: the Kubernetes Node's cordon and the NodeMaintenances that were made for its pods. Only when it is time to begin with
 * one, or all have begun, or it is a dry run of leaving, the servers are asked, and those whose turn has not come are rehearsed ({@link Ahead}).</li>
 * <li>Decide: {@link MachinePlanner}.</li>
 * <li>Act: on the cordon and the NodeMaintenances only; they do the rest. The exception is counting, which the rehearsal may need.</li>
 * </ol>
 */
final class MachineLoop {
    private static final Logger LOG = LoggerFactory.getLogger(MachineLoop.class);

    private final Kubernetes kubernetes;
    private final Ahead ahead;
    private final PodLocations seats;
    private final PodEvictor removals;
    private final StepRunner runner;
    private final StatusWriter writer;
    private final LoopListener watcher;
    private final Pace pace;
    private final StallDetector patience;
    private final Phases phases = new Phases();
    private final boolean overrides;
    private final NamespaceLease lease;
    private final Resting resting;
    private final ReadyMonitor vigil;
    /** By uid, for which pods that had no NodeMaintenance of their own something was counted. */
    private final Map<String, Set<String>> counted = new ConcurrentHashMap<>();

    MachineLoop(Kubernetes kubernetes, Observer observer, Census census, StepRunner runner, StatusWriter writer, LoopListener watcher, Pace pace,
            boolean overrides, NamespaceLease lease, Resting resting, ReadyMonitor vigil) {
        this.lease = lease;
        this.resting = resting;
        this.vigil = vigil;
        this.kubernetes = kubernetes;
        this.ahead = new Ahead(kubernetes, observer, census);
        this.seats = new PodLocations(kubernetes);
        this.removals = new PodEvictor(kubernetes, observer);
        this.runner = runner;
        this.writer = writer;
        this.watcher = watcher;
        this.pace = pace;
        this.patience = new StallDetector(pace.waitsTooLong());
        this.overrides = overrides;
    }

    ReconcileResult turn(NodeMaintenance resource, List<NodeMaintenance> all, Instant now) throws KubernetesException {
        MachineObservation seen = unseen(resource, all);
        try {
            lease.renew(resource.getMetadata().getNamespace());
            seen = look(resource, all, now);
            Set<String> itsPods = seen.situation().parts().stream().map(p -> resource.getMetadata().getNamespace() + "/" + p.pod()).collect(Collectors.toSet());
            counted.computeIfPresent(resource.getMetadata().getUid(), (uid, pods) -> pods.stream().filter(itsPods::contains).collect(Collectors.toUnmodifiableSet()));
            Optional<Trouble> unsupported = Intent.wants(resource) ? Supported.option(resource.getSpec(), overrides) : Optional.empty();
            return finish(resource, seen, unsupported.map(Trouble::refusal).orElse(decide(resource, seen.situation())), now);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return report(resource, seen, ErrorReporter.forbidden(e).refusal(), now);
        }
    }

    private ReconcileResult finish(NodeMaintenance resource, MachineObservation seen, Decision decision, Instant now) throws KubernetesException {
        String namespace = resource.getMetadata().getNamespace();
        if (decision.reason() == Reason.CountingSlots && decision instanceof Decision.Wait && Reported.restsOnCount(resource)) {
            // what is counted again now and then does not take back what was said
            return new ReconcileResult(pace.waiting(), false);
        }
        if (!(decision instanceof Decision.Act act)) {
            lease.leave(namespace, resource.getMetadata().getName());
            return report(resource, seen, decision, now);
        }
        if (act.changes() && resting.wake(resource) && kubernetes.refresh(namespace)) {
            return new ReconcileResult(pace.afterStep(), false);
        }
        Optional<NamespaceLease.Holder> other = act.changes() ? lease.take(namespace, resource.getMetadata().getName()) : Optional.empty();
        if (other.isPresent()) {
            return other.get().operator() ? elsewhere(resource) : report(resource, seen, new Decision.Wait(Reason.WaitingForLease, other.get().message(), act.gates()), now);
        }
        try {
            // done before it is told: where it may not be done, only that is told
            Optional<Decision> instead = act(act, resource, seen, now);
            if (act.step() instanceof Step.EvictPod evict && instead.filter(d -> d instanceof Decision.Refuse).isPresent()) {
                return returnWhereItIs(evict, instead.get().message(), act, resource, seen, now);
            }
            if (instead.isPresent()) {
                return report(resource, seen, instead.get(), now);
            }
        } catch (KubernetesException e) {
            if (act.step() instanceof Step.UncordonNode && !Intent.wants(resource) && (e.forbidden() || e.invalid())) {
                tellLeft(resource, e);
                MachineObservation without = seen.with(seen.situation().withoutCordon());
                return finish(resource, without, decide(resource, without.situation()), now);
            }
            if (act.step() instanceof Step.EvictPod evict && !Intent.wants(resource) && (e.forbidden() || e.invalid())) {
                // that a pod may not be evicted must not keep it from serving again
                LOG.warn("pod {} stays where it is: {}", evict.pod(), e.getMessage());
                return returnWhereItIs(evict, e.getMessage(), act, resource, seen, now);
            }
            if (e.invalid()) {
                return report(resource, seen, new Decision.Refuse(act.reason(), act.message() + ". The last attempt failed: "
                        + e.getMessage(), act.gates()), now);
            }
            throw e;
        }
        boolean again = act.step() instanceof Step.CountSlots && Reported.restsOnCount(resource);
        return again ? new ReconcileResult(pace.next(act, Duration.ZERO, false), false) : report(resource, seen, act, now);
    }

    private ReconcileResult returnWhereItIs(Step.EvictPod evict, String why, Decision.Act act, NodeMaintenance resource, MachineObservation seen,
            Instant now) throws KubernetesException {
        Decision.Act end = new Decision.Act(new Step.EndPod(evict.pod()), Reason.LeavingNodes,
                "pod " + evict.pod() + " returns to service where it is: " + why, act.gates());
        act(end, resource, seen, now);
        return report(resource, seen, end, now);
    }

    private ReconcileResult report(NodeMaintenance resource, MachineObservation seen, Decision decided, Instant now) throws KubernetesException {
        MachineSituation s = seen.situation();
        boolean begun = !seen.children().isEmpty() || s.cordon().filter(c -> c.heldFor(s.self())).isPresent();
        boolean stuck = needsAPerson(resource, seen, decided, now);
        Decision decision = GiveUpPolicy.instead(resource, decided, stuck, begun).orElse(decided);
        NodeMaintenanceStatus status = MachineReport.of(resource, seen, decision, stuck, pace.overdue(), TimeText.of(now));
        String namespace = resource.getMetadata().getNamespace();
        boolean news = !status.equals(resource.getStatus());
        if (news && lease.otherOperator(namespace).isPresent()) {
            return elsewhere(resource);
        }
        if (news && !lease.holds(namespace) && writer.overtaken(resource)) {
            return new ReconcileResult(pace.afterStep(), false);
        }
        writer.write(resource, status);
        watcher.seen(resource, status);
        watcher.decided(resource, decision);
        boolean released = decision instanceof Decision.Done && !Intent.wants(resource);
        if (released) {
            noteDeclined(resource);
            watcher.gone(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
        }
        if (!news && !(decision instanceof Decision.Wait)) {
            resting.rest(resource);
        }
        Optional<Duration> peace = decision.reason() == Reason.InMaintenance ? vigil.settled(resource, now) : Optional.empty();
        return new ReconcileResult(peace.orElseGet(() -> pace.next(decision, waited(seen.children(), now), false)), released);
    }

    /** A pod whose turn has come waits, and not for another maintenance. Those that have begun tell of themselves. */
    private boolean needsAPerson(NodeMaintenance resource, MachineObservation seen, Decision decided, Instant now) {
        Optional<Observation> next = seen.situation().ahead().flatMap(MachineRehearsal::stop)
                .filter(one -> one.rehearsal().end().reason() == decided.reason())
                .flatMap(one -> Optional.ofNullable(seen.ahead().get(one.pod()))).map(Ahead.Look::observation);
        Phases.Phase phase = phases.at(resource, decided, next.map(Observation::copies).orElse(Copies.NONE), now);
        return decided instanceof Decision.Wait && decided.reason() != Reason.CountingSlots
                && next.filter(o -> !StallDetector.waitsForMaintenanceOnly(decided, o.situation())).isPresent()
                && patience.isOver(resource, decided, phase, now);
    }

    /** Before the resource is gone: nothing else would keep another one from being made for the same cordon. */
    private void noteDeclined(NodeMaintenance resource) throws KubernetesException {
        if (!Automatic.declined(resource)) {
            return;
        }
        try {
            kubernetes.noteDeclined(resource.getSpec().getNodeName(), resource.getMetadata().getNamespace(), true);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            // automatic maintenance was switched off since, and makes no other one
            LOG.info("that the automatic maintenance was deleted is not noted: {}", e.getMessage());
        }
    }

    /** Since the last one of its pods began or was told to come back. */
    private static Duration waited(List<NodeMaintenance> children, Instant now) {
        return children.stream().flatMap(c -> Stream.of(c.getMetadata().getCreationTimestamp(), c.getMetadata().getDeletionTimestamp()))
                .filter(Objects::nonNull)
                .map(Instant::parse).max(Comparator.naturalOrder()).map(since -> Duration.between(since, now)).filter(d -> !d.isNegative()).orElse(Duration.ZERO);
    }

    /** Another process of this operator acts and reports. */
    private ReconcileResult elsewhere(NodeMaintenance resource) {
        watcher.gone(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
        return new ReconcileResult(pace.refused(), false);
    }

    /** For telling why nothing could be seen. */
    private static MachineObservation unseen(NodeMaintenance resource, List<NodeMaintenance> all) {
        List<NodeMaintenance> children = Children.of(resource, all);
        return new MachineObservation(new MachineSituation(resource.getSpec().getNodeName(), "", Optional.empty(),
                children.stream().map(c -> part(c, resource, Optional.empty())).toList(), List.of(),
                Map.of(), Optional.empty(), false, false, false, false, List.of(), false, EvictionPolicy.NEVER, Automatic.is(resource)), all,
                children, Map.of());
    }

    private MachineObservation look(NodeMaintenance resource, List<NodeMaintenance> all, Instant now) throws KubernetesException {
        String namespace = resource.getMetadata().getNamespace();
        String machine = resource.getSpec().getNodeName();
        List<NodeMaintenance> children = Children.of(resource, all);
        Map<String, PodLocation> nowSeated = seats.of(children);
        List<Part> parts = children.stream().map(child -> part(child, resource,
                Optional.ofNullable(nowSeated.get(child.getSpec().getPodName())))).toList();
        boolean entering = Intent.wants(resource);
        EvictionPolicy evicting = seats.evicting(resource, children, nowSeated, now);
        Optional<Cordon> cordon = cordon(resource, entering);
        boolean mayGoOn = parts.stream().allMatch(p -> p.state().out() || p.hasLeft(machine));
        Ahead.Coming coming = entering ? coming(resource, all, parts, mayGoOn && cordon.isPresent(), evicting, now) : returning(resource,
                all, parts, now);
        boolean closed = Reported.closed(resource);
        boolean over = ConditionList.find(resource, ConditionType.Ready).filter(ConditionList::tellsTheEnd).isPresent();
        boolean wasLeaving = ConditionList.find(resource, ConditionType.Restored).isPresent();
        boolean uncordoned = cordon.filter(c -> !c.unschedulable()).isPresent() && ConditionList.find(resource, ConditionType.Closed)
                .map(Condition::getReason).filter(Finding.Uncordoned.name()::equals).isPresent();
        List<String> marked = entering || over || !children.isEmpty() ? List.of() : kubernetes.pods(namespace, PodQuery.on(machine))
                .stream().filter(p -> p.closed() && p.kubernetesNode().filter(machine::equals).isPresent()).map(PodFacts::name).toList();
        MachineSituation situation = new MachineSituation(machine, namespace + "/" + resource.getMetadata().getName(), cordon,
                Stream.concat(parts.stream(), coming.pods().stream().map(Part::ahead)).toList(), coming.ignored(), coming.troubles(), coming.rehearsal(),
                closed, closed || over, wasLeaving, uncordoned, marked, waited(children, now)
                .compareTo(pace.waitsTooLong()) >= 0, evicting, Automatic.is(resource));
        return new MachineObservation(situation, all, children, coming.looks());
    }

    private Ahead.Coming coming(NodeMaintenance resource, List<NodeMaintenance> all, List<Part> parts, boolean next, EvictionPolicy evicting,
            Instant now)
            throws KubernetesException {
        return next ? ahead.in(resource, all, parts, evicting, now) : Ahead.Coming.known(resource, parts);
    }

    private Ahead.Coming returning(NodeMaintenance resource, List<NodeMaintenance> all, List<Part> parts, Instant now)
            throws KubernetesException {
        return Intent.dryRun(resource) ? ahead.back(resource, all, parts, now) : Ahead.Coming.NONE;
    }

    /** Who may not look at the Kubernetes Node cannot open it either; that must not keep the pods from coming back. */
    private Optional<Cordon> cordon(NodeMaintenance resource, boolean entering) throws KubernetesException {
        try {
            return kubernetes.cordon(resource.getSpec().getNodeName());
        } catch (KubernetesException e) {
            if (entering || !e.forbidden()) {
                throw e;
            }
            if (Reported.closed(resource)) {
                tellLeft(resource, e);
            }
            return Optional.empty();
        }
    }

    /** In an event, since the resource may be gone when a person asks why the Kubernetes Node is closed. */
    private void tellLeft(NodeMaintenance resource, KubernetesException why) throws KubernetesException {
        String machine = resource.getSpec().getNodeName();
        // what to do first: what the API server says is long, and an event is cut
        String told = "Kubernetes Node " + machine + " is not uncordoned. If no one else needs the cordon, run kubectl uncordon " + machine
                + " and kubectl annotate node "
                + machine + " " + Kubernetes.CORDONED_FOR + "-; " + why.getMessage();
        LOG.warn("{}", told);
        try {
            kubernetes.event(resource, EventReason.MissingPermission.event(told, ""));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.warn("nor can an event say so: {}", e.getMessage());
        }
    }

    private static Decision decide(NodeMaintenance resource, MachineSituation situation) {
        return Intent.wants(resource) ? MachinePlanner.enter(situation, Intent.dryRun(resource))
                : MachinePlanner.leave(situation, !resource.getSpec().isSkipShardsRestore(), Intent.dryRun(resource));
    }

    private static Part part(NodeMaintenance child, NodeMaintenance owner, Optional<PodLocation> seat) {
        Optional<Condition> ready = ConditionList.find(child, ConditionType.Ready);
        Optional<Reason> reason = ready.map(Condition::getReason).flatMap(MachineLoop::reason);
        Part.State state = state(child, reason);
        boolean toStop = !Intent.wants(owner) && Intent.dryRun(owner) && !child.getSpec().isDryRun()
                && (state == Part.State.ENTERING || state == Part.State.STALLED);
        return new Part(child.getSpec().getPodName(), state, Children.knows(child, owner) && !toStop, reason,
                ready.map(Condition::getMessage).orElse("it has just been created"), Children.scope(child) == Scope.MOVE, seat);
    }

    private static Part.State state(NodeMaintenance child, Optional<Reason> reason) {
        boolean answered = Reported.answered(child);
        boolean stalled = answered && ConditionList.find(child, ConditionType.Stalled).isPresent();
        if (child.getMetadata().getDeletionTimestamp() != null) {
            return stalled ? Part.State.ENDING_STALLED : Part.State.ENDING;
        }
        if (!Intent.wants(child)) {
            return Part.State.OFF;
        }
        if (stalled) {
            return Part.State.STALLED;
        }
        if (answered && Reported.is(child, ConditionType.Ready) && reason.filter(Reason.InMaintenance::equals).isPresent()) {
            return Part.State.IN;
        }
        if (Reported.hasLeft(child)) {
            return Part.State.LEFT;
        }
        return answered && reason.filter(Reason.Planned::equals).isPresent() ? Part.State.PLANNED : Part.State.ENTERING;
    }

    private static Optional<Reason> reason(String name) {
        return Stream.of(Reason.values()).filter(r -> r.name().equals(name)).findFirst();
    }

    /** @return what has to be waited for instead */
    private Optional<Decision> act(Decision.Act act, NodeMaintenance resource, MachineObservation seen,
            Instant now) throws KubernetesException {
        LOG.info("{}: {} ({})", act.reason(), act.message(), act.step());
        MachineSituation s = seen.situation();
        Step step = act.step();
        if (step instanceof Step.CordonNode) {
            kubernetes.changeCordon(s.kubernetesNode(), s.cordon().orElseThrow(), s.cordon().orElseThrow().with(s.self()));
        } else if (step instanceof Step.UncordonNode) {
            kubernetes.changeCordon(s.kubernetesNode(), s.cordon().orElseThrow(), s.cordon().orElseThrow().without(s.self()));
        } else if (step instanceof Step.DisownCordon) {
            kubernetes.changeCordon(s.kubernetesNode(), s.cordon().orElseThrow(), s.cordon().orElseThrow().disownedBy(s.self()));
        } else if (step instanceof Step.BeginPod b) {
            kubernetes.createMaintenance(Children.make(resource, b.pod(), b.moves(), seen.all()));
        } else if (step instanceof Step.TellPod t) {
            kubernetes.changeMaintenance(Children.told(Children.ofPod(t.pod(), seen.children()), resource));
        } else if (step instanceof Step.EndPod e) {
            kubernetes.deleteMaintenance(Children.ofPod(e.pod(), seen.children()));
        } else if (step instanceof Step.GiveUp g) {
            kubernetes.annotateMaintenance(resource, EvictionNotes.ANNOTATION,
                    EvictionNotes.with(resource, g.pod(), g.uid(), EvictionRecord.Purpose.GIVEN_UP, now));
        } else if (step instanceof Step.EvictPod e) {
            return removals.evict(e, resource, Children.ofPod(e.pod(), seen.children()), seen.all(), now);
        } else {
            count(step, resource, seen, now);
        }
        return Optional.empty();
    }

    /** What the rehearsal of a pod needs to know; it reads only, and is known to the pod's own maintenance when its turn comes. */
    private void count(Step step, NodeMaintenance resource, MachineObservation seen, Instant now) throws KubernetesException {
        Ahead.Look look = seen.situation().ahead().flatMap(MachineRehearsal::stop).map(one -> seen.ahead().get(one.pod())).orElseThrow();
        try {
            runner.run(step, look.maintenance(), Reported.request(look.maintenance(), now), look.observation(), now);
        } catch (ServerException e) {
            throw new IllegalStateException("counting is a worker's, and asks no server here: " + step, e);
        }
        counted.merge(resource.getMetadata().getUid(), Set.of(Intent.pod(look.maintenance())),
                (before, pod) -> Stream.concat(before.stream(), pod.stream()).collect(Collectors.toUnmodifiableSet()));
    }

    /** Pods for which these have had something counted, and that may have no NodeMaintenance of their own yet. */
    Stream<String> countedFor(List<NodeMaintenance> some) {
        return some.stream().flatMap(m -> counted.getOrDefault(m.getMetadata().getUid(), Set.of()).stream());
    }

    /** The resource is no more. */
    void forget(String uid) {
        counted.remove(uid);
        phases.forget(uid);
    }
}
