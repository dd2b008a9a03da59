package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.util.Optional;

/** Finds out whether another operator has to be paused before the slots of a pod may move away. */
final class AwaitedPauseFinder {
    private AwaitedPauseFinder() {}

    /**
     * The lookup costs two API calls, so it is made only if slots are about to move. The planner has them counted
     * before it changes anything.
     */
    static Situation addTo(Situation s, Kubernetes kubernetes, MaintenanceRequest request) throws KubernetesException {
        Optional<PodFacts> pod = s.target()
                .filter(node -> request.wants() && node.voter() && !s.slots().moving())
                .filter(node ->
                        s.slots().counted().containsKey(node.id()) || request.isStalledBy(Reason.UndoneByOthers))
                .flatMap(Member::pod);
        if (pod.isEmpty()) {
            return s;
        }
        String name = pod.get().name();
        Optional<String> pause = kubernetes
                .keeper(request.namespace(), name)
                .flatMap(manager -> manager.awaitedPause(request.namespace(), name));
        return s.with(s.others().withAwaitedPause(pause));
    }
}
