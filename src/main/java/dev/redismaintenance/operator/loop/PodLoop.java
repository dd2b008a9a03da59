package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.idle.ReadyMonitor;
import dev.redismaintenance.operator.memory.PhaseTracker.Failure;
import dev.redismaintenance.operator.memory.PhaseTracker.Phase;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles the maintenance of one pod, in the order that {@link MaintenanceLoop} describes. */
record PodLoop(
        Kubernetes kubernetes,
        Observer observer,
        StepRunner runner,
        StaleClientFinder staleClients,
        SubscriberCloser subscribers,
        LeaseGuard leases,
        LoopListener listener,
        Pace pace,
        OperatorSettings settings) {
    private static final Logger LOG = LoggerFactory.getLogger(PodLoop.class);
    /** The reasons of {@code Ready} while a failover may have been requested. */
    private static final Set<String> FAILING_OVER =
            Set.of(Reason.HandingOver.name(), Reason.RestoringShards.name(), Reason.WaitingForHandover.name());

    ReconcileResult reconcile(Reconciliation r) throws KubernetesException {
        r.memory().pods().add(r.resource().getSpec().getPodName());
        Optional<Trouble> unsupported = Supported.option(r.resource(), settings.overrideGates());
        if (unsupported.isPresent()) {
            return carryOut(r, PodPlan.refused(unsupported.get()));
        }
        try {
            r.lease().renew();
            Observation seen = observer.look(r.resource(), r.all(), !Reported.settled(r.resource()), r.now());
            Situation situation = withMemory(r, seen);
            PodDecider decider =
                    new PodDecider(r.resource(), seen, situation, managingOperator(r, situation), settings, r.now());
            PodPlan plan = new PodPlan(Optional.of(seen), situation, decider.decide());
            return carryOut(r, new WriteCheck(kubernetes).ofPod(r, staleClients.check(r, plan)));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return carryOut(r, PodPlan.refused(ErrorReporter.forbidden(e)));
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
                        failovers.elections(),
                        r.memory().fullCopies().repeated(s.view()),
                        r.memory().keyCounts().lost(s.view(), s.begun())));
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

    private ReconcileResult carryOut(Reconciliation r, PodPlan decided) throws KubernetesException {
        if (decided.details().stopMove()) {
            r.namespace().workers().stop(r.resource().getSpec().getPodName());
        }
        LeaseGuard.Admission admission = leases.admit(r, decided.decision());
        if (admission.deferred().isPresent()) {
            return admission.deferred().get();
        }
        PodReporter reporter = new PodReporter(kubernetes, listener, pace);
        PodPlan plan = decided.with(admission.decision());
        if (plan.seen().isPresent()) {
            subscribers.update(r, plan.seen().get(), plan.situation(), plan.decision());
        }
        Phase phase = plan.track(r.memory().phases(), r.now());
        if (reporter.viewsSettle(r, plan, phase)) {
            return ReconcileResult.after(pace.waiting());
        }
        if (plan.decision().reason() == Reason.CountingSlots && Reported.restsOnCount(r.resource())) {
            // a periodic recount leaves the status as it is
            return plan.decision() instanceof Decision.Act ? act(r, plan, phase) : later(r, plan, phase);
        }
        PodReporter.Report report = reporter.prepare(r, plan, phase);
        Decision decision = report.plan().decision();
        Optional<ReconcileResult> deferred =
                report.changed() && !decision.changes() ? leases.deferReport(r) : Optional.empty();
        if (deferred.isPresent()) {
            return deferred.get();
        }
        // the status names a step before it runs, because the next process learns of a requested failover only from it
        boolean written = reporter.publish(r, report);
        return decision instanceof Decision.Act ? act(r, plan, phase) : rest(r, report, written);
    }

    private ReconcileResult later(Reconciliation r, PodPlan plan, Phase phase) {
        return ReconcileResult.after(
                plan.atMost(pace.next(plan.decision(), phase.waited(r.now()), plan.working()), r.now()));
    }

    /** Gives the Lease up if nothing is under way, and the resource if the maintenance has ended. */
    private ReconcileResult rest(Reconciliation r, PodReporter.Report report, boolean written)
            throws KubernetesException {
        PodPlan plan = report.plan();
        Decision decision = plan.decision();
        boolean waits = decision instanceof Decision.Wait;
        if (!plan.working() && (!waits || StallDetector.standsStill(r, report.phase(), pace))) {
            r.lease().leave(r.name());
        }
        boolean released = decision instanceof Decision.Done && !Intent.wants(r.resource());
        String namespace = r.namespace().name();
        if (released
                && written
                && Outcomes.differ(r.resource(), report.status())
                && !Outcomes.noted(r.resource(), report.status(), kubernetes.maintenances(namespace))) {
            return ReconcileResult.after(pace.waiting());
        }
        if (!report.changed() && !waits) {
            r.memory().idle().rest(r.resource());
        }
        if (released) {
            return release(r, plan, report.status());
        }
        return plan.seen()
                .filter(seen -> decision.reason() == Reason.InMaintenance)
                .flatMap(seen ->
                        ReadyMonitor.monitorPod(r.memory().idle(), r.reading(), seen, plan.clientCheck(), r.now()))
                .map(ReconcileResult::after)
                .orElseGet(() -> later(r, plan, report.phase()));
    }

    /** Takes the step. The next observation shows whether it worked; an error stays in the status until the decision changes. */
    private ReconcileResult act(Reconciliation r, PodPlan plan, Phase phase) throws KubernetesException {
        Decision.Act act = (Decision.Act) plan.decision();
        if (act.changes() && !r.lease().holdsFor(r.name())) {
            // writing the status took so long that another process may have the Lease
            return ReconcileResult.after(pace.waiting());
        }
        r.memory().forcedOpening().progress(act.step(), r.now());
        r.memory().reverted().expect(act.step());
        LOG.info("{}: {} ({})", act.reason(), act.message(), act.step());
        Observation seen = plan.seen().orElseThrow();
        Failure failure;
        try {
            runner.run(act.step(), r.resource(), seen.request(r.resource(), r.now()), seen, r.now());
            return ReconcileResult.after(pace.afterStep());
        } catch (ServerException e) {
            failure = new Failure(e.getMessage(), Optional.empty());
        } catch (KubernetesException e) {
            e.unlessForbidden();
            failure = new Failure(
                    e.getMessage(), Optional.of(ErrorReporter.forbidden(e).reason()));
        }
        LOG.warn("{} did not succeed: {}", act.step(), failure.message());
        r.memory().phases().failed(failure);
        Decision wait = new Decision.Wait(act.reason(), act.message(), act.gates());
        return ReconcileResult.after(pace.next(wait, phase.waited(r.now()), false));
    }

    private ReconcileResult release(Reconciliation r, PodPlan plan, NodeMaintenanceStatus status) {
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
