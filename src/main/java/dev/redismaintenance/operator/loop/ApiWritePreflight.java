package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PlannedWrite;
import dev.redismaintenance.kubernetes.ResourceQuotaLimit;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a maintenance before its first change if the API server would refuse a write that the maintenance needs. A
 * NodeMaintenance with {@code dryRun} gets the same answer.
 *
 * <p>Each write is tested as a server-side dry run. Such a dry run uses up no quota, so the ResourceQuotas are read too
 * if the maintenance needs several objects of one kind.
 */
record ApiWritePreflight(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(ApiWritePreflight.class);

    /**
     * Tests with dry runs whether the API server accepts the writes that a pod's maintenance needs. Returns the plan
     * unchanged if it does, and otherwise a refusal. For the pods of a drain, {@link #ofWorker} has already done this.
     */
    PodPlan ofPod(MaintenanceInPass r, PodPlan plan) throws KubernetesException {
        boolean begins = plan.decision() instanceof Decision.Act act && act.step() instanceof Step.TakeSnapshot;
        boolean ofDrain =
                r.request().requestedBy().isPresent() && r.request().owner().isPresent();
        if ((!begins || ofDrain) && !plansToEnter(r.resource(), plan.decision())) {
            return plan;
        }
        return plan.with(checked(r, RequiredApiWrites.ofPod(r.resource(), plan, r.now()), plan.decision()));
    }

    /**
     * Tests with dry runs whether the API server accepts the writes that a worker's maintenance needs. Returns the
     * decision unchanged if it does, and otherwise a refusal. The test runs only before work on the first pod begins.
     */
    Decision ofWorker(MaintenanceInPass r, WorkerObservation seen, Decision decided) throws KubernetesException {
        boolean begins = decided instanceof Decision.Act act
                && (act.step() instanceof Step.CordonNode || act.step() instanceof Step.BeginPod)
                && seen.children().isEmpty()
                && !seen.situation().ours();
        if (!begins && !plansToEnter(r.resource(), decided)) {
            return decided;
        }
        RequiredApiWrites needed = RequiredApiWrites.ofMachine(r.resource(), seen, r.now());
        // For a drain, test only one write of each kind, because each test is an API call that delays the drain.
        return checked(r, r.request().requestedBy().isPresent() ? needed.sample() : needed, decided);
    }

    private static boolean plansToEnter(NodeMaintenance resource, Decision decided) {
        return decided instanceof Decision.Planned && MaintenanceIntent.wants(resource);
    }

    private Decision checked(MaintenanceInPass r, RequiredApiWrites needed, Decision decided)
            throws KubernetesException {
        String prefix = r.request().dryRun() ? "dry run: it would be refused: " : "";
        return obstacle(r.namespace().name(), needed)
                .<Decision>map(
                        trouble -> new Decision.Refuse(trouble.reason(), prefix + trouble.message(), decided.gates()))
                .orElse(decided);
    }

    Optional<Trouble> obstacle(String namespace, RequiredApiWrites needed) throws KubernetesException {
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

    /**
     * Returns no quotas if the operator lacks the optional permission to read them. A quota with room for only some of
     * the objects is then noticed only when it is used up.
     */
    private List<ResourceQuotaLimit> quotas(String namespace) throws KubernetesException {
        try {
            return kubernetes.quotas(namespace);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.debug("the room in the ResourceQuotas is not known: {}", e.getMessage());
            return List.of();
        }
    }
}
