package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.TargetNode;
import dev.redismaintenance.plan.Trouble;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Observes a pod for the decision about its release, also if only its worker has a NodeMaintenance. */
public record ReleaseSurvey(Kubernetes kubernetes, Observer observer, PodClassifier classifier) {

    /** @param maintenance that of the pod, or that of its worker */
    public PendingPods.Look look(
            NodeMaintenance maintenance, String pod, List<NodeMaintenance> all, Instant now, ServerAnswers answers)
            throws KubernetesException {
        if (!Intent.hasNodeName(maintenance)) {
            return new PendingPods.Look(maintenance, observer.look(maintenance, all, false, now, answers));
        }
        NodeMaintenance own = Children.unsaved(maintenance, pod, all);
        Observation seen = observer.look(own, all, false, now, answers);
        Situation s = seen.situation();
        if (s.target().isPresent() || !isIgnored(maintenance, pod, s, answers)) {
            return new PendingPods.Look(own, seen);
        }
        Trouble noNode = new Trouble(Reason.NotAClusterMember, "pod " + pod + " is no cluster node");
        return new PendingPods.Look(
                own,
                seen.with(s.with(new TargetNode(
                        s.pod(), s.node(), Optional.of(noNode), s.subject().machine()))));
    }

    private boolean isIgnored(NodeMaintenance worker, String pod, Situation s, ServerAnswers answers)
            throws KubernetesException {
        PodClassifier.Found found =
                classifier.on(worker, kubernetes.pods(worker.getMetadata().getNamespace()), answers);
        return found.ignored().contains(pod) || (found.suspects().contains(pod) && SilentPod.isRuledOut(s));
    }
}
