package dev.redismaintenance.kubernetes.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WebhookScope;
import dev.redismaintenance.kubernetes.scheduling.Selectors;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads whether the ValidatingWebhookConfiguration covers a namespace, to explain why an eviction was not refused. With
 * {@code failurePolicy: Ignore}, there are two causes that look the same to a client: the namespace is excluded, or the
 * API server could not call the webhook.
 */
record WebhookScopeReader(KubernetesClient client, String configuration) {
    private static final String NAME_LABEL = "kubernetes.io/metadata.name";
    private static final String OWN_CONDITIONS = "redis-maintenance.dev/";
    private static final String RESOURCE = "validatingwebhookconfigurations";

    /** Reads the configuration as a generic resource, because the build omits fabric8's classes for its API group. */
    WebhookScope of(String namespace) throws KubernetesException {
        ResourceDefinitionContext kind = new ResourceDefinitionContext.Builder()
                .withGroup("admissionregistration.k8s.io")
                .withVersion("v1")
                .withKind("ValidatingWebhookConfiguration")
                .withPlural(RESOURCE)
                .withNamespaced(false)
                .build();
        Optional<JsonNode> webhook = ApiCalls.get(
                        RESOURCE, client.genericKubernetesResources(kind).withName(configuration))
                .map(found -> client.getKubernetesSerialization()
                        .convertValue(found.getAdditionalProperties(), JsonNode.class))
                .map(fields -> fields.path("webhooks").get(0));
        return webhook.isEmpty() ? WebhookScope.NO_CONFIGURATION : scope(webhook.get(), namespace);
    }

    private WebhookScope scope(JsonNode webhook, String namespace) throws KubernetesException {
        LabelSelector whole = Optional.ofNullable(webhook.get("namespaceSelector"))
                .map(json -> client.getKubernetesSerialization().convertValue(json, LabelSelector.class))
                .orElseGet(LabelSelector::new);
        Optional<Map<String, String>> labels = labels(namespace);
        LabelSelector known = labels.isPresent() ? whole : aboutName(whole);
        if (!Selectors.matches(known, labels.orElse(Map.of(NAME_LABEL, namespace)))) {
            return WebhookScope.EXCLUDED;
        }
        boolean narrowed = !known.equals(whole)
                || !webhook.path("objectSelector").isEmpty()
                || webhook.path("matchConditions").findValuesAsText("name").stream()
                        .anyMatch(name -> !name.startsWith(OWN_CONDITIONS));
        return narrowed ? WebhookScope.UNDECIDED : WebhookScope.SELECTED;
    }

    private static LabelSelector aboutName(LabelSelector whole) {
        Map<String, String> labels = new HashMap<>(whole.getMatchLabels());
        labels.keySet().retainAll(Set.of(NAME_LABEL));
        return new LabelSelector(
                whole.getMatchExpressions().stream()
                        .filter(rule -> rule.getKey().equals(NAME_LABEL))
                        .toList(),
                labels);
    }

    /**
     * Returns the labels of the namespace, or empty if they cannot be read. An operator that serves only some
     * namespaces has no permission to read Namespaces.
     */
    private Optional<Map<String, String>> labels(String namespace) throws KubernetesException {
        try {
            return ApiCalls.call("list", "namespaces", client.namespaces().withField("metadata.name", namespace)::list)
                    .getItems()
                    .stream()
                    .findFirst()
                    .map(Selectors::labels);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return Optional.empty();
        }
    }
}
