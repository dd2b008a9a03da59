package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.ReadyMonitor;
import dev.redismaintenance.operator.memory.PhaseTracker.Failure;
import dev.redismaintenance.operator.memory.PhaseTracker.Phase;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.machine.EvictionPlanner;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.util.Optional;

/** Carries out the plan for one pod, as the last part of a {@link ClusterPass}. */
record PodLoop(
        Kubernetes kubernetes,
        StepRunner runner,
        StaleClientFinder staleClients,
        SubscriberCloser subscribers,
        LeaseGuard leases,
        ReadyMonitor monitor,
        LoopListener listener,
        Pace pace) {

    /** Looks for stale clients, and releases the pod if that is all that is left to do. {@link #carryOut} reports it later. */
    PodPlan labelEarly(Reconciliation r, PodPlan plan) throws KubernetesException {
        PodPlan checked = plan.deferred() ? plan : staleClients.check(r, plan);
        if (!checked.grants() || checked.decision().reason() != Reason.InMaintenance) {
            return checked;
        }
        try {
            new DrainableLabeler(kubernetes).grant(r, checked);
            return checked.granted();
        } catch (KubernetesException e) {
            // the next attempt of this pass meets the same refusal, and reports it
            e.unlessForbidden();
            return checked;
        }
    }

    ReconcileResult carryOut(Reconciliation r, PodPlan plan, PodEvictor evictor) throws KubernetesException {
        r.memory().deferrals().updateAndGet(count -> plan.deferred() ? count + 1 : 0);
        try {
            if (plan.deferred()) {
                return defer(r, plan);
            }
            return EvictionPlanner.stepOf(plan.decision()).isPresent()
                    ? evict(r, plan, evictor)
                    : labelReportAndAct(r, new WriteCheck(kubernetes).ofPod(r, plan));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return labelReportAndAct(r, PodPlan.refused(ErrorReporter.forbidden(e)));
        }
    }

    /**
     * A pod without a NodeMaintenance has no status, and takes no step.
     *
     * @param r that of the pod's worker
     */
    PodPlan label(Reconciliation r, PodPlan plan) throws KubernetesException {
        DrainableLabeler labeler = new DrainableLabeler(kubernetes);
        labeler.withdrawUnlessGranted(r, plan);
        labeler.grant(r, plan);
        return plan;
    }

    /** The webhook holds the operator's own eviction too, so the label comes first. */
    private ReconcileResult evict(Reconciliation r, PodPlan plan, PodEvictor evictor) throws KubernetesException {
        LeaseGuard.Admission admission = leases.admit(r, plan.decision());
        if (admission.deferred().isPresent() || kubernetes.hasLaterGeneration(r.resource())) {
            return admission.deferred().orElse(ReconcileResult.after(pace.afterStep()));
        }
        Optional<Decision> instead = Optional.of(admission.decision());
        if (admission.decision() instanceof Decision.Act act) {
            new DrainableLabeler(kubernetes).grant(r, plan);
            instead = evictor.evict(r, plan.wish().orElseThrow(), act);
        }
        return instead.isPresent()
                ? reportAndAct(r, plan.with(instead.get()))
                : ReconcileResult.after(pace.afterStep());
    }

    /** A release that has ended is withdrawn all the same. */
    private ReconcileResult defer(Reconciliation r, PodPlan plan) throws KubernetesException {
        if (r.request().releases() && plan.decision() instanceof Decision.Act act) {
            labelReportAndAct(r, plan.with(new Decision.Wait(act.reason(), act.message(), act.gates())));
        } else {
            new DrainableLabeler(kubernetes).withdrawUnlessGranted(r, plan);
        }
        return ReconcileResult.after(pace.afterStep());
    }

    ReconcileResult labelReportAndAct(Reconciliation r, PodPlan decided) throws KubernetesException {
        DrainableLabeler labeler = new DrainableLabeler(kubernetes);
        if (decided.seen().isPresent()) {
            labeler.withdrawUnlessGranted(r, decided);
        } else {
            labeler.withdrawUnobserved(r);
        }
        return reportAndAct(r, decided);
    }

    private ReconcileResult reportAndAct(Reconciliation r, PodPlan decided) throws KubernetesException {
        if (decided.details().stopMove()) {
            r.namespace().workers().stop(r.request().pod());
        }
        LeaseGuard.Admission admission = leases.admit(r, decided.decision());
        if (admission.deferred().isPresent()) {
            return admission.deferred().get();
        }
        PodReporter reporter = new PodReporter(kubernetes, listener, pace);
        PodPlan plan = decided.with(admission.decision());
        if (plan.seen().isPresent()) {
            subscribers.update(r, plan.seen().get(), plan.situation(), plan.decision());
            new RunRecorder(kubernetes).update(r, plan.situation(), plan.decision());
        }
        Phase phase = plan.track(r.memory().phases(), r.now());
        if (reporter.viewsSettle(r, plan, phase)) {
            return ReconcileResult.after(pace.waiting());
        }
        if (plan.decision().reason() == Reason.CountingSlots && r.request().restsOnCount()) {
            // a periodic recount leaves the status as it is
            return plan.decision() instanceof Decision.Act ? act(r, plan, phase) : later(r, plan, phase);
        }
        PodReporter.Report report = reporter.prepare(r, plan, phase);
        Decision decision = report.plan().decision();
        Optional<ReconcileResult> deferred = report.changed() && !decision.changes()
                ? leases.deferReport(r, report.skipped() && report.progress().isEmpty())
                : Optional.empty();
        if (deferred.isPresent()) {
            return deferred.get();
        }
        // the progress is stored before the step, because the next process learns of a requested failover only from it
        boolean written = reporter.publish(r, report);
        if (decision instanceof Decision.Act && kubernetes.hasLaterGeneration(r.resource())) {
            // the request has changed since the pass read it; the answer to a status write shows that even if the watch
            // lags
            return ReconcileResult.after(pace.afterStep());
        }
        listener.decided(r.resource(), decision);
        if (decision instanceof Decision.Act) {
            return act(r, plan, phase);
        }
        ReconcileResult result = rest(r, report, written);
        // other maintenances may have waited for this one to get so far
        if (report.progress().isPresent() && !plan.situation().peers().isEmpty()) {
            return new ReconcileResult(pace.afterStep(), result.released());
        }
        return report.skipped() ? result.within(pace.settled()) : result;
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
        boolean underWay = decision instanceof Decision.Wait
                || (report.skipped() && r.request().wants())
                || (decision.reason() == Reason.InMaintenance && isLeaving(plan.situation()));
        if (!plan.working() && (!underWay || StallDetector.standsStill(r, report.phase(), pace))) {
            r.lease().leave(r.name());
        }
        if (decision instanceof Decision.Done && !r.request().wants()) {
            boolean unnoted = written
                    && Outcomes.differ(r.resource(), report.status())
                    && !Outcomes.noted(
                            r.resource(), kubernetes.maintenances(r.namespace().name()));
            return unnoted ? ReconcileResult.after(pace.waiting()) : release(r, plan);
        }
        Duration usual = pace.next(decision, report.phase().waited(r.now()), plan.working());
        Optional<ReadyMonitor.Scope> scope = plan.seen()
                .filter(seen -> decision.reason() == Reason.InMaintenance)
                .map(ReadyMonitor.Scope::ofPod);
        Duration delay = scope.flatMap(monitored -> monitor.rest(r.namespace().name(), monitored))
                .orElse(usual);
        return new ReconcileResult(plan.atMost(delay, r.now()), false, scope);
    }

    /** A drained pod changes several times within seconds. The Lease keeps the other operator process from observing each change too. */
    private static boolean isLeaving(Situation s) {
        return s.automatic().isPresent()
                && s.pod()
                        .filter(pod -> pod.ready() && pod.leave().request().isEmpty())
                        .isEmpty();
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
        r.memory().log().step(act);
        Observation seen = plan.seen().orElseThrow();
        Failure failure;
        try {
            runner.run(act.step(), seen, r.now());
            return ReconcileResult.after(pace.afterStep());
        } catch (ServerException e) {
            failure = new Failure(e.getMessage(), Optional.empty());
        } catch (KubernetesException e) {
            e.unlessForbidden();
            failure = new Failure(
                    e.getMessage(), Optional.of(ErrorReporter.forbidden(e).reason()));
        }
        r.memory().log().failure(act, failure.message());
        r.memory().phases().failed(failure);
        Decision wait = new Decision.Wait(act.reason(), act.message(), act.gates());
        return ReconcileResult.after(pace.next(wait, phase.waited(r.now()), false));
    }

    private ReconcileResult release(Reconciliation r, PodPlan plan) {
        r.memory().resetDeadlines();
        listener.gone(r.namespace().name(), r.name());
        if (plan.decision().reason() != Reason.HeldByOthers) {
            r.namespace().workers().forget(r.request().pod());
        }
        // an end without restoration does not wait for the pod's readiness gate, but the status has to follow it
        boolean outOfService = plan.situation()
                .pod()
                .filter(pod -> pod.inService().declared() && pod.inService() != InServiceGate.IN_SERVICE)
                .isPresent();
        return new ReconcileResult(
                outOfService ? pace.refused() : pace.next(plan.decision(), Duration.ZERO, false), true);
    }
}
