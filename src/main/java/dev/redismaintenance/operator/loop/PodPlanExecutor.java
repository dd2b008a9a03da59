package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.ReadyConditionMonitor;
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
record PodPlanExecutor(
        Kubernetes kubernetes,
        StepRunner runner,
        StaleClientFinder staleClients,
        ShardSubscriberDisconnector subscribers,
        LeaseGuard leases,
        ReadyConditionMonitor monitor,
        ReconciliationListener listener,
        Pace pace) {

    /**
     * Sets the {@code drainable} label as soon as the pod may stop, so that a drain need not wait for the status, which
     * {@link #carryOut} writes later. It first looks for clients that still send commands to the pod.
     */
    PodPlan labelEarly(MaintenanceInPass r, PodPlan plan) throws KubernetesException {
        PodPlan checked = plan.deferred() ? plan : staleClients.check(r, plan);
        if (!checked.grants() || checked.decision().reason() != Reason.InMaintenance) {
            return checked;
        }
        try {
            new DrainableLabeler(kubernetes).grant(r, checked);
            return checked.granted();
        } catch (KubernetesException e) {
            // Ignore a forbidden write here. carryOut tries the same write later in this pass, and reports the refusal.
            e.unlessForbidden();
            return checked;
        }
    }

    ReconcileResult carryOut(MaintenanceInPass r, PodPlan plan, PodEvictor evictor) throws KubernetesException {
        r.memory().deferrals().updateAndGet(count -> plan.deferred() ? count + 1 : 0);
        try {
            if (plan.deferred()) {
                return defer(r, plan);
            }
            return EvictionPlanner.stepOf(plan.decision()).isPresent()
                    ? evict(r, plan, evictor)
                    : labelReportAndAct(r, new ApiWritePreflight(kubernetes).ofPod(r, plan));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return labelReportAndAct(r, PodPlan.refused(ErrorReporter.forbidden(e)));
        }
    }

    /**
     * Sets or removes the {@code drainable} label of a pod that has no NodeMaintenance of its own. Such a pod has no
     * status to write, and takes no step.
     *
     * @param r the reconciliation of the maintenance of the pod's worker
     */
    PodPlan label(MaintenanceInPass r, PodPlan plan) throws KubernetesException {
        DrainableLabeler labeler = new DrainableLabeler(kubernetes);
        labeler.withdrawUnlessGranted(r, plan);
        labeler.grant(r, plan);
        return plan;
    }

    /**
     * Releases the pod, and then evicts it. The release comes first, because the webhook also holds the evictions that
     * the operator sends.
     */
    private ReconcileResult evict(MaintenanceInPass r, PodPlan plan, PodEvictor evictor) throws KubernetesException {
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

    /** Leaves the plan to the next pass. A release that is no longer safe is still withdrawn in this pass. */
    private ReconcileResult defer(MaintenanceInPass r, PodPlan plan) throws KubernetesException {
        if (r.request().releases() && plan.decision() instanceof Decision.Act act) {
            labelReportAndAct(r, plan.with(new Decision.Wait(act.reason(), act.message(), act.gates())));
        } else {
            new DrainableLabeler(kubernetes).withdrawUnlessGranted(r, plan);
        }
        return ReconcileResult.after(pace.afterStep());
    }

    ReconcileResult labelReportAndAct(MaintenanceInPass r, PodPlan decided) throws KubernetesException {
        DrainableLabeler labeler = new DrainableLabeler(kubernetes);
        if (decided.seen().isPresent()) {
            labeler.withdrawUnlessGranted(r, decided);
        } else {
            labeler.withdrawUnobserved(r);
        }
        return reportAndAct(r, decided);
    }

    private ReconcileResult reportAndAct(MaintenanceInPass r, PodPlan decided) throws KubernetesException {
        if (decided.details().stopMove()) {
            r.namespace().workers().stop(r.request().pod());
        }
        LeaseGuard.Admission admission = leases.admit(r, decided.decision());
        if (admission.deferred().isPresent()) {
            return admission.deferred().get();
        }
        PodStatusReporter reporter = new PodStatusReporter(kubernetes, listener, pace);
        PodPlan plan = decided.with(admission.decision());
        if (plan.seen().isPresent()) {
            subscribers.update(r, plan.seen().get(), plan.situation(), plan.decision());
            new ServerRunIdRecorder(kubernetes).update(r, plan.situation(), plan.decision());
        }
        Phase phase = plan.track(r.memory().phases(), r.now());
        if (reporter.viewsSettle(r, plan, phase)) {
            return ReconcileResult.after(pace.waiting());
        }
        if (plan.decision().reason() == Reason.CountingSlots && r.request().restsOnCount()) {
            // The operator counts the data in the slots again from time to time. Leave the status unchanged meanwhile,
            // so that it keeps showing what the last count has found.
            return plan.decision() instanceof Decision.Act ? act(r, plan, phase) : later(r, plan, phase);
        }
        PodStatusReporter.Report report = reporter.prepare(r, plan, phase);
        Decision decision = report.plan().decision();
        Optional<ReconcileResult> deferred = report.changed() && !decision.changes()
                ? leases.deferReport(r, report.skipped() && report.progress().isEmpty())
                : Optional.empty();
        if (deferred.isPresent()) {
            return deferred.get();
        }
        // Store the progress before the step. If this process is killed, the next process learns only from the stored
        // progress that a failover was requested.
        boolean written = reporter.publish(r, report);
        if (decision instanceof Decision.Act && kubernetes.hasLaterGeneration(r.resource())) {
            // Skip the step, because someone has changed the spec since this pass read it. The API server's answer to
            // the status write shows the new generation even if the watch lags.
            return ReconcileResult.after(pace.afterStep());
        }
        listener.decided(r.resource(), decision);
        if (decision instanceof Decision.Act) {
            return act(r, plan, phase);
        }
        ReconcileResult result = rest(r, report, written);
        // Run the next pass at once, because other maintenances of the cluster may have waited for this progress.
        if (report.progress().isPresent() && !plan.situation().peers().isEmpty()) {
            return new ReconcileResult(pace.afterStep(), result.released());
        }
        return report.skipped() ? result.within(pace.settled()) : result;
    }

    private ReconcileResult later(MaintenanceInPass r, PodPlan plan, Phase phase) {
        return ReconcileResult.after(
                plan.atMost(pace.next(plan.decision(), phase.waited(r.now()), plan.working()), r.now()));
    }

    /**
     * Handles a maintenance that has nothing to do right now. If no work is under way, it stops claiming the Lease that
     * locks the namespace for this operator pod. If the maintenance has ended, it lets the finalizer be removed.
     */
    private ReconcileResult rest(MaintenanceInPass r, PodStatusReporter.Report report, boolean written)
            throws KubernetesException {
        PodPlan plan = report.plan();
        Decision decision = plan.decision();
        boolean underWay = decision instanceof Decision.Wait
                || (report.skipped() && r.request().wants())
                || (decision.reason() == Reason.InMaintenance && isBeingReplaced(plan.situation()));
        if (!plan.working() && (!underWay || StallDetector.standsStill(r, report.phase(), pace))) {
            r.lease().leave(r.name());
        }
        if (decision instanceof Decision.Done && !r.request().wants()) {
            boolean unnoted = written
                    && Outcomes.differ(r.resource(), report.status())
                    && !Outcomes.noted(
                            r.resource(), kubernetes.maintenances(r.namespace().name()));
            return unnoted ? ReconcileResult.after(pace.waiting()) : finishEnded(r, plan);
        }
        Duration usual = pace.next(decision, report.phase().waited(r.now()), plan.working());
        Optional<ReadyConditionMonitor.Scope> scope = plan.seen()
                .filter(seen -> decision.reason() == Reason.InMaintenance)
                .map(ReadyConditionMonitor.Scope::ofPod);
        Duration delay = scope.flatMap(monitored -> monitor.rest(r.namespace().name(), monitored))
                .orElse(usual);
        return new ReconcileResult(plan.atMost(delay, r.now()), false, scope);
    }

    /**
     * Returns whether a drain or an update is replacing the pod right now. Such a pod changes several times within
     * seconds. This operator pod keeps the namespace locked meanwhile, so that a second operator pod does not also
     * query the Redis servers after each change.
     */
    private static boolean isBeingReplaced(Situation s) {
        return s.automatic().isPresent()
                && s.pod()
                        .filter(pod -> pod.ready() && pod.leave().request().isEmpty())
                        .isEmpty();
    }

    /** Takes the step. The next observation shows whether it worked; an error stays in the status until the decision changes. */
    private ReconcileResult act(MaintenanceInPass r, PodPlan plan, Phase phase) throws KubernetesException {
        Decision.Act act = (Decision.Act) plan.decision();
        if (act.changes() && !r.lease().holdsFor(r.name())) {
            // Skip the step. Writing the status took so long that this operator pod's lock on the namespace may have
            // expired, and another operator pod may be acting now.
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

    private ReconcileResult finishEnded(MaintenanceInPass r, PodPlan plan) {
        r.memory().resetDeadlines();
        listener.gone(r.namespace().name(), r.name());
        if (plan.decision().reason() != Reason.HeldByOthers) {
            r.namespace().workers().forget(r.request().pod());
        }
        // With skipShardsRestore, a maintenance can end while the operator's readiness gate still keeps the pod
        // unready. Keep checking such a pod, so that the status shows when the gate opens.
        boolean outOfService = plan.situation()
                .pod()
                .filter(pod -> pod.inService().declared() && pod.inService() != InServiceGate.IN_SERVICE)
                .isPresent();
        return new ReconcileResult(
                outOfService ? pace.refused() : pace.next(plan.decision(), Duration.ZERO, false), true);
    }
}
