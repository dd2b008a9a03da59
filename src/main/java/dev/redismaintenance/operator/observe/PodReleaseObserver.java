package dev.redismaintenance.operator.observe;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;

/**
 * Observes one pod and its cluster, so that the caller can decide whether the pod may stop. This also works if only the
 * pod's worker has a NodeMaintenance.
 */
public record PodReleaseObserver(Kubernetes kubernetes, Observer observer, PodClassifier classifier) {

    /** @param asked the request for the pod, or the request for its worker */
    public Observation look(MaintenanceRequest asked, String pod, Observer.Round round) throws KubernetesException {
        Observation seen = round.look(asked.isOfWorker() ? asked.forPod(pod) : asked, false);
        Situation s = seen.situation();
        if (!asked.isOfWorker() || s.target().isPresent() || !isIgnored(asked, pod, s, round.answers())) {
            return seen;
        }
        Trouble noNode = new Trouble(Reason.NotAClusterMember, "pod " + pod + " is no cluster node");
        return seen.with(s.with(s.subject().with(noNode)));
    }

    private boolean isIgnored(MaintenanceRequest worker, String pod, Situation s, ServerAnswerCache answers)
            throws KubernetesException {
        PodClassifier.Found found = classifier.on(worker, kubernetes.pods(worker.namespace()), answers);
        return found.ignored().contains(pod) || (found.suspects().contains(pod) && UnreachablePodMatcher.isRuledOut(s));
    }
}
