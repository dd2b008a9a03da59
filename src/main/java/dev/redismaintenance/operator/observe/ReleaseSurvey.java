package dev.redismaintenance.operator.observe;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;

/** Observes a pod for the decision about its release, also if only its worker has a NodeMaintenance. */
public record ReleaseSurvey(Kubernetes kubernetes, Observer observer, PodClassifier classifier) {

    /** @param asked the request of the pod, or that of its worker */
    public Observation look(MaintenanceRequest asked, String pod, Observer.Round round) throws KubernetesException {
        Observation seen = round.look(asked.isOfWorker() ? asked.forPod(pod) : asked, false);
        Situation s = seen.situation();
        if (!asked.isOfWorker() || s.target().isPresent() || !isIgnored(asked, pod, s, round.answers())) {
            return seen;
        }
        Trouble noNode = new Trouble(Reason.NotAClusterMember, "pod " + pod + " is no cluster node");
        return seen.with(s.with(s.subject().with(noNode)));
    }

    private boolean isIgnored(MaintenanceRequest worker, String pod, Situation s, ServerAnswers answers)
            throws KubernetesException {
        PodClassifier.Found found = classifier.on(worker, kubernetes.pods(worker.namespace()), answers);
        return found.ignored().contains(pod) || (found.suspects().contains(pod) && SilentPod.isRuledOut(s));
    }
}
