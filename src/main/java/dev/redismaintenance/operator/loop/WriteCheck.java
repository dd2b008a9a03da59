package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PlannedWrite;
import dev.redismaintenance.kubernetes.Quota;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a maintenance before its first change if the API server would refuse a write that it needs. A dry run gets the same answer.
 * Each write is sent as a server-side dry run. That uses up no quota, so for several objects of a kind the ResourceQuotas are read too.
 */
record WriteCheck(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(WriteCheck.class);

    /** Returns the plan, or the same plan with a refusal. For the pods of a drain, the maintenance of the worker has asked. */
    PodPlan ofPod(Reconciliation r, PodPlan plan) throws KubernetesException {
        boolean begins = plan.decision() instanceof Decision.Act act && act.step() instanceof Step.TakeSnapshot;
        boolean ofDrain =
                r.request().requestedBy().isPresent() && r.request().owner().isPresent();
        if ((!begins || ofDrain) && !plansToEnter(r.resource(), plan.decision())) {
            return plan;
        }
        return plan.with(checked(r, NeededWrites.ofPod(r.resource(), plan, r.now()), plan.decision()));
    }

    /** Returns the decision, or a refusal. Once the first pod has begun, each pod checks for itself. */
    Decision ofWorker(Reconciliation r, WorkerObservation seen, Decision decided) throws KubernetesException {
        boolean begins = decided instanceof Decision.Act act
                && (act.step() instanceof Step.CordonNode || act.step() instanceof Step.BeginPod)
                && seen.children().isEmpty()
                && !seen.situation().ours();
        if (!begins && !plansToEnter(r.resource(), decided)) {
            return decided;
        }
        NeededWrites needed = NeededWrites.ofMachine(r.resource(), seen, r.now());
        // a drain waits for the answers, and may begin for some pods only
        return checked(r, r.request().requestedBy().isPresent() ? needed.sample() : needed, decided);
    }

    private static boolean plansToEnter(NodeMaintenance resource, Decision decided) {
        return decided instanceof Decision.Planned && Intent.wants(resource);
    }

    private Decision checked(Reconciliation r, NeededWrites needed, Decision decided) throws KubernetesException {
        String prefix = r.request().dryRun() ? "dry run: it would be refused: " : "";
        return obstacle(r.namespace().name(), needed)
                .<Decision>map(
                        trouble -> new Decision.Refuse(trouble.reason(), prefix + trouble.message(), decided.gates()))
                .orElse(decided);
    }

    Optional<Trouble> obstacle(String namespace, NeededWrites needed) throws KubernetesException {
        try {
            for (PlannedWrite write : needed.writes()) {
                kubernetes.tryWrite(namespace, write);
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return Optional.of(ErrorReporter.forbidden(e));
        }
        return needed.hasSeveralOfAKind()
                ? needed.exceeded(quotas(namespace)).map(message -> new Trouble(Reason.ApiServerRefuses, message))
                : Optional.empty();
    }

    /** The permission is optional. Without it, a quota that has room for only some of the objects shows when it is used up. */
    private List<Quota> quotas(String namespace) throws KubernetesException {
        try {
            return kubernetes.quotas(namespace);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.debug("the room in the ResourceQuotas is not known: {}", e.getMessage());
            return List.of();
        }
    }
}
