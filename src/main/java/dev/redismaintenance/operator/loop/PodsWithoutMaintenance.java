package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.ReleaseSurvey;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Asks {@link ReleasePlanner} about the held pods of a drain that have no NodeMaintenance: in a stall, or outside clusters. */
record PodsWithoutMaintenance(Kubernetes kubernetes, ReleaseSurvey survey) {

    /** Withdraws releases, and proposes new ones to the pass of their cluster. */
    void review(Reconciliation r, WorkerObservation seen, Decision decided, PassResult result)
            throws KubernetesException {
        NodeMaintenance worker = r.resource();
        if (!Intent.wants(worker) || Intent.dryRun(worker) || decided.changes()) {
            return;
        }
        // a person's maintenance that is refused lets no member go
        boolean stalled =
                Automatic.requestedBy(worker).isPresent() && ProgressReader.stalledBy(worker, decided.reason());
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
            Observation look = survey.look(r.request(), pod.name(), r.pass().requests(), r.now(), answers);
            boolean granted = isGranted(r, look, stalled);
            if (!granted) {
                new DrainableLabeler(kubernetes).withdraw(r.namespace().name(), pod);
            } else if (!pod.leave().drainable()) {
                ClusterMemory cluster = look.cluster();
                cluster.proposedReleases().put(pod.name(), r.name());
                result.wake(new WorkItem.Cluster(r.namespace().name(), cluster));
            }
        }
    }

    /** Runs in the pass of the cluster, so that no maintenance promotes a pod between the observation and the label. */
    void grantProposed(Pass pass, ClusterMemory cluster, PassResult result) {
        for (String pod : List.copyOf(cluster.proposedReleases().keySet())) {
            pass.find(cluster.proposedReleases().remove(pod))
                    .filter(ProgressReader::holds)
                    .map(worker -> Reconciliation.of(pass, worker))
                    .ifPresent(worker -> result.attempt(worker, () -> confirmAndGrant(worker, pod, cluster)));
        }
    }

    /** Returns the pod if it has got the label. */
    private Optional<PodFacts> confirmAndGrant(Reconciliation r, String pod, ClusterMemory cluster)
            throws KubernetesException {
        kubernetes.refresh(r.namespace().name());
        if (r.pass().missedMaintenance(kubernetes)) {
            return Optional.empty();
        }
        kubernetes.pods(r.namespace().name(), PodQuery.fresh(List.of(pod)));
        Observation look = survey.look(r.request(), pod, r.pass().requests(), r.now(), new ServerAnswers());
        Optional<PodFacts> held = look.situation()
                .pod()
                .filter(p -> p.mark().isEmpty()
                        && !p.leave().drainable()
                        && cluster.failovers().pending().isEmpty())
                .filter(p -> isGranted(r, look, ProgressReader.of(r.resource()).stalled()));
        if (held.isEmpty() || r.pass().missedMaintenance(kubernetes)) {
            return Optional.empty();
        }
        new DrainableLabeler(kubernetes).grant(r, held.get());
        return held;
    }

    /** The worker's reason may be about another pod, so the pod's own one counts. */
    private static boolean isGranted(Reconciliation r, Observation look, boolean stalled) {
        Situation s = look.situation();
        // the steps of another maintenance make the servers disagree for seconds, and nobody would join an empty
        // successor to its shard
        boolean passing =
                s.peers().stream().anyMatch(peer -> peer.begun() && !peer.settled() && !peer.is(Peer.Is.SIBLING));
        ReleaseRequest request = new ReleaseRequest(
                s.pod().flatMap(pod -> pod.leave().request()).map(LeaveRequest::kind),
                stalled && !passing ? ReleaseRequest.Progress.STALLED : ReleaseRequest.Progress.UNDER_WAY,
                ownDecision(look, r.now()).reason().hold(),
                r.memory().phases().waited(r.now()));
        return ReleasePlanner.decide(s, request).granted();
    }

    static Decision ownDecision(Observation seen, Instant now) {
        return seen.hindrance(false).orElseGet(() -> EnterPlanner.decide(seen.situation(), seen.request(now)));
    }
}
