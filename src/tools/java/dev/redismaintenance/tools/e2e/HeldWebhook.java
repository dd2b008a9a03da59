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
     * How long to wait after the first refused eviction until the pod is safe from a webhook outage. The operator needs
     * about a second to add the pod to the configuration that fails closed.
     */
    static final Duration DELAY = Duration.ofSeconds(3);

    private HeldWebhook() {}

    static Optional<ValidatingWebhookConfiguration> configuration(KubernetesClient client) {
        return Optional.ofNullable(client.resources(ValidatingWebhookConfiguration.class)
                .withName(NAME)
                .get());
    }

    /**
     * Runs the documented emergency command, which empties this configuration so that held pods can stop while the
     * operator is down.
     */
    static void empty() {
        Kube.typed("patch", "validatingwebhookconfiguration", NAME, "--type=merge", "-p", "{\"webhooks\":null}");
    }
}
