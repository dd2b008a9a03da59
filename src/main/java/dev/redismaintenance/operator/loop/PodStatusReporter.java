package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.PhaseTracker.Phase;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.LostKeysReport;
import dev.redismaintenance.operator.report.StatusReport;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import java.util.List;
import java.util.Optional;

/** Stores the progress of a pod's maintenance, and publishes its status. */
record PodStatusReporter(Kubernetes kubernetes, ReconciliationListener listener, Pace pace) {
    /**
     * What a pass is about to write for the maintenance of a pod.
     *
     * @param plan the original plan, or a plan with the refusal that gives the maintenance up
     * @param progress present if the progress has to be stored
     * @param skipped whether {@link StatusWriteThrottle} postpones the write of the status
     */
    record Report(
            PodPlan plan,
            Phase phase,
            Optional<ProgressRecord> progress,
            NodeMaintenanceStatus status,
            boolean changed,
            boolean skipped) {}

    Report prepare(MaintenanceInPass r, PodPlan plan, Phase phase) throws KubernetesException {
        boolean stalled = isStalled(r, plan, phase);
        Decision decision = phase.told(plan.decision());
        Optional<Decision> givenUp = GiveUpPolicy.instead(r.request(), decision, stalled, begun(r, plan));
        if (givenUp.isPresent()) {
            PodPlan refused = plan.with(givenUp.get());
            return prepare(r, refused, refused.track(r.memory().phases(), r.now()));
        }
        StatusWriteThrottle limit = new StatusWriteThrottle(r, pace);
        NodeMaintenanceStatus status = StatusReport.of(
                limit.latest(),
                plan.situation(),
                plan.details().with(decision),
                plan.seen().flatMap(Observation::wanted),
                stalled,
                pace.overdue(),
                TimeText.of(r.now()));
        plan.seen()
                .flatMap(Observation::passwordSource)
                .ifPresent(source -> status.getNodes().forEach(node -> node.setPasswordSource(source)));
        ProgressRecordCalculator next = new ProgressRecordCalculator(r.request(), decision, stalled);
        ProgressRecord progress = plan.seen()
                .map(seen -> next.ofPod(plan.situation(), seen.request(r.now())))
                .orElseGet(next::unobserved);
        boolean skipped = limit.skips(status, progress);
        boolean due = ProgressWriter.isDue(r, progress, !skipped);
        return new Report(
                plan,
                phase,
                Optional.of(progress).filter(record -> due),
                status,
                due || !status.equals(r.resource().getStatus()),
                skipped);
    }

    /** Returns whether the API server has the status now. */
    boolean publish(MaintenanceInPass r, Report report) throws KubernetesException {
        PodPlan plan = report.plan();
        new DrainableLabeler(kubernetes).grant(r, plan);
        PlacementWarning.publish(kubernetes, r, plan.situation(), plan.decision());
        if (report.progress().isPresent()) {
            new ProgressWriter(kubernetes).write(r, report.progress().get());
        }
        StatusWriter writer = new StatusWriter(kubernetes);
        writer.store(r.resource(), LostKeysReport.ofPod(r.resource(), plan.situation(), plan.decision()));
        Phase phase = report.phase();
        r.memory().log().state(r.resource(), report.status(), phase.told(plan.decision()), phase.waited(r.now()));
        boolean written = !report.skipped()
                && writer.write(r.resource(), report.status(), r.memory().errors());
        listener.seen(r.resource(), report.status());
        MoveEvents.publish(kubernetes, r);
        return written;
    }

    /**
     * Returns whether to leave {@code Ready=True} in the status although the servers disagree on the topology. They do
     * so for a few seconds after every change, and the condition should not flap. The answer is false if the cluster
     * might need this pod again, for example because the pod claims slots.
     */
    boolean viewsSettle(MaintenanceInPass r, PodPlan plan, Phase phase) {
        if (!r.request().isReady()
                || plan.situation().hasLeft()
                || plan.decision().reason() != Reason.WaitingForViews) {
            return false;
        }
        Situation s = plan.situation();
        List<Member> owners = s.ownersOfShard();
        Optional<SlotRanges> claimed =
                s.target().flatMap(Member::report).map(report -> report.own().slots());
        boolean ownsSlots = s.target().filter(Member::voter).isPresent()
                || !claimed.orElse(SlotRanges.NONE).isEmpty();
        return phase.waited(r.now()).compareTo(pace.gossip()) < 0
                && !ownsSlots
                && !owners.isEmpty()
                && owners.stream().allMatch(Member::reachable)
                && ReleasePlanner.decide(s, ReleaseRequest.prepared()).granted();
    }

    private boolean isStalled(MaintenanceInPass r, PodPlan plan, Phase phase) {
        boolean waits = plan.decision() instanceof Decision.Wait
                && !plan.working()
                && !StallDetector.waitsForMaintenanceOnly(plan.decision(), plan.situation());
        return (waits || phase.failure().isPresent()) && StallDetector.isStalled(r, phase, pace);
    }

    private boolean begun(MaintenanceInPass r, PodPlan plan) throws KubernetesException {
        if (plan.seen().isPresent() || !r.resource().getSpec().isGiveUpWhenRefused()) {
            return plan.situation().begun();
        }
        try {
            return MaintenanceChangeDetector.exist(kubernetes, r.request());
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return false;
        }
    }
}
