package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Rollout;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.MaintenanceStage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the rolling updates of a cluster's pods that a request has to take into account.
 *
 * @param serviced the pods that are in maintenance
 */
record RollingUpdateFinder(
        Kubernetes kubernetes,
        MaintenanceRequest self,
        List<MaintenanceRequest> all,
        Map<String, PodFacts> pods,
        Set<String> serviced) {

    private static final Logger LOG = LoggerFactory.getLogger(RollingUpdateFinder.class);
    private static final String STATEFUL_SET = "StatefulSet ";

    List<Rollout> of(ClusterView view) throws KubernetesException {
        // A maintenance that the webhook has started need not wait until a rolling update has finished. The webhook
        // pauses the update while a drain proceeds, and an evicted pod comes back with the new revision.
        if (self.isOfSinglePod() || (self.requestedBy().isPresent() && self.wants())) {
            return Rollout.paced(view, pods.values(), plans(Rollout.owners(view, pods.values())));
        }
        return self.requestedBy().isPresent()
                ? List.of()
                : Rollout.of(view, pods.values(), serviced, plans(Rollout.doubtful(view, pods.values(), serviced)))
                        .stream()
                        .filter(rollout -> self.wants() || !isHeld(rollout))
                        .toList();
    }

    /**
     * Returns whether the webhook holds the next pod of this update. That pod may be held until this maintenance has
     * ended, so the end of the maintenance must not wait for the update.
     */
    private boolean isHeld(Rollout rollout) {
        boolean behindDrain = rollout.revisions().values().stream()
                .flatMap(List::stream)
                .flatMap(name -> pods.get(name).leave().request().stream())
                .anyMatch(asked -> asked.kind() == StopRequest.Kind.Drain);
        return behindDrain
                || all.stream()
                        .filter(m -> m.isOfSinglePod() && rollout.toCome().contains(m.pod()))
                        .map(MaintenanceRequest::stage)
                        .anyMatch(MaintenanceStage::held);
    }

    /**
     * Reads the update state of these StatefulSets. If the operator has no permission to read a StatefulSet, its update
     * is judged by its pods alone.
     */
    private Map<String, UpdatePlan> plans(Set<String> owners) throws KubernetesException {
        Map<String, UpdatePlan> plans = new HashMap<>();
        for (String owner : owners) {
            if (owner.startsWith(STATEFUL_SET)) {
                try {
                    kubernetes
                            .updateOf(self.namespace(), owner.substring(STATEFUL_SET.length()))
                            .ifPresent(plan -> plans.put(owner, plan));
                } catch (KubernetesException e) {
                    e.unlessForbidden();
                    LOG.debug("{}: {}; whether its update goes on is judged by its pods", owner, e.getMessage());
                }
            }
        }
        return plans;
    }
}
