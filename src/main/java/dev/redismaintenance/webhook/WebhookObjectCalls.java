package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.Gettable;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.Optional;

/**
 * Calls the API server for the webhook's Secret and configurations, and turns failures into {@link WebhookProblem}s.
 */
final class WebhookObjectCalls {
    static final String REINSTALL = "Install the chart or the manifests again.";

    private WebhookObjectCalls() {}

    /** Returns a client that neither retries requests nor reconnects watches, as an {@link ObjectWatch} requires. */
    static KubernetesClient withoutRetries(KubernetesClient client) {
        return client.newClient(
                        new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                                .withWatchReconnectLimit(0)
                                .withRequestRetryBackoffLimit(0)
                                .build())
                .adapt(KubernetesClient.class);
    }

    /** Returns the configuration as a generic resource, because the build omits fabric8's classes for its API group. */
    static Resource<GenericKubernetesResource> configuration(KubernetesClient client, String name) {
        return client.genericKubernetesResources(new ResourceDefinitionContext.Builder()
                        .withGroup("admissionregistration.k8s.io")
                        .withVersion("v1")
                        .withKind("ValidatingWebhookConfiguration")
                        .withPlural("validatingwebhookconfigurations")
                        .withNamespaced(false)
                        .build())
                .withName(name);
    }

    static JsonNode webhooks(KubernetesClient client, GenericKubernetesResource configuration) {
        return client.getKubernetesSerialization()
                .convertValue(configuration.getAdditionalProperties(), JsonNode.class)
                .path("webhooks");
    }

    /**
     * Returns whether this entry of a configuration calls the operator's Service. The token must not be written into
     * any other entry, because the API server would send the token to that other service.
     */
    static boolean callsOperator(JsonNode webhook, WebhookSettings settings) {
        JsonNode service = webhook.path("clientConfig").path("service");
        return service.path("namespace").asText().equals(settings.namespace())
                && service.path("name").asText().equals(settings.service());
    }

    static <T> T require(String object, Gettable<T> resource) throws WebhookProblem {
        return get(object, resource).orElseThrow(() -> new WebhookProblem(object + " does not exist. " + REINSTALL));
    }

    static <T> Optional<T> get(String object, Gettable<T> resource) throws WebhookProblem {
        try {
            return Optional.ofNullable(resource.get());
        } catch (KubernetesClientException e) {
            throw problem(object, "get", e);
        }
    }

    /** Runs the write, and returns false if it has failed with a conflict. */
    static boolean write(String object, String verb, Runnable call) throws WebhookProblem {
        try {
            call.run();
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
                return false;
            }
            throw problem(object, verb, e);
        }
    }

    private static WebhookProblem problem(String object, String verb, KubernetesClientException e) {
        String cause = e.getStatus() == null
                ? Objects.requireNonNullElse(e.getCause(), e).toString()
                : e.getStatus().getMessage();
        String next = e.getCode() == HttpURLConnection.HTTP_FORBIDDEN
                ? "Allow the operator to " + verb + " it."
                : "The operator tries again.";
        return new WebhookProblem("%s is out of reach (%s): %s. %s".formatted(object, verb, cause, next));
    }
}
