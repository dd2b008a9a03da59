package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.ReadyMonitor;
import dev.redismaintenance.operator.memory.PhaseTracker.Failure;
import dev.redismaintenance.operator.memory.PhaseTracker.Phase;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Reconciles the maintenance of one pod, in the order that {@link MaintenanceLoop} describes. */
record PodLoop(
        Kubernetes kubernetes,
        PodPlanner planner,
        StepRunner runner,
        StaleClientFinder staleClients,
        SubscriberCloser subscribers,
        LeaseGuard leases,
        Wakeups wakeups,
        LoopListener listener,
        Pace pace,
        OperatorSettings settings) {

    /** Other maintenances do not wait for one that waits for these reasons. */
    private static final Set<Reason> MAKES_WAY = Set.of(Reason.WaitingForRelease, Reason.WaitingForUpdate);

    ReconcileResult reconcile(Reconciliation r) throws KubernetesException {
        r.memory().pods().add(r.resource().getSpec().getPodName());
        Optional<Trouble> unsupported = Supported.option(r.resource(), settings.overrideGates());
        if (unsupported.isPresent()) {
            return carryOut(r, PodPlan.refused(unsupported.get()));
        }
        try {
            r.lease().renew();
            Optional<PodPlan> plan = planner.plan(r);
            return plan.isEmpty()
                    ? ReconcileResult.after(pace.afterStep())
                    : carryOut(r, new WriteCheck(kubernetes).ofPod(r, staleClients.check(r, plan.get())));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return carryOut(r, PodPlan.refused(ErrorReporter.forbidden(e)));
        }
    }

    private ReconcileResult carryOut(Reconciliation r, PodPlan decided) throws KubernetesException {
        DrainableLabeler labeler = new DrainableLabeler(kubernetes);
        if (decided.seen().isPresent()) {
            labeler.withdrawUnlessGranted(r, decided.situation(), decided.decision());
        } else {
            labeler.withdrawUnobserved(r);
        }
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
                && !Outcomes.noted(r.resource(), kubernetes.maintenances(namespace))) {
            return ReconcileResult.after(pace.waiting());
        }
        if (!report.changed() && !waits) {
            r.memory().idle().rest(r.resource());
        }
        if (report.changed() && (decision instanceof Decision.Done || MAKES_WAY.contains(decision.reason()))) {
            wakePeers(r, plan.situation());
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

    /** The last pod to come to rest wakes the maintenances that wait for their turn, and the siblings that wait for their release. */
    private void wakePeers(Reconciliation r, Situation s) {
        if (s.peers().stream().noneMatch(peer -> peer.is(Peer.Is.ENTERING))) {
            s.peers().stream()
                    .filter(peer ->
                            !peer.settled() || (peer.is(Peer.Is.SIBLING) && peer.wants() && !isDrainable(s, peer)))
                    .map(Peer::name)
                    .distinct()
                    .forEach(name -> {
                        r.namespace().find(name).ifPresent(peer -> peer.idle().wake());
                        wakeups.wake(r.namespace().name(), name);
                    });
        }
    }

    private static boolean isDrainable(Situation s, Peer peer) {
        return peer.node()
                .flatMap(s.view()::member)
                .flatMap(Member::pod)
                .filter(pod -> !pod.leave().drainable())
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
        seen.cluster().answers().forgetAfter(act.step());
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
        r.memory().log().failure(act, failure.message());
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
