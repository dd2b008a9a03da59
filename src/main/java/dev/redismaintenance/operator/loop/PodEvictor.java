package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.resource.EvictionNotes;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.pod.EnterPlanner;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evicts a pod in maintenance.
 * <ol>
 * <li>The servers are asked once more: it serves nothing, and its shard has another copy in sync.</li>
 * <li>That it is evicted is noted first. Whoever is cut after that goes on with the very same pod.</li>
 * <li>A PodDisruptionBudget counts pods, and this one serves nothing. Where a budget refuses for {@link #PATIENCE}, which it would do for
 * ever when pods that were evicted before fit on no other machine, the pod is deleted.</li>
 * </ol>
 */
final class PodEvictor {
    static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(PodEvictor.class);

    private final Kubernetes kubernetes;
    private final Observer observer;

    PodEvictor(Kubernetes kubernetes, Observer observer) {
        this.kubernetes = kubernetes;
        this.observer = observer;
    }

    /**
     * @param owner of the Kubernetes Node's maintenance, which notes it
     * @param child of the pod's
     * @param all   NodeMaintenances of the namespace
     * @return what has to be waited for instead; a refusal where a pod stays where it is at the end of the maintenance
     */
    Optional<Decision> evict(
            Step.EvictPod step, NodeMaintenance owner, NodeMaintenance child, List<NodeMaintenance> all, Instant now)
            throws KubernetesException {
        Observation seen = observer.look(child, all, false, now);
        Decision left = seen.blocked()
                .map(Trouble::refusal)
                .orElseGet(() -> EnterPlanner.decide(
                        seen.situation(), seen.request(child, now).in(Scope.MOVE)));
        if (left.reason() != Reason.WaitingForRelease) {
            String told = "pod " + step.pod() + " is not evicted yet: " + left.message();
            boolean never = left instanceof Decision.Refuse && !Intent.wants(owner);
            return Optional.of(
                    never
                            ? new Decision.Refuse(Reason.EvictingPods, told, left.gates())
                            : new Decision.Wait(Reason.EvictingPods, told, left.gates()));
        }
        String namespace = owner.getMetadata().getNamespace();
        String pod = seen.situation().pod().map(PodFacts::name).orElse(step.pod());
        kubernetes.annotateMaintenance(
                owner,
                EvictionNotes.ANNOTATION,
                EvictionNotes.with(owner, step.pod(), step.uid(), step.purpose(), now));
        EvictionResult eviction = kubernetes.evict(namespace, pod, step.uid());
        if (eviction.answer() != EvictionResult.Answer.REFUSED_BY_BUDGET) {
            return Optional.empty();
        }
        Duration refused = EvictionNotes.read(owner, now).stream()
                .filter(e -> e.purpose() == step.purpose())
                .map(EvictionRecord::age)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        if (refused.compareTo(PATIENCE) < 0) {
            return Optional.of(new Decision.Wait(
                    Reason.BudgetRefuses,
                    "pod " + step.pod() + " cannot be evicted: " + eviction.message()
                            + ". It serves nothing. If this lasts for " + PATIENCE.toSeconds()
                            + " s, the operator deletes it",
                    List.of()));
        }
        LOG.info("pod {} is deleted, since a budget goes on refusing its eviction: {}", step.pod(), eviction.message());
        kubernetes.deletePod(namespace, pod, step.uid());
        return Optional.empty();
    }
}
