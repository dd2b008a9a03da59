package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.ProtectedClusterApi;
import dev.redismaintenance.operator.drains.DrainSettings;
import java.util.List;

/**
 * Tests with dry-run evictions whether a drain would really be held until the operator has failed over. The eviction
 * should be refused by the webhook or, without one, by a PodDisruptionBudget that holds the pods in its place.
 */
record DryRunEvictionCheck(ProtectedClusterApi api, DrainSettings settings) {
    ConditionResult of(String namespace, List<OptedInWorkload> workloads) throws KubernetesException {
        boolean webhook = settings.webhookIn(namespace).isPresent();
        // One pod per workload is enough to test the webhook, which cannot select pods by their labels. A budget does
        // select by labels, so every ready pod is tested.
        List<PodFacts> pods = workloads.stream()
                .flatMap(workload -> workload.pods().stream()
                        .filter(pod -> isHoldable(pod) && (webhook || pod.ready()))
                        .limit(webhook ? 1 : Long.MAX_VALUE))
                .toList();
        if (pods.isEmpty()) {
            return ConditionResult.of(ProtectionReason.NoRunningPod);
        }
        DryRunEvictionResult.Answer expected = webhook
                ? DryRunEvictionResult.Answer.HELD_BY_WEBHOOK
                : DryRunEvictionResult.Answer.HELD_BY_CLOSED_BUDGET;
        for (PodFacts pod : pods) {
            DryRunEvictionResult probe = api.probe(namespace, pod.name());
            if (probe.answer() != expected) {
                return notHeld(namespace, pod, probe);
            }
        }
        return ConditionResult.of(webhook ? ProtectionReason.HeldByWebhook : ProtectionReason.HeldByBudget);
    }

    private static boolean isHoldable(PodFacts pod) {
        return pod.running()
                && !pod.terminating()
                && !pod.leave().drainable()
                && pod.mark().isEmpty();
    }

    /**
     * Explains why the dry-run eviction of the pod was not refused as expected. If the webhook is enabled, a refusal by
     * a PodDisruptionBudget is no protection. Only a call of the webhook starts the failover then, so the budget alone
     * would block a drain for ever.
     */
    private ConditionResult notHeld(String namespace, PodFacts pod, DryRunEvictionResult probe)
            throws KubernetesException {
        if (probe.answer() == DryRunEvictionResult.Answer.UNCLEAR) {
            return ConditionResult.ofFailure(
                    "the API server refuses a dry-run eviction of pod " + pod.name() + ": " + probe.sentence());
        }
        if (probe.answer() == DryRunEvictionResult.Answer.WEBHOOK_FAILED) {
            return ConditionResult.of(
                    ProtectionReason.WebhookUnreachable, "Pod " + pod.name() + " fails closed, so its evictions fail.");
        }
        String detail = "Pod " + pod.name() + " could be evicted without a handover.";
        if (settings.webhookIn(namespace).isEmpty()) {
            return ConditionResult.of(
                    settings.webhook().isEmpty()
                            ? ProtectionReason.NoWebhookOrBudget
                            : ProtectionReason.OutsideWebhookSelectors,
                    detail);
        }
        ProtectionReason reason = switch (api.webhookScope(namespace)) {
            case SELECTED -> ProtectionReason.WebhookUnreachable;
            case EXCLUDED -> ProtectionReason.OutsideWebhookSelectors;
            case UNDECIDED -> ProtectionReason.WebhookNotCalled;
            case NO_CONFIGURATION -> ProtectionReason.WebhookMissing;
        };
        return ConditionResult.of(
                reason,
                probe.answer() == DryRunEvictionResult.Answer.NOT_HELD
                        ? detail
                        : "The closed budget would block a drain for good.");
    }
}
