package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads, writes and watches the webhook's Secret and its ValidatingWebhookConfiguration by name. Only one thread may
 * use an instance.
 */
final class Fabric8WebhookCredentialStore implements WebhookCredentialStore, AutoCloseable {
    private final KubernetesClient client;
    private final WebhookSettings settings;
    private final String secretName;
    private final String configurationName;
    private final List<ObjectWatch<?>> watches;
    private Secret secret = new Secret();
    private WebhookCredentials credentials = WebhookCredentials.NONE;
    private String configurationVersion = "";
    private List<Integer> ownWebhooks = List.of();

    Fabric8WebhookCredentialStore(KubernetesClient client, WebhookSettings settings) {
        this.client = client;
        this.settings = settings;
        this.secretName = "The Secret " + settings.namespace() + "/" + settings.secret();
        this.configurationName = "The ValidatingWebhookConfiguration " + settings.configuration();
        KubernetesClient once = WebhookObjectCalls.withoutRetries(client);
        // A failed watch is retried rarely. The RBAC role of an earlier version of the operator lacks the verb "watch",
        // and each refused attempt adds a line to the audit log.
        Duration pause = settings.timing().tokenPeriod();
        this.watches = List.of(
                new ObjectWatch<>(secretName, secret(once), pause),
                new ObjectWatch<>(configurationName, configuration(once), pause));
    }

    /** Opens the watches that are not open. */
    void watch() {
        watches.forEach(ObjectWatch::keepOpen);
    }

    @Override
    public boolean takeChange() {
        boolean changed = false;
        for (ObjectWatch<?> watch : watches) {
            changed |= watch.takeChange();
        }
        return changed;
    }

    /** Any thread may call this. */
    @Override
    public void close() {
        watches.forEach(ObjectWatch::close);
    }

    @Override
    public List<WebhookRegistration> registrations() throws WebhookProblem {
        GenericKubernetesResource read = WebhookObjectCalls.require(configurationName, configuration(client));
        JsonNode webhooks = WebhookObjectCalls.webhooks(client, read);
        List<Integer> own = new ArrayList<>();
        List<WebhookRegistration> registrations = new ArrayList<>();
        for (int i = 0; i < webhooks.size(); i++) {
            JsonNode target = webhooks.get(i).path("clientConfig");
            JsonNode service = target.path("service");
            if (WebhookObjectCalls.callsOperator(webhooks.get(i), settings)) {
                own.add(i);
                registrations.add(new WebhookRegistration(
                        CredentialSecretCodec.decode(target.path("caBundle").asText("")),
                        service.path("path").asText("")));
            }
        }
        if (own.isEmpty()) {
            throw new WebhookProblem("%s has no webhook that calls the Service %s/%s. %s"
                    .formatted(
                            configurationName, settings.namespace(), settings.service(), WebhookObjectCalls.REINSTALL));
        }
        configurationVersion = read.getMetadata().getResourceVersion();
        ownWebhooks = own;
        return registrations;
    }

    @Override
    public WebhookCredentials credentials() throws WebhookProblem {
        Secret read = WebhookObjectCalls.require(secretName, secret(client));
        if (!data(read).equals(data(secret))) {
            credentials = CredentialSecretCodec.read(data(read), credentials);
        }
        secret = read;
        return credentials;
    }

    @Override
    public boolean store(WebhookCredentials changed) throws WebhookProblem {
        Secret written = new SecretBuilder(secret)
                .withData(CredentialSecretCodec.write(data(secret), changed))
                .build();
        return WebhookObjectCalls.write(secretName, "update", () -> {
            secret = client.resource(written).update();
            credentials = CredentialSecretCodec.read(data(secret), changed);
        });
    }

    @Override
    public boolean register(CredentialPlanner.Register step) throws WebhookProblem {
        List<Map<String, String>> patch = new ArrayList<>();
        patch.add(set("/metadata/resourceVersion", configurationVersion));
        for (int index : ownWebhooks) {
            String target = "/webhooks/" + index + "/clientConfig";
            patch.add(set(target + "/service/path", step.path()));
            step.bundle()
                    .ifPresent(bundle -> patch.add(set(target + "/caBundle", CredentialSecretCodec.encode(bundle))));
        }
        String json = client.getKubernetesSerialization().asJson(patch);
        return WebhookObjectCalls.write(
                configurationName, "patch", () -> configuration(client).patch(PatchContext.of(PatchType.JSON), json));
    }

    private static Map<String, String> set(String path, String value) {
        return Map.of("op", "add", "path", path, "value", value);
    }

    private static Map<String, String> data(Secret of) {
        return Objects.requireNonNullElse(of.getData(), Map.of());
    }

    private Resource<Secret> secret(KubernetesClient through) {
        return through.secrets().inNamespace(settings.namespace()).withName(settings.secret());
    }

    private Resource<GenericKubernetesResource> configuration(KubernetesClient through) {
        return WebhookObjectCalls.configuration(through, settings.configuration());
    }
}
