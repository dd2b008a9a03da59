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

/** Makes the calls for the webhook's objects, and turns their failures into {@link WebhookProblem}s. */
final class WebhookCalls {
    static final String REINSTALL = "Install the chart or the manifests again.";

    private WebhookCalls() {}

    /** Returns a client for an {@link ObjectWatch}. */
    static KubernetesClient withoutRetries(KubernetesClient client) {
        return client.newClient(
                        new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                                .withWatchReconnectLimit(0)
                                .withRequestRetryBackoffLimit(0)
                                .build())
                .adapt(KubernetesClient.class);
    }

    /** The resource is generic, because the classes of its API group are left out of the build. */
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

    /** The token must not go to a webhook that calls someone else. */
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

    /** Returns false after a conflict. */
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
