package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.EvictionNotes;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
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
 * <li>A person's maintenance deletes the pod if a PodDisruptionBudget refuses it for {@link #PATIENCE}, unless the settings forbid that.
 * A budget only counts pods, and refuses for ever if pods that were evicted earlier fit on no other machine.
 * <li>An automatic maintenance never deletes a pod. Nobody has asked it to override the budget, which would stop the drain anyway.
 * </ol>
 */
record PodEvictor(Kubernetes kubernetes, Observer observer, EvictionSettings settings) {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(PodEvictor.class);

    /** Returns what has to be waited for instead, or a refusal. At the end of a maintenance, a refused pod stays where it is. */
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
        return request(r, step, s.pod().map(PodFacts::name).orElse(step.pod()));
    }

    /** @param pod the present name of the pod, which may have been recreated under another one */
    private Optional<Decision> request(Reconciliation r, Step.EvictPod step, String pod) throws KubernetesException {
        NodeMaintenance owner = r.resource();
        Optional<Duration> noted = age(r, step, step.purpose());
        boolean drainFirst = Automatic.is(owner) && step.purpose() == Purpose.MOVE;
        // refusals must not use up the time that the recreated pod has to start
        String notes = !drainFirst && noted.filter(PodEvictor::isLong).isPresent()
                ? EvictionNotes.renewed(owner, step.pod(), step.uid(), step.purpose(), r.now())
                : EvictionNotes.with(owner, step.pod(), step.uid(), step.purpose(), r.now());
        kubernetes.annotateMaintenance(owner, EvictionNotes.ANNOTATION, notes);
        if (drainFirst && noted.isEmpty()) {
            return Optional.of(EvictionPolicy.waitForDrain(step.pod()));
        }
        EvictionResult eviction = kubernetes.evict(r.namespace().name(), pod, step.uid());
        if (eviction.answer() != EvictionResult.Answer.REFUSED_BY_BUDGET) {
            return Optional.empty();
        }
        Optional<Duration> refused = age(r, step, Purpose.REFUSED);
        if (refused.isEmpty()) {
            String withRefusal = EvictionNotes.with(notes, step.pod(), step.uid(), Purpose.REFUSED, r.now());
            kubernetes.annotateMaintenance(owner, EvictionNotes.ANNOTATION, withRefusal);
        }
        boolean lasts = refused.filter(PodEvictor::isLong).isPresent();
        if (lasts && mayDelete(owner)) {
            LOG.info("pod {} is deleted, since a budget goes on refusing its eviction: {}", pod, eviction.message());
            kubernetes.deletePod(r.namespace().name(), pod, step.uid());
            return Optional.empty();
        }
        String message = "pod " + step.pod() + " cannot be evicted: " + eviction.message() + ". It serves nothing";
        return Optional.of(
                lasts
                        ? Decisions.refuse(Reason.BudgetRefuses, message + nextStep(r, pod))
                        : Decisions.wait(Reason.BudgetRefuses, message + outlook(owner)));
    }

    private boolean mayDelete(NodeMaintenance owner) {
        return settings.deleteAfterRefusal() && !Automatic.is(owner);
    }

    private String outlook(NodeMaintenance owner) {
        String ifItLasts = ". If this lasts for " + PATIENCE.toSeconds() + " s, ";
        if (mayDelete(owner)) {
            return ifItLasts + "the operator deletes it";
        }
        return Intent.wants(owner)
                ? ". The operator tries again"
                : ifItLasts + "the pod returns to service where it is";
    }

    private static String nextStep(Reconciliation r, String pod) {
        return Intent.wants(r.resource())
                ? ". The operator does not delete it, and continues when the budget allows the eviction. Bring back the other pods "
                        + "that the budget counts, or run kubectl delete pod " + pod + " -n "
                        + r.namespace().name()
                : "";
    }

    private static boolean isLong(Duration age) {
        return age.compareTo(PATIENCE) >= 0;
    }

    /** Returns the age of a note about this very pod. Notes about other pods, or about its predecessor, do not count. */
    private static Optional<Duration> age(Reconciliation r, Step.EvictPod step, Purpose purpose) {
        return EvictionNotes.read(r.resource(), r.now()).stream()
                .filter(e -> e.purpose() == purpose && e.uid().equals(step.uid()))
                .map(EvictionRecord::age)
                .findFirst();
    }
}
