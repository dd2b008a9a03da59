package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.Optional;

/**
 * The operator's second ValidatingWebhookConfiguration. It has entries for the held pods, so that the API server
 * refuses to stop these pods when a call of the webhook fails.
 */
final class HeldWebhook {
    static final String NAME = Chart.NAME + "-webhook-held";
    /**
     * The operator writes the entry for a pod about a second after the first refusal. Until then, a failed call lets
     * the pod stop.
     */
    static final Duration DELAY = Duration.ofSeconds(3);

    private HeldWebhook() {}

    static Optional<ValidatingWebhookConfiguration> configuration(KubernetesClient client) {
        return Optional.ofNullable(client.resources(ValidatingWebhookConfiguration.class)
                .withName(NAME)
                .get());
    }

    /** Runs the manual's command that frees the pods without the operator. */
    static void empty() {
        Kube.typed("patch", "validatingwebhookconfiguration", NAME, "--type=merge", "-p", "{\"webhooks\":null}");
    }
}
