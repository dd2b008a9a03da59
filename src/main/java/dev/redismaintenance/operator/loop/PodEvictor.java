package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
import java.time.Clock;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evicts pods for one reconciliation pass of a cluster, and handles the refusals of PodDisruptionBudgets.
 *
 * <ol>
 * <li>A manual maintenance deletes the pod if a budget has refused the eviction for {@link EvictionPolicy#BUDGET_TIME},
 *     unless the operator's settings forbid the deletion. A budget only counts pods, so it refuses for ever if the pods
 *     that were evicted earlier fit on no other worker.
 * <li>A budget may allow only one eviction at a time. A refusal therefore does not count while another evicted pod of
 *     the worker is still starting.
 * <li>An automatic maintenance never deletes a pod. Nobody has asked it to override the budget, and the budget would
 *     stop the drain anyway.
 * </ol>
 */
final class PodEvictor {
    private static final Logger LOG = LoggerFactory.getLogger(PodEvictor.class);

    private final Kubernetes kubernetes;
    private final EvictionSettings settings;
    private final ReconciliationListener listener;
    private final Clock clock;
    private boolean evicted;
    /**
     * Whether the budget has refused an eviction while another pod was starting. The budget would refuse further
     * evictions too, so this pass tries no more.
     */
    private boolean budgetExhausted;

    PodEvictor(Kubernetes kubernetes, EvictionSettings settings, ReconciliationListener listener, Clock clock) {
        this.kubernetes = kubernetes;
        this.settings = settings;
        this.listener = listener;
        this.clock = clock;
    }

    /** Returns empty if the pod was evicted or deleted. Otherwise it returns the wait or the refusal to report. */
    Optional<Decision> evict(MaintenanceInPass r, PodDecisionInput wish, Decision.Act act) throws KubernetesException {
        try {
            Optional<Decision> instead = request(r, wish, (Step.EvictPod) act.step());
            if (instead.isEmpty()) {
                evicted = true;
                r.memory().log().step(act);
                listener.decided(r.resource(), act);
            }
            return instead;
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return Optional.of(ErrorReporter.forbidden(e).refusal());
        }
    }

    private Optional<Decision> request(MaintenanceInPass r, PodDecisionInput wish, Step.EvictPod step)
            throws KubernetesException {
        // the pod may have been recreated under another name
        PodFacts pod = wish.situation().pod().orElseThrow();
        String namespace = r.namespace().name();
        Decision awaitOthers = Decisions.wait(
                Reason.EvictingPods,
                "pod " + step.pod() + " is evicted when its budget allows it; other pods are starting");
        if (budgetExhausted) {
            return Optional.of(awaitOthers);
        }
        if (!admit(namespace, pod)) {
            return Optional.of(Decisions.wait(
                    Reason.EvictingPods, "pod " + step.pod() + " is not evicted yet: it has just changed"));
        }
        EvictionResult eviction = kubernetes.evict(namespace, pod.name(), step.uid());
        if (eviction.answer() != EvictionResult.Answer.REFUSED_BY_BUDGET) {
            return Optional.empty();
        }
        budgetExhausted = evicted || new PodEvictionDecider(wish).awaitsStart(step.purpose());
        if (budgetExhausted) {
            return Optional.of(awaitOthers);
        }
        MaintenanceRequest worker = wish.asked().root();
        boolean lasts = wish.asked().isStalledBy(Reason.BudgetRefuses)
                || r.memory().phases().waitedFor(Reason.BudgetRefuses, r.now()).compareTo(EvictionPolicy.BUDGET_TIME)
                        >= 0;
        if (lasts && mayDelete(worker)) {
            LOG.info(
                    "pod {} is deleted, since a budget goes on refusing its eviction: {}",
                    pod.name(),
                    eviction.message());
            kubernetes.deletePod(namespace, pod.name(), step.uid());
            return Optional.empty();
        }
        String message = "pod " + step.pod() + " cannot be evicted: " + eviction.message() + ". It serves nothing";
        return Optional.of(
                lasts
                        ? Decisions.refuse(Reason.BudgetRefuses, message + advice(worker))
                        : Decisions.wait(Reason.BudgetRefuses, message + outlook(worker)));
    }

    private boolean mayDelete(MaintenanceRequest worker) {
        return settings.deleteAfterRefusal() && !worker.automatic();
    }

    /**
     * Records the coming eviction on the pod, and then returns whether the pod is still in maintenance.
     *
     * <p>The maintenance could end at the same moment, and make the pod a primary again just as it is evicted. An
     * ending maintenance first takes the pod out of maintenance, and then looks for this record. So at least one of the
     * two sees the write of the other, and holds back.
     */
    private boolean admit(String namespace, PodFacts pod) throws KubernetesException {
        kubernetes.recordAdmission(namespace, pod, Optional.of(clock.instant()));
        return kubernetes.pod(namespace, pod.name()).filter(PodFacts::closed).isPresent();
    }

    private String outlook(MaintenanceRequest worker) {
        String ifItLasts = ". If this lasts for " + EvictionPolicy.BUDGET_TIME.toSeconds() + " s, ";
        if (mayDelete(worker)) {
            return ifItLasts + "the operator deletes it";
        }
        return worker.wants() ? ". The operator tries again" : ifItLasts + "the pod returns to service where it is";
    }

    /**
     * Returns the advice for a budget that keeps refusing. The advice never suggests deleting the pod, because the pod
     * may serve again by the time that somebody follows it.
     */
    private static String advice(MaintenanceRequest worker) {
        return worker.wants()
                ? ". The operator does not delete it, and continues when the budget allows the eviction. Bring back the other pods "
                        + "that the budget counts, or let the budget allow more"
                : "";
    }
}
