package dev.redismaintenance.webhook;

import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.ApiServer;
import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import dev.redismaintenance.operator.support.WriteCounter;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceSpecBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.awaitility.Awaitility;

/**
 * Installs the chart's webhook objects on a real API server, for the pods of one namespace. The Service points to the
 * loopback address, where {@link #start} runs the webhook with the chart's permissions.
 */
public final class InstalledWebhook implements AutoCloseable {
    private static final String PROBE = "webhook-probe";
    private static final int PARALLEL_REQUESTS = 256;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The operator's namespace. */
    public final String home;

    final List<Outcome> answers = new CopyOnWriteArrayList<>();
    /** The requests of all webhooks that {@link #launch} has started. */
    final WriteCounter requests = new WriteCounter();

    private final String namespace;
    private final KubernetesClient admin;
    private final KubernetesClient account;
    final ServiceProxy proxy = new ServiceProxy();
    private final List<HasMetadata> objects;
    private final Map<Webhook, Integer> ports = new HashMap<>();

    public InstalledWebhook(ApiServer api, String namespace) {
        this(api, namespace, "Ignore");
    }

    public InstalledWebhook(ApiServer api, String namespace, String failurePolicy) {
        this.namespace = namespace;
        this.home = namespace + "-operator";
        this.admin = ApiClients.builder()
                .withConfig(new ConfigBuilder(api.config())
                        .withRequestRetryBackoffLimit(0)
                        .withRequestTimeout((int) PATIENCE.toMillis())
                        .withMaxConcurrentRequests(PARALLEL_REQUESTS)
                        .withMaxConcurrentRequestsPerHost(PARALLEL_REQUESTS)
                        .build())
                .build();
        this.account = requests.client(new ConfigBuilder(api.config())
                .withImpersonateUsername("system:serviceaccount:" + home + ":" + Chart.NAME)
                .build());
        String values = """
                watchNamespaces: [%s]
                userRoles: { create: false }
                policies: { create: false }
                automatic: { enabled: true, webhook: { enabled: true, failurePolicy: %s, timeoutSeconds: 10 } }
                """.formatted(namespace, failurePolicy);
        this.objects = onLoopback(Chart.objects(home, values), proxy.port());
        admin.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(home)
                        .endMetadata()
                        .build())
                .create();
        objects.forEach(object -> admin.resource(object).forceConflicts().serverSideApply());
    }

    /** Returns the objects that the webhook needs, with a Service that leads to this port of loopback. */
    public static List<HasMetadata> onLoopback(List<HasMetadata> chart, int port) {
        List<HasMetadata> needed = new ArrayList<>();
        for (HasMetadata object : chart) {
            boolean own = object.getMetadata().getName().contains("-webhook");
            if (own && object instanceof Service service) {
                service.setSpec(new ServiceSpecBuilder()
                        .withType("ExternalName")
                        .withExternalName("localhost")
                        .build());
            } else if (object instanceof ValidatingWebhookConfiguration configuration) {
                configuration
                        .getWebhooks()
                        .forEach(entry -> entry.getClientConfig().getService().setPort(port));
            }
            if (own || object instanceof ServiceAccount) {
                needed.add(object);
            }
        }
        return needed;
    }

    public static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the webhook of one operator pod, and waits until the API server calls that webhook. */
    public Webhook start(Function<Disruption, Optional<String>> policy) {
        return ready(launch(policy, WebhookSettings.Timing.DEFAULT, Optional.empty()));
    }

    Webhook launch(
            Function<Disruption, Optional<String>> policy, WebhookSettings.Timing timing, Optional<Path> certificate) {
        return launch(policy, timing, certificate, FailClosedWorkloads.NONE);
    }

    Webhook launch(
            Function<Disruption, Optional<String>> policy,
            WebhookSettings.Timing timing,
            Optional<Path> certificate,
            FailClosedWorkloads workloads) {
        int port = freePort();
        WebhookSettings settings = new WebhookSettings(
                home,
                name(ValidatingWebhookConfiguration.class),
                name(Service.class),
                name(Secret.class),
                certificate,
                ServiceProxy.HOST,
                port,
                timing);
        DisruptionPolicy probed =
                Policies.of(asked -> List.of(PROBE, WebhookWarmUp.POD).contains(asked.pod())
                        ? Optional.of(PROBE + " is held")
                        : policy.apply(asked));
        Webhook webhook = Webhook.start(account, settings, probed, answers::add, workloads);
        ports.put(webhook, port);
        return webhook;
    }

    Webhook ready(Webhook webhook) {
        Awaitility.await().atMost(PATIENCE).until(webhook::health, Webhook.Health::ready);
        addEndpoint(port(webhook));
        awaitCalled();
        return webhook;
    }

    /**
     * Adds an endpoint to the Service, for a webhook that the test runs itself, such as the webhook of the packaged
     * operator.
     */
    public void addEndpoint(int port) {
        proxy.endpoints.add(port);
    }

    void awaitCalled() {
        Awaitility.await("the API server calls the webhook")
                .atMost(PATIENCE)
                .until(() -> evict(PROBE, true).getMessage(), message -> message.contains(PROBE + " is held"));
    }

    /** Evicts a pod that is held or does not exist, and returns the error. */
    KubernetesClientException evict(String pod, boolean dryRun) {
        EvictionBuilder eviction = new EvictionBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(pod)
                .endMetadata();
        if (dryRun) {
            eviction.withDeleteOptions(
                    new DeleteOptionsBuilder().withDryRun("All").build());
        }
        try {
            String answer = admin.raw(
                    "/api/v1/namespaces/" + namespace + "/pods/" + pod + "/eviction", "POST", eviction.build());
            return new KubernetesClientException("no error: " + answer);
        } catch (KubernetesClientException e) {
            return e;
        }
    }

    /**
     * Sends a dry-run eviction as the operator's own account, and returns the message of the answer. The webhook
     * refuses this dry run for a pod that it would hold.
     */
    String probe(String pod) {
        var config = new ConfigBuilder(admin.getConfiguration())
                .withImpersonateUsername("system:serviceaccount:" + home + ":" + Chart.NAME)
                .withImpersonateGroups("system:masters")
                .build();
        try (KubernetesClient operator = ApiClients.builder().withConfig(config).build()) {
            return operator.raw(
                    "/api/v1/namespaces/" + namespace + "/pods/" + pod + "/eviction?dryRun=All",
                    "POST",
                    new EvictionBuilder()
                            .withNewMetadata()
                            .withName(pod)
                            .endMetadata()
                            .build());
        } catch (KubernetesClientException e) {
            return e.getMessage();
        }
    }

    int port(Webhook webhook) {
        return ports.get(webhook);
    }

    /** Removes the webhook from the endpoints of the Service, as Kubernetes does with a terminating pod. */
    void removeEndpoint(Webhook webhook) {
        proxy.endpoints.remove(/* element */ ports.get(webhook));
    }

    public void stop(Webhook webhook) {
        removeEndpoint(webhook);
        ports.remove(webhook);
        webhook.close();
    }

    /**
     * Removes the verb {@code watch} from the operator's RBAC roles, to imitate roles that an earlier version
     * installed.
     */
    void forbidWatches() {
        Chart.of(Role.class, objects).forEach(role -> forbidWatches(role, role.getRules()));
        Chart.of(ClusterRole.class, objects).forEach(role -> forbidWatches(role, role.getRules()));
    }

    private void forbidWatches(HasMetadata role, List<PolicyRule> rules) {
        rules.forEach(rule -> rule.getVerbs().remove("watch"));
        admin.resource(role).update();
    }

    Resource<Secret> secret() {
        return admin.secrets().inNamespace(home).withName(name(Secret.class));
    }

    Resource<ValidatingWebhookConfiguration> configuration() {
        return admin.resources(ValidatingWebhookConfiguration.class)
                .withName(name(ValidatingWebhookConfiguration.class));
    }

    String secondName() {
        return name(ValidatingWebhookConfiguration.class) + "-held";
    }

    Resource<ValidatingWebhookConfiguration> second() {
        return admin.resources(ValidatingWebhookConfiguration.class).withName(secondName());
    }

    WebhookClientConfig clientConfig() {
        return configuration().get().getWebhooks().get(0).getClientConfig();
    }

    /** Replaces the stored object with the chart's object, as {@code helm upgrade --force} does. */
    void replace(Class<? extends HasMetadata> kind) {
        Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            Resource<? extends HasMetadata> resource =
                    admin.resource(Chart.of(kind, objects).get(0));
            return (resource.get() == null ? resource.create() : resource.update()) != null;
        });
    }

    String name(Class<? extends HasMetadata> kind) {
        return Chart.of(kind, objects).get(0).getMetadata().getName();
    }

    @Override
    public void close() {
        ports.keySet().forEach(Webhook::close);
        objects.forEach(object -> admin.resource(object).delete());
        proxy.close();
        account.close();
        admin.close();
    }
}
