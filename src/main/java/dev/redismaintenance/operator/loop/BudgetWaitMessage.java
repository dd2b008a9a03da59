package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.DisruptionBudgetReader;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.observe.WorkerObserver;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.machine.DrainForecast;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds to the status of a worker that its drain waits for a PodDisruptionBudget, although the operator has released the pods. */
record BudgetWaitMessage(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetWaitMessage.class);

    /** Most drains end within this time (measured), so the operator does not read the PodDisruptionBudgets for them. */
    private static final Duration USUAL_DRAIN = Duration.ofSeconds(15);

    Decision addTo(Decision decision, MaintenanceInPass r, WorkerObservation seen) {
        NodeMaintenance worker = r.resource();
        boolean late = WorkerObserver.sinceLastPod(seen.children(), r.now()).compareTo(USUAL_DRAIN) >= 0;
        if (!late
                || !MaintenanceIntent.wants(worker)
                || MaintenanceIntent.dryRun(worker)
                || !(decision instanceof Decision.Wait || decision instanceof Decision.Done)) {
            return decision;
        }
        // Without the webhook, the operator cannot see whether the drain has tried to evict a pod.
        boolean noWebhook = AutomaticMaintenance.is(worker)
                && AutomaticMaintenance.requestedBy(worker).isEmpty();
        String name = worker.getSpec().getNodeName();
        try {
            List<PodFacts> refused = kubernetes.pods(r.namespace().name()).stream()
                    .filter(pod -> pod.isOn(name) && pod.leave().released() && !pod.terminating())
                    .filter(pod -> noWebhook || pod.leave().admitted().isPresent())
                    .toList();
            Optional<DrainForecast> held = refused.isEmpty()
                    ? Optional.empty()
                    : new DisruptionBudgetReader(kubernetes, r.namespace().name(), !noWebhook).of(name, refused);
            // A worker that is ready keeps saying so. A refusal keeps its own next step, which the budget does not
            // replace.
            String ready = decision instanceof Decision.Done ? decision.message() + "; " : "";
            return held.map(why -> decision.saying(ready + "the drain waits, because " + why.message()))
                    .orElse(decision);
        } catch (KubernetesException e) {
            LOG.debug("the budgets of worker {} are not known: {}", name, e.getMessage());
            return decision;
        }
    }
}
