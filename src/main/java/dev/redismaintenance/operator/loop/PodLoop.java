package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.idle.ReadyMonitor;
import dev.redismaintenance.operator.memory.PhaseTracker.Failure;
import dev.redismaintenance.operator.memory.PhaseTracker.Phase;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.operator.report.StatusReport;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles the maintenance of one pod, in the order that {@link MaintenanceLoop} describes. */
record PodLoop(
        Kubernetes kubernetes,
        Observer observer,
        StepRunner runner,
        LeaseGuard leases,
        LoopListener listener,
        Pace pace,
        OperatorSettings settings) {
    private static final Logger LOG = LoggerFactory.getLogger(PodLoop.class);
    /** The reasons of {@code Ready} while a failover may have been requested. */
    private static final Set<String> FAILING_OVER =
            Set.of(Reason.HandingOver.name(), Reason.RestoringShards.name(), Reason.WaitingForHandover.name());

    /** @param seen empty if nothing could be observed */
    private record Plan(Optional<Observation> seen, Situation situation, PodDecision details) {
        static Plan refused(Trouble trouble) {
            return new Plan(Optional.empty(), Situation.NOTHING_SEEN, PodDecision.of(trouble.refusal()));
        }

        Plan with(Decision other) {
            return new Plan(seen, situation, details.with(other));
        }

        Decision decision() {
            return details.decision();
        }

        /** Returns whether slots are being counted or moved, which takes as long as there is data. */
        boolean working() {
            return situation.slots().working().isPresent();
        }
    }

    /** @param written the API server has this status */
    private record Report(NodeMaintenanceStatus status, boolean changed, boolean written) {}

    ReconcileResult reconcile(Reconciliation r) throws KubernetesException {
        r.memory().pods().add(r.resource().getSpec().getPodName());
        Optional<Trouble> unsupported = Supported.option(r.resource(), settings.overrideGates());
        if (unsupported.isPresent()) {
            return carryOut(r, Plan.refused(unsupported.get()));
        }
        try {
            r.lease().renew();
            Observation seen = observer.look(r.resource(), r.all(), !Reported.settled(r.resource()), r.now());
            Situation situation = withMemory(r, seen);
            PodDecider decider =
                    new PodDecider(r.resource(), seen, situation, managingOperator(r, situation), settings, r.now());
            return carryOut(r, new Plan(Optional.of(seen), situation, decider.decide()));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return carryOut(r, Plan.refused(ErrorReporter.forbidden(e)));
        }
    }

    /** Updates the memory from an observation, and returns the situation with the remembered facts. */
    private Situation withMemory(Reconciliation r, Observation seen) {
        NodeMaintenance resource = r.resource();
        Situation s = seen.situation();
        PendingFailovers failovers = r.namespace().failovers();
        boolean announced = ConditionList.find(resource, ConditionType.Ready)
                .filter(c -> FAILING_OVER.contains(c.getReason()))
                .isPresent();
        if (announced && r.memory().phases().isNew() && !Intent.dryRun(resource)) {
            boolean wasLeaving =
                    ConditionList.find(resource, ConditionType.Restored).isPresent();
            s.node().ifPresent(node -> failovers.inherit(r.name(), node, wasLeaving, r.now()));
        }
        failovers.observe(s.view(), r.now());
        return s.with(r.namespace().crashedServers().markedIn(s.view(), seen.endpoints(), r.now()))
                .with(new Remembered(
                        r.memory().reverted().observe(resource, s, r.now()),
                        r.memory().forcedOpening().outOfPatience(resource, s, pace.waitsTooLong(), r.now()),
                        failovers.pending(),
                        failovers.elections()));
    }

    /** Looks the pod's operator up only if a refusal will name it. */
    private Optional<ManagingOperator> managingOperator(Reconciliation r, Situation situation) {
        Remembered.Reverted reverted = situation.remembered().reverted();
        String pod = r.resource().getSpec().getPodName();
        try {
            return reverted.slots() || reverted.label()
                    ? kubernetes.keeper(r.namespace().name(), pod)
                    : Optional.empty();
        } catch (KubernetesException e) {
            LOG.debug("the operator that manages pod {} is not known: {}", pod, e.getMessage());
            return Optional.empty();
        }
    }

    private ReconcileResult carryOut(Reconciliation r, Plan decided) throws KubernetesException {
        if (decided.details().stopMove()) {
            r.namespace().workers().stop(r.resource().getSpec().getPodName());
        }
        LeaseGuard.Admission admission = leases.admit(r, decided.decision());
        if (admission.deferred().isPresent()) {
            return admission.deferred().get();
        }
        Plan plan = decided.with(admission.decision());
        Phase phase = phase(r, plan);
        if (viewsSettle(r, plan, phase)) {
            return ReconcileResult.after(pace.waiting());
        }
        if (plan.decision().reason() == Reason.CountingSlots && Reported.restsOnCount(r.resource())) {
            // a periodic recount leaves the status as it is
            return plan.decision() instanceof Decision.Act
                    ? act(r, plan, phase)
                    : ReconcileResult.after(delay(r, plan, phase));
        }
        boolean stalled = isStalled(r, plan, phase);
        Optional<Plan> givenUp = GiveUpPolicy.instead(
                        r.resource(), phase.told(plan.decision()), stalled, begun(r, plan))
                .map(plan::with);
        return givenUp.isPresent()
                ? report(r, givenUp.get(), phase(r, givenUp.get()), false)
                : report(r, plan, phase, stalled);
    }

    private static Phase phase(Reconciliation r, Plan plan) {
        return r.memory()
                .phases()
                .at(plan.decision(), plan.seen().map(Observation::copies).orElse(Copies.NONE), r.now());
    }

    private Duration delay(Reconciliation r, Plan plan, Phase phase) {
        return pace.next(plan.decision(), phase.waited(r.now()), plan.working());
    }

    /** Returns whether {@code Ready} may stay while gossip spreads. It may not if the machine could hold a needed copy by now. */
    private boolean viewsSettle(Reconciliation r, Plan plan, Phase phase) {
        if (!Reported.settled(r.resource()) || plan.decision().reason() != Reason.WaitingForViews) {
            return false;
        }
        Situation s = plan.situation();
        List<Member> owners = s.recorded()
                .map(Recorded::placement)
                .map(p -> s.view().ownersOf(p.shardSlots(p.node())))
                .orElse(List.of());
        boolean ownsSlots = s.target()
                .filter(m -> m.voter()
                        || m.report()
                                .filter(own -> !own.own().slots().isEmpty())
                                .isPresent())
                .isPresent();
        return phase.waited(r.now()).compareTo(pace.gossip()) < 0
                && !ownsSlots
                && !owners.isEmpty()
                && owners.stream().allMatch(Member::reachable);
    }

    private boolean isStalled(Reconciliation r, Plan plan, Phase phase) {
        boolean waits = plan.decision() instanceof Decision.Wait
                && !plan.working()
                && !StallDetector.waitsForMaintenanceOnly(plan.decision(), plan.situation());
        return (waits || phase.failure().isPresent()) && StallDetector.isStalled(r, phase, pace);
    }

    private boolean begun(Reconciliation r, Plan plan) throws KubernetesException {
        if (plan.seen().isPresent() || !r.resource().getSpec().isGiveUpWhenRefused()) {
            return plan.situation().begun();
        }
        try {
            return StoredChanges.exist(kubernetes, r.resource());
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return false;
        }
    }

    /** Writes the status. It names a step before the step runs, because the next process learns of a requested failover only from it. */
    private ReconcileResult report(Reconciliation r, Plan plan, Phase phase, boolean stalled)
            throws KubernetesException {
        NodeMaintenance resource = r.resource();
        Decision decision = plan.decision();
        NodeMaintenanceStatus status = StatusReport.of(
                resource,
                plan.situation(),
                plan.details().with(phase.told(decision)),
                plan.seen().flatMap(Observation::wanted),
                stalled,
                pace.overdue(),
                TimeText.of(r.now()));
        boolean changed = !status.equals(resource.getStatus());
        Optional<ReconcileResult> deferred = changed && !decision.changes() ? leases.deferReport(r) : Optional.empty();
        if (deferred.isPresent()) {
            return deferred.get();
        }
        DrainableLabeler.update(kubernetes, r, plan.situation(), decision);
        boolean written =
                new StatusWriter(kubernetes).write(resource, status, r.memory().errors());
        listener.seen(resource, status);
        listener.decided(resource, decision);
        MoveEvents.publish(kubernetes, r);
        return decision instanceof Decision.Act
                ? act(r, plan, phase)
                : rest(r, plan, phase, new Report(status, changed, written));
    }

    /** Gives the Lease up if nothing is under way, and the resource if the maintenance has ended. */
    private ReconcileResult rest(Reconciliation r, Plan plan, Phase phase, Report report) throws KubernetesException {
        Decision decision = plan.decision();
        boolean waits = decision instanceof Decision.Wait;
        if (!plan.working() && (!waits || StallDetector.standsStill(r, phase, pace))) {
            r.lease().leave(r.name());
        }
        boolean released = decision instanceof Decision.Done && !Intent.wants(r.resource());
        if (released
                && report.written()
                && Outcomes.differ(r.resource(), report.status())
                && !Outcomes.noted(
                        r.resource(),
                        report.status(),
                        kubernetes.maintenances(r.namespace().name()))) {
            return ReconcileResult.after(pace.waiting());
        }
        if (!report.changed() && !waits) {
            r.memory().idle().rest(r.resource());
        }
        if (released) {
            return release(r, plan, report.status());
        }
        Optional<Duration> monitored = plan.seen()
                .filter(seen -> decision.reason() == Reason.InMaintenance)
                .flatMap(seen -> ReadyMonitor.monitorPod(r.memory().idle(), r.reading(), seen, r.now()));
        return ReconcileResult.after(monitored.orElseGet(() -> delay(r, plan, phase)));
    }

    /** Takes the step. The next observation shows whether it worked; an error stays in the status until the decision changes. */
    private ReconcileResult act(Reconciliation r, Plan plan, Phase phase) throws KubernetesException {
        Decision.Act act = (Decision.Act) plan.decision();
        if (act.changes() && !r.lease().holds()) {
            // writing the status took so long that another process may have the Lease
            return ReconcileResult.after(pace.waiting());
        }
        r.memory().forcedOpening().progress(act.step(), r.now());
        LOG.info("{}: {} ({})", act.reason(), act.message(), act.step());
        Observation seen = plan.seen().orElseThrow();
        Failure failure;
        try {
            runner.run(act.step(), r.resource(), seen.request(r.resource(), r.now()), seen, r.now());
            return ReconcileResult.after(pace.afterStep());
        } catch (ServerException e) {
            failure = new Failure(e.getMessage(), Optional.empty());
        } catch (KubernetesException e) {
            if (!e.invalid()) {
                e.unlessForbidden();
            }
            failure = new Failure(
                    e.getMessage(),
                    e.forbidden() ? Optional.of(ErrorReporter.forbidden(e).reason()) : Optional.empty());
        }
        LOG.warn("{} did not succeed: {}", act.step(), failure.message());
        r.memory().phases().failed(failure);
        Decision wait = new Decision.Wait(act.reason(), act.message(), act.gates());
        return ReconcileResult.after(pace.next(wait, phase.waited(r.now()), false));
    }

    private ReconcileResult release(Reconciliation r, Plan plan, NodeMaintenanceStatus status) {
        r.memory().resetDeadlines();
        listener.gone(r.namespace().name(), r.name());
        if (plan.decision().reason() != Reason.HeldByOthers) {
            r.namespace().workers().forget(r.resource().getSpec().getPodName());
        }
        // an end without restoration does not wait for the pod's readiness gate, but the status has to follow it
        boolean outOfService = ConditionList.find(status.getConditions(), ConditionType.EndpointsRebound)
                .filter(c -> c.getStatus() == ConditionStatus.False)
                .isPresent();
        return new ReconcileResult(
                outOfService ? pace.refused() : pace.next(plan.decision(), Duration.ZERO, false), true);
    }
}
