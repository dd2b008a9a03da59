package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.PendingPods;
import dev.redismaintenance.operator.observe.ReleaseSurvey;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Asks {@link ReleasePlanner} about the held pods of a drain that have no NodeMaintenance: in a stall, or outside clusters. */
record PodsWithoutMaintenance(Kubernetes kubernetes, ReleaseSurvey survey, Wakeups wakeups) {

    void review(Reconciliation r, WorkerObservation seen, Decision decided) throws KubernetesException {
        NodeMaintenance worker = r.resource();
        if (Automatic.requestedBy(worker).isEmpty()
                || !Intent.wants(worker)
                || Intent.dryRun(worker)
                || decided.changes()) {
            return;
        }
        boolean stalled = Reported.stalledBy(worker, decided.reason());
        List<PodFacts> pods = kubernetes.pods(r.namespace().name()).stream()
                .filter(pod ->
                        pod.kubernetesNode().equals(Optional.of(worker.getSpec().getNodeName())))
                .filter(pod -> pod.mark().isEmpty()
                        && !pod.terminating()
                        && pod.leave().request().isPresent())
                .filter(pod -> pod.leave().released()
                        || (!pod.leave().drainable()
                                && (stalled || seen.situation().ignored().contains(pod.name()))))
                .filter(pod -> seen.children().stream()
                        .noneMatch(child -> child.getSpec().getPodName().equals(pod.name())))
                .toList();
        ServerAnswers answers = new ServerAnswers();
        for (PodFacts pod : pods) {
            PendingPods.Look look = survey.look(worker, pod.name(), r.all(), r.now(), answers);
            boolean granted = isGranted(r, look, stalled);
            if (!granted) {
                new DrainableLabeler(kubernetes).withdraw(r.namespace().name(), pod);
            } else if (!pod.leave().drainable()) {
                confirmAndGrant(r, pod.name(), look.observation().cluster(), stalled);
            }
        }
    }

    /** The lock keeps other maintenances from promoting the pod between the observation and the label. */
    private void confirmAndGrant(Reconciliation r, String pod, ClusterMemory cluster, boolean stalled)
            throws KubernetesException {
        if (!cluster.tryLockForWorker(r.name(), r.now())) {
            return;
        }
        try {
            if (r.lease().take(r.name()).isPresent()) {
                return;
            }
            kubernetes.refresh(r.namespace().name());
            PendingPods.Look look = survey.look(r.resource(), pod, r.all(), r.now(), new ServerAnswers());
            Optional<PodFacts> held = look.observation()
                    .situation()
                    .pod()
                    .filter(p -> p.mark().isEmpty() && !p.leave().drainable());
            if (held.isPresent()
                    && isGranted(r, look, stalled)
                    && cluster.failovers().pending().isEmpty()) {
                new DrainableLabeler(kubernetes).grant(r, held.get());
            }
        } finally {
            wakeups.unlock(r.namespace().name(), cluster, r.now());
        }
    }

    /** The worker's reason may be about another pod, so the pod's own one counts. */
    private static boolean isGranted(Reconciliation r, PendingPods.Look look, boolean stalled) {
        Situation s = look.observation().situation();
        ReleaseRequest request = new ReleaseRequest(
                s.pod().flatMap(pod -> pod.leave().request()).map(LeaveRequest::kind),
                stalled ? ReleaseRequest.Progress.STALLED : ReleaseRequest.Progress.UNDER_WAY,
                ownDecision(look.maintenance(), look.observation(), r.now())
                        .reason()
                        .hold(),
                r.memory().phases().waited(r.now()));
        return ReleasePlanner.decide(s, request).granted();
    }

    static Decision ownDecision(NodeMaintenance own, Observation seen, Instant now) {
        Request request = seen.request(own, now);
        return seen.hindrance(own, request, false).orElseGet(() -> EnterPlanner.decide(seen.situation(), request));
    }
}
