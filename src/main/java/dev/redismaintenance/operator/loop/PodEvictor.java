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
 * Carries out the evictions of one pass over a cluster.
 *
 * <ol>
 * <li>A person's maintenance deletes the pod if a PodDisruptionBudget refuses it for {@link EvictionPolicy#BUDGET_TIME}, unless the
 * settings forbid that. A budget only counts pods, and refuses for ever if pods that were evicted earlier fit on no other worker.
 * <li>A budget may let the pods leave or return only one by one. Its refusal does not count while another pod of the worker is starting.
 * <li>An automatic maintenance never deletes a pod. Nobody has asked it to override the budget, which would stop the drain anyway.
 * </ol>
 */
final class PodEvictor {
    private static final Logger LOG = LoggerFactory.getLogger(PodEvictor.class);

    private final Kubernetes kubernetes;
    private final EvictionSettings settings;
    private final LoopListener listener;
    private final Clock clock;
    private boolean evicted;
    /** The budget has refused a pod while another one was starting. It would refuse the next one too. */
    private boolean exhausted;

    PodEvictor(Kubernetes kubernetes, EvictionSettings settings, LoopListener listener, Clock clock) {
        this.kubernetes = kubernetes;
        this.settings = settings;
        this.listener = listener;
        this.clock = clock;
    }

    /** Returns empty if the pod was evicted, or else a wait or a refusal. */
    Optional<Decision> evict(Reconciliation r, Wish wish, Decision.Act act) throws KubernetesException {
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

    private Optional<Decision> request(Reconciliation r, Wish wish, Step.EvictPod step) throws KubernetesException {
        // the pod may have been recreated under another name
        PodFacts pod = wish.situation().pod().orElseThrow();
        String namespace = r.namespace().name();
        Decision awaitOthers = Decisions.wait(
                Reason.EvictingPods,
                "pod " + step.pod() + " is evicted when its budget allows it; other pods are starting");
        if (exhausted) {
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
        exhausted = evicted || new RequestedEviction(wish).awaitsStart(step.purpose());
        if (exhausted) {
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
                        ? Decisions.refuse(Reason.BudgetRefuses, message + nextStep(worker))
                        : Decisions.wait(Reason.BudgetRefuses, message + outlook(worker)));
    }

    private boolean mayDelete(MaintenanceRequest worker) {
        return settings.deleteAfterRefusal() && !worker.automatic();
    }

    /**
     * Notes the eviction as the webhook does, and returns whether the pod is still closed. A maintenance opens a pod before it reads that
     * note. So either the eviction is not sent, or the pod takes nothing over while it may be under way.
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

    /** The advice is not to delete the pod, because the pod may serve again by the time that somebody follows it. */
    private static String nextStep(MaintenanceRequest worker) {
        return worker.wants()
                ? ". The operator does not delete it, and continues when the budget allows the eviction. Bring back the other pods "
                        + "that the budget counts, or let the budget allow more"
                : "";
    }
}
