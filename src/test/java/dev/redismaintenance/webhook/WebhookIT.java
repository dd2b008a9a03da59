package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.operator.support.LonePod;
import dev.redismaintenance.server.Certificates;
import dev.redismaintenance.webhook.WebhookSettings.Timing;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real API server calls the webhook, which has the chart's objects and permissions. No Redis server runs. */
class WebhookIT {
    private static final String POD = "cache-0";
    private static final String CAUSE = "cache-0 still serves \"slots\"";
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Timing QUICK =
            new Timing(Duration.ofMillis(200), Duration.ofSeconds(6), Duration.ofSeconds(8), Duration.ofDays(1));
    /**
     * The webhook's token does not rotate during a test with this timing. A rotation rewrites the webhook's Kubernetes
     * objects, and would hide whether the webhook notices changes to them by a watch or by polling.
     */
    private static final Timing LASTING_TOKEN =
            new Timing(QUICK.poll(), QUICK.settle(), Duration.ofDays(10_000), QUICK.lifetime());

    private final Ground ground = new Ground(1);
    private final List<Disruption> asked = new CopyOnWriteArrayList<>();
    private InstalledWebhook installed;

    private void install(String failurePolicy) {
        installed = new InstalledWebhook(ground.api, ground.namespace, failurePolicy);
        LonePod.pending(ground.client, ground.namespace, POD);
    }

    @AfterEach
    void close() {
        installed.close();
        ground.close();
    }

    private Optional<String> hold(Disruption disruption) {
        asked.add(disruption);
        return Optional.of(CAUSE);
    }

    private Webhook launch(Timing timing) {
        return installed.launch(this::hold, timing, Optional.empty());
    }

    private boolean podExists() {
        return ground.client.pods().inNamespace(ground.namespace).withName(POD).get() != null;
    }

    private void assertHeld() {
        KubernetesClientException refusal = installed.evict(POD, false);
        assertEquals(429, refusal.getCode(), refusal::getMessage);
    }

    private void evictUntil(Callable<Boolean> done) {
        Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> {
            assertHeld();
            return done.call();
        });
    }

    private void awaitProblem(Webhook webhook, String text) {
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> webhook.health().problem().orElse(""), problem -> problem.contains(text));
    }

    private void editClientConfig(Consumer<WebhookClientConfig> change) {
        Ground.edit(installed.configuration(), configuration -> {
            configuration.getWebhooks().forEach(entry -> change.accept(entry.getClientConfig()));
            return configuration;
        });
    }

    @Test
    void an_eviction_and_its_dry_run_get_429_with_the_cause_and_of_deletions_only_that_of_the_controller() {
        install("Ignore");
        installed.start(this::hold);
        var pod = ground.client.pods().inNamespace(ground.namespace).withName(POD);
        String uid = pod.get().getMetadata().getUid();

        KubernetesClientException refusal = installed.evict(POD, false);
        assertEquals(429, refusal.getCode());
        assertTrue(refusal.getStatus().getMessage().endsWith(CAUSE), refusal::getMessage);
        assertNull(refusal.getStatus().getDetails(), "with retryAfterSeconds, kubectl would not show the cause");
        assertEquals(429, installed.evict(POD, true).getCode());
        try (KubernetesClient controller = ApiClients.builder()
                .withConfig(new ConfigBuilder(ground.api.config())
                        .withImpersonateUsername("system:serviceaccount:kube-system:statefulset-controller")
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build()) {
            var same = controller.pods().inNamespace(ground.namespace).withName(POD);
            assertEquals(
                    429,
                    assertThrows(KubernetesClientException.class, same::delete).getCode());
            pod.edit(stored -> stored.edit()
                    .editMetadata()
                    .addToLabels("redis-maintenance.dev/drainable", "true")
                    .endMetadata()
                    .build());
            assertThrows(KubernetesClientException.class, same::delete);
        }
        assertTrue(podExists());
        pod.withGracePeriod(0).delete();

        assertFalse(podExists());
        assertEquals(
                List.of(
                        new Disruption(ground.namespace, POD, Optional.empty(), Disruption.Kind.EVICTION, false, false),
                        new Disruption(ground.namespace, POD, Optional.empty(), Disruption.Kind.EVICTION, true, false),
                        new Disruption(
                                ground.namespace,
                                POD,
                                Optional.of(uid),
                                Disruption.Kind.CONTROLLER_DELETION,
                                false,
                                false),
                        new Disruption(
                                ground.namespace,
                                POD,
                                Optional.of(uid),
                                Disruption.Kind.CONTROLLER_DELETION,
                                false,
                                true)),
                asked);
    }

    @Test
    void the_deletion_and_a_new_image_of_a_running_server_reach_the_policy_and_pass_while_the_operator_is_down() {
        install("Fail");
        Webhook webhook = installed.start(disruption -> {
            asked.add(disruption);
            return Optional.empty();
        });

        List.of("cache-1", "cache-2", "cache-3").forEach(name -> running(name, "valkey/valkey:9.1"));
        running("web-0", "example.com/redis-apps/web:1");
        var pods = ground.client.pods().inNamespace(ground.namespace);
        pods.withName("web-0").delete();
        pods.withName("cache-1").withGracePeriod(0).delete();
        pods.withName("cache-2").dryRun().delete();
        pods.withName("cache-2")
                .edit(pod -> pod.edit()
                        .editMetadata()
                        .addToLabels("team", "a")
                        .endMetadata()
                        .build());
        assertEquals(List.of(), asked);

        pods.withName("cache-2")
                .edit(pod -> pod.edit()
                        .editSpec()
                        .editFirstContainer()
                        .withImage("valkey/valkey:9.2")
                        .endContainer()
                        .endSpec()
                        .build());
        pods.withName("cache-2").delete();
        assertEquals(
                List.of("cache-2 RESIZE", "cache-2 DELETION"),
                asked.stream().map(one -> one.pod() + " " + one.kind()).toList());

        asked.clear();
        running("cache-4", "valkey/valkey:9.1");
        pods.withField("metadata.name", "cache-4").delete();
        assertEquals(List.of("cache-4"), asked.stream().map(Disruption::pod).toList());

        installed.stop(webhook);
        pods.withName("cache-3").delete();
        assertTrue(pods.withName("cache-3").get().isMarkedForDeletion());
    }

    /** The API server gives a pod its grace period only if the pod has a worker. */
    private void running(String name, String image) {
        Pod pod = ground.client
                .resource(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName(name)
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName("worker-0")
                        .addNewContainer()
                        .withName("main")
                        .withImage(image)
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
        pod.getStatus().setPhase("Running");
        pod.getStatus().setPodIP("127.0.0.1");
        ground.client.resource(pod).updateStatus();
    }

    @ParameterizedTest
    @CsvSource({"Ignore, 0", "Fail, 500"})
    void an_error_of_the_policy_and_a_stopped_operator_follow_the_failure_policy(String failurePolicy, int code) {
        install(failurePolicy);
        Webhook webhook = installed.start(disruption -> {
            throw new IllegalStateException("a fault that the test wants");
        });

        assertEquals(code, Math.max(0, installed.evict(POD, true).getCode()));
        assertTrue(installed.answers.contains(Outcome.Failed));
        installed.stop(webhook);
        assertEquals(code, Math.max(0, installed.evict(POD, false).getCode()));
    }

    @Test
    void a_call_with_a_wrong_token_does_not_reach_the_policy() {
        install("Fail");
        Timing slow = new Timing(Duration.ofHours(1), QUICK.settle(), Duration.ofHours(1), QUICK.lifetime());
        // The API server needs a moment to apply the new permissions. A webhook that retries quickly waits for that
        // first, because the webhook under test would retry only after an hour.
        installed.stop(installed.ready(launch(QUICK)));
        installed.ready(launch(slow));

        editClientConfig(config -> config.getService().setPath("/" + "0".repeat(64)));

        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> installed.evict(POD, false).getMessage(), m -> m.contains("no valid token"));
        asked.clear();
        assertEquals(500, installed.evict(POD, false).getCode());
        assertEquals(List.of(), asked);
    }

    @Test
    void two_pods_renew_certificate_and_token_without_a_failed_call_and_log_neither() {
        install("Fail");
        // The second pod is configured for longer certificate lifetimes, so it considers the first pod's certificate
        // due for renewal.
        Timing longLived = new Timing(QUICK.poll(), QUICK.settle(), QUICK.tokenPeriod(), Duration.ofDays(30));
        try (LogTape log = new LogTape()) {
            installed.ready(launch(QUICK));
            Map<String, String> first = installed.secret().get().getData();
            installed.ready(launch(longLived));
            Set<String> secrets = new HashSet<>(Set.of(CredentialSecretCodec.decode(first.get("current.token-key"))));

            evictUntil(() -> {
                secrets.add(installed.clientConfig().getService().getPath().substring(1));
                return !trusts(first.get("current.crt")) && secrets.size() > 3;
            });

            assertFalse(log.with("the webhook has new keys").isEmpty());
            assertTrue(log.lines().stream().noneMatch(line -> secrets.stream().anyMatch(line::contains)));
        }
    }

    private boolean trusts(String base64) {
        return CredentialSecretCodec.decode(installed.clientConfig().getCaBundle())
                .contains(CredentialSecretCodec.decode(base64));
    }

    @Test
    void an_emptied_secret_gets_new_keys_without_a_failed_call_and_a_replaced_configuration_is_repaired() {
        install("Fail");
        List.of(launch(QUICK), launch(QUICK)).forEach(installed::ready);
        Map<String, String> first = installed.secret().get().getData();

        installed.replace(Secret.class);
        evictUntil(() -> !trusts(first.get("current.crt")));
        assertNotEquals(
                first.get("current.token-key"),
                installed.secret().get().getData().get("current.token-key"));

        installed.replace(Secret.class);
        installed.replace(ValidatingWebhookConfiguration.class);
        Awaitility.await().atMost(PATIENCE).until(() -> installed.clientConfig().getCaBundle() != null);
        installed.awaitCalled();
    }

    @Test
    void a_pod_at_rest_sends_no_request_and_still_repairs_each_object() {
        install("Fail");
        installed.ready(launch(LASTING_TOKEN));

        awaitRest();
        assertConfigurationIsRepaired();
        awaitRest();
        assertSecretIsRepaired();
    }

    @Test
    void a_pod_that_may_not_watch_says_so_once_and_repairs_each_object_by_polling() {
        install("Fail");
        installed.forbidWatches();
        try (LogTape log = new LogTape()) {
            Webhook webhook = installed.ready(launch(LASTING_TOKEN));

            assertConfigurationIsRepaired();
            assertSecretIsRepaired();

            assertEquals(Optional.empty(), webhook.health().problem());
            assertEquals(
                    1,
                    log.with(installed.home + "/" + installed.name(Secret.class) + " cannot be watched")
                            .size());
            assertEquals(
                    1,
                    installed.requests.questions().stream()
                            .filter(path -> path.endsWith("/secrets"))
                            .count());
        }
    }

    private void awaitRest() {
        AtomicInteger before = new AtomicInteger();
        Awaitility.await("ten checks without a request")
                .atMost(PATIENCE)
                .during(QUICK.poll().multipliedBy(10))
                .until(() -> before.getAndSet(installed.requests.reads()) == installed.requests.reads());
    }

    private void assertConfigurationIsRepaired() {
        String path = installed.clientConfig().getService().getPath();
        editClientConfig(config -> config.getService().setPath("/damaged"));
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertEquals(path, installed.clientConfig().getService().getPath()));
    }

    private void assertSecretIsRepaired() {
        installed.replace(Secret.class);
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(
                        () -> assertTrue(installed.secret().get().getData().containsKey("current.crt")));
    }

    @Test
    void a_pod_that_is_stopped_hands_the_connections_of_the_api_server_to_the_other_one() {
        install("Fail");
        Webhook leaving = installed.start(disruption -> Optional.of("the first pod"));
        installed.start(this::hold);

        CompletableFuture<Void> left = CompletableFuture.runAsync(() -> {
            try (leaving) {
                leaving.leave(Duration.ofSeconds(3));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        assertHeld();
        installed.removeEndpoint(leaving);

        evictUntil(() -> !asked.isEmpty());
        evictUntil(left::isDone);
        assertHeld();
    }

    /**
     * The API server sends a call on a connection that a stopping operator pod has just closed. After an orderly
     * shutdown, the call reaches the other pod, which refuses the eviction (429). After a kill, the call fails (500).
     */
    @ParameterizedTest
    @CsvSource({"true, 429", "false, 500"})
    void a_call_that_crosses_the_end_of_its_connection_is_repeated_at_the_other_pod(boolean orderly, int code)
            throws InterruptedException {
        install("Fail");
        Webhook leaving = installed.start(disruption -> Optional.of("the first pod"));
        installed.start(this::hold);
        installed.removeEndpoint(leaving);
        assertTrue(installed.evict(POD, false).getMessage().contains("the first pod"));

        installed.proxy.delayUntilNextRequest();
        if (orderly) {
            leaving.leave(Duration.ZERO);
        }
        installed.stop(leaving);

        KubernetesClientException answer = installed.evict(POD, false);
        assertEquals(code, answer.getCode(), answer::getMessage);
        assertEquals(orderly, answer.getMessage().contains("still serves"));
    }

    @Test
    void a_missing_secret_or_configuration_is_named_and_keeps_only_a_new_pod_unready() {
        install("Fail");
        installed.secret().delete();
        Webhook webhook = launch(QUICK);
        awaitProblem(webhook, "The Secret " + installed.home + "/" + installed.name(Secret.class) + " does not exist");
        assertFalse(webhook.health().ready());

        installed.replace(Secret.class);
        installed.ready(webhook);
        installed.secret().delete();
        Set<String> paths = new HashSet<>();
        evictUntil(() -> paths.add(installed.clientConfig().getService().getPath()) && paths.size() > 2);
        installed.configuration().delete();

        awaitProblem(webhook, "The ValidatingWebhookConfiguration");
        assertTrue(webhook.health().ready());
    }

    @Test
    void a_mounted_certificate_is_served_and_loaded_again_and_the_bundle_is_left_to_its_issuer(@TempDir Path folder)
            throws IOException {
        install("Fail");
        Webhook webhook = installed.launch(this::hold, QUICK, Optional.of(folder));
        awaitProblem(webhook, "tls.crt");
        Certificates first = new Certificates("first");
        mount(folder, first, "RSA");
        awaitProblem(webhook, "has no caBundle");
        assertNotNull(installed.clientConfig().getService().getPath());
        editClientConfig(config -> config.setCaBundle(CredentialSecretCodec.encode(first.authority())));
        installed.ready(webhook);

        Files.writeString(folder.resolve("tls.key"), "damaged");
        awaitProblem(webhook, "not valid PEM");
        assertHeld();

        Certificates second = new Certificates("second");
        String bundle = CredentialSecretCodec.encode(second.authority());
        editClientConfig(config -> config.setCaBundle(bundle));
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> installed.evict(POD, false).getCode() == 500);
        mount(folder, second, "EC");
        installed.awaitCalled();
        assertEquals(bundle, installed.clientConfig().getCaBundle());
        assertEquals(
                Set.of("current.token-key"), installed.secret().get().getData().keySet());
    }

    private void mount(Path folder, Certificates issuer, String algorithm) throws IOException {
        Certificates.Pair pair = issuer.issue(installed.name(Service.class) + "." + installed.home + ".svc", algorithm);
        Files.writeString(folder.resolve("tls.crt"), pair.cert());
        Files.writeString(folder.resolve("tls.key"), pair.key());
    }
}
