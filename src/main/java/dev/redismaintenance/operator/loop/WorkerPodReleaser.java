package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Releases the pods of a stalled drain that have nothing to hand over and no NodeMaintenance of their own, and takes that back. */
record WorkerPodReleaser(Kubernetes kubernetes, Observer observer, Wakeups wakeups) {

    void update(Reconciliation r, WorkerObservation seen, Decision decided) throws KubernetesException {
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
                .filter(pod ->
                        pod.leave().unneeded() || (stalled && !pod.leave().drainable()))
                .filter(pod -> seen.children().stream()
                        .noneMatch(child -> child.getSpec().getPodName().equals(pod.name())))
                .filter(pod -> !seen.situation().ignored().contains(pod.name()))
                .toList();
        ServerAnswers answers = new ServerAnswers();
        for (PodFacts pod : pods) {
            NodeMaintenance own = Children.unsaved(worker, pod.name(), r.all());
            Observation first = observer.look(own, r.all(), true, r.now(), answers);
            if (change(r, own, first, stalled).isPresent()) {
                confirmAndWrite(r, own, first.cluster(), stalled);
            }
        }
    }

    /** The lock keeps other maintenances from promoting the pod between the observation and the label. */
    private void confirmAndWrite(Reconciliation r, NodeMaintenance own, ClusterMemory cluster, boolean stalled)
            throws KubernetesException {
        if (!cluster.tryLockForWorker(r.name(), r.now())) {
            return;
        }
        try {
            if (r.lease().take(r.name()).isPresent()) {
                return;
            }
            kubernetes.refresh(r.namespace().name());
            Observation seen = observer.look(own, r.all(), true, r.now());
            Optional<Boolean> change = change(r, own, seen, stalled)
                    .filter(may -> !may || cluster.failovers().pending().isEmpty());
            if (change.isPresent() && seen.situation().mark().isEmpty()) {
                kubernetes.sayUnneeded(
                        r.namespace().name(), seen.situation().pod().orElseThrow(), change.get());
            }
        } finally {
            wakeups.unlock(r.namespace().name(), cluster, r.now());
        }
    }

    /** The worker's reason may be about another pod, so the pod's own one counts. */
    private static Optional<Boolean> change(Reconciliation r, NodeMaintenance own, Observation seen, boolean stalled) {
        Decision decision = ownDecision(own, seen, r.now());
        return DrainableLabeler.changeWithoutMark(
                seen.situation(),
                new ReleasePlanner.Obstacle(
                        decision.reason(), stalled, r.memory().phases().waited(r.now())));
    }

    static Decision ownDecision(NodeMaintenance own, Observation seen, Instant now) {
        Request request = seen.request(own, now);
        return seen.hindrance(own, request, false).orElseGet(() -> EnterPlanner.decide(seen.situation(), request));
    }
}
