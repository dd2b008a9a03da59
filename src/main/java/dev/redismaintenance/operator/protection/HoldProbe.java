package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.EvictionProbe;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.ProtectionApi;
import dev.redismaintenance.operator.drains.DrainSettings;
import java.util.List;

/** Uses dry-run evictions to find out whether the webhook or the closed budget really holds the pods of a cluster. */
record HoldProbe(ProtectionApi api, DrainSettings settings) {
    Judgement of(String namespace, List<OptedInWorkload> workloads) throws KubernetesException {
        boolean webhook = settings.webhookIn(namespace).isPresent();
        // One pod per workload is enough to test the webhook, which cannot select pods by their labels. A budget does
        // select by labels, so every ready pod is tested.
        List<PodFacts> pods = workloads.stream()
                .flatMap(workload -> workload.pods().stream()
                        .filter(pod -> isHoldable(pod) && (webhook || pod.ready()))
                        .limit(webhook ? 1 : Long.MAX_VALUE))
                .toList();
        if (pods.isEmpty()) {
            return Judgement.of(ProtectionReason.NoRunningPod);
        }
        EvictionProbe.Answer expected =
                webhook ? EvictionProbe.Answer.HELD_BY_WEBHOOK : EvictionProbe.Answer.HELD_BY_CLOSED_BUDGET;
        for (PodFacts pod : pods) {
            EvictionProbe probe = api.probe(namespace, pod.name());
            if (probe.answer() != expected) {
                return notHeld(namespace, pod, probe);
            }
        }
        return Judgement.of(webhook ? ProtectionReason.HeldByWebhook : ProtectionReason.HeldByBudget);
    }

    private static boolean isHoldable(PodFacts pod) {
        return pod.running()
                && !pod.terminating()
                && !pod.leave().drainable()
                && pod.mark().isEmpty();
    }

    /**
     * Explains why the pod is not held as expected. Where the webhook is enabled, a closed budget does not count as
     * protection. A cordon alone starts no maintenance there, so the budget would block the drain for ever.
     */
    private Judgement notHeld(String namespace, PodFacts pod, EvictionProbe probe) throws KubernetesException {
        if (probe.answer() == EvictionProbe.Answer.UNCLEAR) {
            return Judgement.ofFailure(
                    "the API server refuses a dry-run eviction of pod " + pod.name() + ": " + probe.sentence());
        }
        if (probe.answer() == EvictionProbe.Answer.WEBHOOK_FAILED) {
            return Judgement.of(
                    ProtectionReason.WebhookUnreachable, "Pod " + pod.name() + " fails closed, so its evictions fail.");
        }
        String detail = "Pod " + pod.name() + " could be evicted without a handover.";
        if (settings.webhookIn(namespace).isEmpty()) {
            return Judgement.of(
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
        return Judgement.of(
                reason,
                probe.answer() == EvictionProbe.Answer.NOT_HELD
                        ? detail
                        : "The closed budget would block a drain for good.");
    }
}
