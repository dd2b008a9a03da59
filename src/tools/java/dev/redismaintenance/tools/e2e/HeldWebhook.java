package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.Optional;

/** The second ValidatingWebhookConfiguration, whose entries keep held pods from stopping when a call fails. */
final class HeldWebhook {
    static final String NAME = Chart.NAME + "-webhook-held";
    /** The operator needs about a second after the first refusal to write the entry. A call can fail open until then. */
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
