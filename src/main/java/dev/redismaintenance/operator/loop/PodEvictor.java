package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.EvictionNotes;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.pod.EnterPlanner;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evicts a pod in maintenance.
 *
 * <ol>
 * <li>The servers confirm once more that the pod serves nothing, and that its shard has another copy in sync.
 * <li>An annotation records the eviction first, so that a new process continues with the same pod.
 * <li>The pod is deleted if a PodDisruptionBudget refuses for {@link #PATIENCE}. A budget only counts pods, and refuses for ever if pods
 * that were evicted earlier fit on no other machine.
 * </ol>
 */
record PodEvictor(Kubernetes kubernetes, Observer observer) {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(PodEvictor.class);

    /** Returns what has to be waited for instead, or a refusal if the pod has to stay at the end of the maintenance. */
    Optional<Decision> evict(Reconciliation r, Step.EvictPod step) throws KubernetesException {
        NodeMaintenance owner = r.resource();
        NodeMaintenance child = Children.ofPod(step.pod(), Children.of(owner, r.all()));
        Observation seen = observer.look(child, r.all(), false, r.now());
        Request move = seen.request(child, r.now()).in(Scope.MOVE);
        // the eviction must not wait for a setting that the pod's own loop has stopped making
        Remembered.Reverted reverted = r.namespace().of(child).reverted().observe(child, seen.situation(), r.now());
        Situation s = seen.situation().with(Remembered.only(reverted));
        Decision left = seen.blocked().map(Trouble::refusal).orElseGet(() -> EnterPlanner.decide(s, move));
        if (left.reason() != Reason.WaitingForRelease) {
            String message = "pod " + step.pod() + " is not evicted yet: " + left.message();
            return Optional.of(
                    left instanceof Decision.Refuse && !Intent.wants(owner)
                            ? new Decision.Refuse(Reason.EvictingPods, message, left.gates())
                            : new Decision.Wait(Reason.EvictingPods, message, left.gates()));
        }
        String pod = s.pod().map(PodFacts::name).orElse(step.pod());
        String notes = EvictionNotes.with(owner, step.pod(), step.uid(), step.purpose(), r.now());
        kubernetes.annotateMaintenance(owner, EvictionNotes.ANNOTATION, notes);
        EvictionResult eviction = kubernetes.evict(r.namespace().name(), pod, step.uid());
        if (eviction.answer() != EvictionResult.Answer.REFUSED_BY_BUDGET) {
            return Optional.empty();
        }
        if (EvictionNotes.read(owner, r.now()).stream()
                .noneMatch(e -> e.purpose() == step.purpose() && e.age().compareTo(PATIENCE) >= 0)) {
            String message = "pod " + step.pod() + " cannot be evicted: " + eviction.message()
                    + ". It serves nothing. If this lasts for " + PATIENCE.toSeconds() + " s, the operator deletes it";
            return Optional.of(Decisions.wait(Reason.BudgetRefuses, message));
        }
        LOG.info("pod {} is deleted, since a budget goes on refusing its eviction: {}", step.pod(), eviction.message());
        kubernetes.deletePod(r.namespace().name(), pod, step.uid());
        return Optional.empty();
    }
}
