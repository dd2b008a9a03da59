package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;

/**
 * The operator's second ValidatingWebhookConfiguration. It has entries for the protected pods, so that the API server
 * refuses to stop these pods when a call of the webhook fails.
 */
final class HeldWebhook {
    static final String NAME = Chart.NAME + "-webhook-held";
    static final String FAILED_CALL = "held.redis-maintenance.dev\": failed to call webhook";
    /**
     * How long to wait after the first refused eviction until the pod is safe from a webhook outage. The operator needs
     * about a second to add the pod to the configuration that fails closed.
     */
    static final Duration DELAY = Duration.ofSeconds(3);

    private HeldWebhook() {}

    static boolean selects(KubernetesClient client) {
        return !client.resources(ValidatingWebhookConfiguration.class)
                .withName(NAME)
                .require()
                .getWebhooks()
                .isEmpty();
    }

    /** Runs kubectl in the namespace of the servers, and fails unless it ends with a failed call of these entries. */
    static void requireFailure(String... arguments) {
        Cli.say("$ kubectl %s", String.join(" ", arguments));
        try {
            Kube.in(arguments);
        } catch (IllegalStateException e) {
            if (!e.getMessage().contains(FAILED_CALL)) {
                throw e;
            }
            Cli.say("# the call of the webhook has failed, and the request with it");
            return;
        }
        throw new IllegalStateException(
                "kubectl " + String.join(" ", arguments) + " has passed although no operator answered");
    }

    /** Runs the documented command for an operator whose namespace was deleted. */
    static void deleteBoth() {
        Kube.typed("delete", "validatingwebhookconfiguration", Chart.NAME + "-webhook", NAME);
    }

    /**
     * Runs the documented emergency command, which empties this configuration so that held pods can stop while the
     * operator is down.
     */
    static void empty() {
        Kube.typed("patch", "validatingwebhookconfiguration", NAME, "--type=merge", "-p", "{\"webhooks\":null}");
    }
}
