package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.ReadyConditionMonitor;
import dev.redismaintenance.operator.memory.PhaseTracker;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.observe.WorkerObserver;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.report.WorkerReport;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.PatchCommandAdvice;
import dev.redismaintenance.operator.resource.PodFindingsAnnotation;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.WorkerSituation;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores the progress of a worker's maintenance, and publishes its status. */
record WorkerStatusReporter(
        Kubernetes kubernetes, WorkerStepRunner runner, LeaseGuard leases, ReconciliationListener listener, Pace pace) {

    /**
     * The longest time that the worker's status waits for the status of one of its pods. Without a limit, the worker
     * would never report if the API server refused the status of a pod.
     */
    private static final Duration STATUS_DELAY = Duration.ofSeconds(2);

    ReconcileResult report(MaintenanceInPass r, WorkerObservation seen, Decision decided) throws KubernetesException {
        NodeMaintenance resource = r.resource();
        StatusWriteThrottle limit = new StatusWriteThrottle(r, pace);
        WorkerSituation s = seen.situation();
        boolean begun = !seen.children().isEmpty() || s.ours();
        boolean stalled = isStalled(r, seen, decided);
        if (!decided.changes()
                && seen.children().stream().anyMatch(WorkerStatusReporter::lagsBehindProgress)
                && r.memory().phases().waited(r.now()).compareTo(STATUS_DELAY) < 0) {
            return ReconcileResult.after(pace.handover());
        }
        Decision advised = PatchCommandAdvice.addTo(
                GiveUpPolicy.instead(r.request(), decided, stalled, begun).orElse(decided), r.request());
        Decision decision = new BudgetWaitMessage(kubernetes).addTo(advised, r, seen);
        NodeMaintenanceStatus status =
                WorkerReport.of(limit.latest(), seen, decision, stalled, pace.overdue(), TimeText.of(r.now()));
        List<PodFindingsAnnotation.Entry> findings = WorkerReport.findings(resource, seen.children());
        ProgressRecord progress = new ProgressRecordCalculator(r.request(), decision, stalled).ofWorker(seen);
        boolean skipped = limit.skips(status, progress);
        boolean due = ProgressWriter.isDue(r, progress, !skipped);
        boolean changed = due || !status.equals(resource.getStatus());
        Optional<ReconcileResult> deferred = changed ? leases.deferReport(r, skipped && !due) : Optional.empty();
        if (deferred.isPresent()) {
            return deferred.get();
        }
        if (due) {
            new ProgressWriter(kubernetes).write(r, progress);
        }
        new StatusWriter(kubernetes).store(resource, findings);
        if (!quotesPod(decision)) {
            r.memory()
                    .log()
                    .state(resource, status, decision, r.memory().phases().waited(r.now()));
        }
        if (!skipped) {
            new StatusWriter(kubernetes).write(resource, status, r.memory().errors());
        }
        listener.seen(resource, status);
        listener.decided(resource, decision);
        boolean ended = decision instanceof Decision.Done && !MaintenanceIntent.wants(resource);
        if (ended) {
            runner.noteDeclined(resource);
            listener.gone(r.namespace().name(), r.name());
        }
        // The longer a maintenance has waited, the less often it is reconciled. Restart that time at each eviction,
        // because an evicted pod is usually ready again soon.
        Duration waited = Stream.concat(
                        Stream.of(WorkerObserver.sinceLastPod(seen.children(), r.now())),
                        s.evicting().asked().stream().map(EvictionRecord::age))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        ReconcileResult result = new ReconcileResult(
                pace.next(decision, waited, false),
                ended,
                Optional.of(ReadyConditionMonitor.Scope.WORKER)
                        .filter(scope -> decision.reason() == Reason.InMaintenance));
        return skipped ? result.within(pace.settled()) : result;
    }

    /**
     * Returns whether the status of a pod's maintenance does not show its stored progress yet. That status follows
     * within moments, and is worth waiting for, because the worker's status quotes it.
     */
    private static boolean lagsBehindProgress(NodeMaintenance pod) {
        MaintenanceStage stage = ProgressReader.of(pod);
        return (stage == MaintenanceStage.RELEASED
                        && !ProgressReader.is(pod, ProgressRecord.Fact.LEFT)
                        && !ReportedStatus.is(pod, ConditionType.Ready))
                || (stage.stalled() && !ReportedStatus.is(pod, ConditionType.Stalled));
    }

    /**
     * Returns whether the worker's status only quotes the status of a pod. The maintenance of that pod has already
     * logged the message.
     */
    private static boolean quotesPod(Decision decision) {
        return decision.reason() == Reason.EnteringNodes || decision.reason() == Reason.LeavingNodes;
    }

    /**
     * Returns whether the worker has waited too long to begin the maintenance of its next pod. A pod whose maintenance
     * has begun reports its own stall.
     */
    private boolean isStalled(MaintenanceInPass r, WorkerObservation seen, Decision decided) {
        Optional<Observation> next = seen.situation().stops().stream()
                .filter(one -> one.rehearsal().end().reason() == decided.reason())
                .findFirst()
                .map(one -> seen.ahead().get(one.pod()));
        PhaseTracker.Phase phase =
                r.memory().phases().at(decided, next.map(Observation::copies).orElse(Copies.NONE), r.now());
        return decided instanceof Decision.Wait
                && decided.reason() != Reason.CountingSlots
                && next.filter(o -> !StallDetector.waitsForMaintenanceOnly(decided, o.situation()))
                        .isPresent()
                && StallDetector.isStalled(r, phase, pace);
    }
}
