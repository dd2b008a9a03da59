package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads, writes and watches the two objects by name. One thread uses an instance. */
final class Fabric8WebhookObjects implements WebhookObjects, AutoCloseable {
    private static final String REINSTALL = "Install the chart or the manifests again.";

    private final KubernetesClient client;
    private final WebhookSettings settings;
    private final String secretName;
    private final String configurationName;
    private final List<ObjectWatch<?>> watches;
    private Secret secret = new Secret();
    private Credentials credentials = Credentials.NONE;
    private String configurationVersion = "";
    private List<Integer> ownWebhooks = List.of();

    Fabric8WebhookObjects(KubernetesClient client, WebhookSettings settings) {
        this.client = client;
        this.settings = settings;
        this.secretName = "The Secret " + settings.namespace() + "/" + settings.secret();
        this.configurationName = "The ValidatingWebhookConfiguration " + settings.configuration();
        KubernetesClient once = client.newClient(
                        new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                                .withWatchReconnectLimit(0)
                                .withRequestRetryBackoffLimit(0)
                                .build())
                .adapt(KubernetesClient.class);
        // A role of an earlier version lacks the verb, and each refused attempt is a line in the audit log.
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
    public List<Registration> registrations() throws WebhookProblem {
        GenericKubernetesResource read =
                get(configurationName, () -> configuration(client).get());
        JsonNode webhooks = client.getKubernetesSerialization()
                .convertValue(read.getAdditionalProperties(), JsonNode.class)
                .path("webhooks");
        List<Integer> own = new ArrayList<>();
        List<Registration> registrations = new ArrayList<>();
        for (int i = 0; i < webhooks.size(); i++) {
            JsonNode target = webhooks.get(i).path("clientConfig");
            JsonNode service = target.path("service");
            // The token must not go to a webhook that calls someone else.
            if (service.path("namespace").asText().equals(settings.namespace())
                    && service.path("name").asText().equals(settings.service())) {
                own.add(i);
                registrations.add(new Registration(
                        SecretData.decode(target.path("caBundle").asText("")),
                        service.path("path").asText("")));
            }
        }
        if (own.isEmpty()) {
            throw new WebhookProblem("%s has no webhook that calls the Service %s/%s. %s"
                    .formatted(configurationName, settings.namespace(), settings.service(), REINSTALL));
        }
        configurationVersion = read.getMetadata().getResourceVersion();
        ownWebhooks = own;
        return registrations;
    }

    @Override
    public Credentials credentials() throws WebhookProblem {
        Secret read = get(secretName, () -> secret(client).get());
        if (!data(read).equals(data(secret))) {
            credentials = SecretData.read(data(read), credentials);
        }
        secret = read;
        return credentials;
    }

    @Override
    public boolean store(Credentials changed) throws WebhookProblem {
        Secret written = new SecretBuilder(secret)
                .withData(SecretData.write(data(secret), changed))
                .build();
        return write(secretName, "update", () -> {
            secret = client.resource(written).update();
            credentials = SecretData.read(data(secret), changed);
        });
    }

    @Override
    public boolean register(CredentialPlanner.Register step) throws WebhookProblem {
        List<Map<String, String>> patch = new ArrayList<>();
        patch.add(set("/metadata/resourceVersion", configurationVersion));
        for (int index : ownWebhooks) {
            String target = "/webhooks/" + index + "/clientConfig";
            patch.add(set(target + "/service/path", step.path()));
            step.bundle().ifPresent(bundle -> patch.add(set(target + "/caBundle", SecretData.encode(bundle))));
        }
        String json = client.getKubernetesSerialization().asJson(patch);
        return write(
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

    /** The resource is generic, because the classes of its API group are left out of the build. */
    private Resource<GenericKubernetesResource> configuration(KubernetesClient through) {
        return through.genericKubernetesResources(new ResourceDefinitionContext.Builder()
                        .withGroup("admissionregistration.k8s.io")
                        .withVersion("v1")
                        .withKind("ValidatingWebhookConfiguration")
                        .withPlural("validatingwebhookconfigurations")
                        .withNamespaced(false)
                        .build())
                .withName(settings.configuration());
    }

    private static <T> T get(String object, Supplier<T> call) throws WebhookProblem {
        try {
            return Optional.ofNullable(call.get())
                    .orElseThrow(() -> new WebhookProblem(object + " does not exist. " + REINSTALL));
        } catch (KubernetesClientException e) {
            throw problem(object, "get", e);
        }
    }

    private static boolean write(String object, String verb, Runnable call) throws WebhookProblem {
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
