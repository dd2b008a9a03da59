package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.ground.Kubectl;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.client.Fabric8ProtectedClusterApi;
import dev.redismaintenance.kubernetes.client.Fabric8UncachedOptIns;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.pod.StopRequestAnnotation;
import dev.redismaintenance.kubernetes.watch.InformerState;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.FailClosedMode;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import dev.redismaintenance.operator.drains.FailClosedWorkloadFinder;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.WriteCounter;
import dev.redismaintenance.webhook.WebhookSettings.Timing;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the operator's second webhook configuration, which makes the API server refuse to stop held pods when the
 * webhook does not answer. The API server is real and has the chart's permissions and policies. No Redis runs.
 */
class FailClosedIT {
    private static final Timing QUICK =
            new Timing(Duration.ofMillis(200), Duration.ofSeconds(3), Duration.ofDays(10_000), Duration.ofDays(1));
    private static final String FAILED = "failed calling webhook \"held.redis-maintenance.dev\"";

    private final Ground ground = new Ground(1);
    private final InstalledWebhook installed = new InstalledWebhook(ground.api, ground.namespace);
    private final WriteCounter requests = new WriteCounter();
    private final KubernetesClient counted = requests.client(ground.api.config());
    private final List<Informers> caches = new ArrayList<>();
    private final FailClosedWorkload cache = new FailClosedWorkload(ground.namespace, "cache", true);
    private final FailClosedWorkload queue = new FailClosedWorkload(ground.namespace, "queue", true);
    private final FailClosedWorkload lone = new FailClosedWorkload(ground.namespace, "lone.pod", false);
    private final ConditionFactory patiently = Awaitility.await().atMost(Duration.ofSeconds(60));

    @BeforeEach
    void createWorkloads() {
        statefulSet("cache", true, 2);
        statefulSet("queue", true, 1);
        statefulSet("cache-web", false, 1);
        create("""
                {apiVersion: v1, kind: Pod, metadata: {name: lone.pod, annotations: {%s: "true"}},
                 spec: {containers: [{name: server, image: valkey}]}}
                """.formatted(AutomaticOptIn.ANNOTATION));
    }

    @AfterEach
    void close() {
        installed.close();
        caches.forEach(Informers::stop);
        counted.close();
        ground.close();
    }

    private void create(String yaml) {
        ground.client.resource("---\n" + yaml).inNamespace(ground.namespace).create();
    }

    private void statefulSet(String name, boolean optedIn, int pods) {
        create("""
                {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %1$s, annotations: {%2$s: "%3$s"}},
                 spec: {replicas: %4$d, selector: {matchLabels: {app: %1$s}},
                  template: {metadata: {labels: {app: %1$s}}, spec: {containers: [{name: server, image: valkey}]}}}}
                """.formatted(name, AutomaticOptIn.ANNOTATION, optedIn, pods));
        IntStream.range(0, pods).forEach(ordinal -> create("""
                {apiVersion: v1, kind: Pod, spec: {containers: [{name: server, image: valkey, ports: [{containerPort: 6379}]}]},
                 metadata: {name: %1$s-%2$d,
                  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %1$s, uid: %1$s, controller: true}]}}
                """.formatted(name, ordinal)));
    }

    private Informers informers(KubernetesClient client) throws InterruptedException {
        Informers informers = new Informers(client, List.of(ground.namespace), true);
        caches.add(informers);
        InformerState maintenances =
                new InformerState("nodemaintenances", Optional.empty(), false, InformerState.Phase.WATCHING);
        informers.start(() -> List.of(maintenances), (namespace, pod) -> {}, Duration.ofSeconds(60));
        patiently.until(() -> informers.knowsOptIns(ground.namespace));
        return informers;
    }

    private FailClosedWorkloadFinder source(FailClosedMode mode) throws InterruptedException {
        Informers informers = informers(ground.client);
        return new FailClosedWorkloadFinder(
                mode,
                new InformerPodsAndWorkers(informers),
                new Fabric8Kubernetes(counted, informers),
                new Fabric8UncachedOptIns(counted, informers.namespaces()));
    }

    private Webhook start(FailClosedWorkloads workloads, Timing timing) {
        return installed.ready(
                installed.launch(disruption -> Optional.of("it is held"), timing, Optional.empty(), workloads));
    }

    private PodResource pod(String name) {
        return ground.client.pods().inNamespace(ground.namespace).withName(name);
    }

    private void askToLeave(String pod) {
        String request = StopRequestAnnotation.write(
                new StopRequest(StopRequest.Kind.Update, Instant.parse("2026-01-01T00:00:00Z")));
        pod(pod).patch(PatchContext.of(PatchType.JSON_MERGE), annotation(StopRequestAnnotation.ANNOTATION, request));
    }

    private static String annotation(String key, String value) {
        return "{\"metadata\": {\"annotations\": {\"%s\": \"%s\"}}}".formatted(key, value);
    }

    private Set<FailClosedWorkload> selected() {
        return FailClosedEntries.read(ground.client
                .getKubernetesSerialization()
                .convertValue(installed.second().get().getWebhooks(), JsonNode.class));
    }

    private void awaitSelected(FailClosedWorkload... workloads) {
        patiently.untilAsserted(() -> assertEquals(Set.of(workloads), selected()));
    }

    private void awaitEviction(String pod, String answer) {
        patiently.until(() -> installed.evict(pod, true).getMessage(), message -> message.contains(answer));
    }

    private DryRunEvictionResult.Answer probe(String pod) throws KubernetesException {
        return new Fabric8ProtectedClusterApi(ground.client, caches.get(0), ExtraMetadata.NONE, Optional.empty())
                .probe(ground.namespace, pod)
                .answer();
    }

    @Test
    void while_the_operator_is_down_only_held_workloads_stay_and_one_command_frees_them(@TempDir Path directory)
            throws Exception {
        Webhook webhook = start(source(FailClosedMode.Held), Timing.DEFAULT);
        List.of("cache-1", "lone.pod", "cache-web-0").forEach(this::askToLeave);
        awaitSelected(cache, lone);

        installed.stop(webhook);

        List.of("cache-0", "cache-1", "lone.pod").forEach(pod -> awaitEviction(pod, FAILED));
        assertTrue(installed.evict("cache-1", false).getMessage().contains(FAILED));
        assertEquals(DryRunEvictionResult.Answer.WEBHOOK_FAILED, probe("cache-1"));
        List.of("queue-0", "cache-web-0").forEach(pod -> awaitEviction(pod, "no error"));
        try (KubernetesClient controller = ApiClients.builder()
                .withConfig(new ConfigBuilder(ground.api.config())
                        .withImpersonateUsername(Reviews.CONTROLLER)
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build()) {
            var pods = controller.pods().inNamespace(ground.namespace);
            String refusal = assertThrows(KubernetesClientException.class, pods.withName("cache-0")::delete)
                    .getMessage();
            assertTrue(refusal.contains(FAILED), refusal);
            pods.withName("queue-0").delete();
        }
        pod("cache-0").delete();
        assertEquals(
                Set.of("cache-1", "cache-web-0", "lone.pod"),
                ground.client.pods().inNamespace(ground.namespace).list().getItems().stream()
                        .map(pod -> pod.getMetadata().getName())
                        .collect(Collectors.toSet()));

        Kubectl.shell(
                Files.writeString(directory.resolve("kubeconfig"), ground.api.kubeconfig()),
                "kubectl patch validatingwebhookconfiguration " + installed.secondName()
                        + " --type=merge -p '{\"webhooks\":null}'");
        awaitEviction("cache-1", "no error");
    }

    @Test
    void a_hold_is_entered_without_waiting_for_the_next_check() throws InterruptedException {
        FailClosedWorkloadFinder source = source(FailClosedMode.Held);
        // The API server needs a moment to apply the new permissions. A webhook that retries quickly waits for that
        // first, because the webhook under test would retry only after an hour.
        installed.stop(start(source, QUICK));
        start(source, new Timing(Duration.ofHours(1), QUICK.settle(), QUICK.tokenPeriod(), QUICK.lifetime()));

        askToLeave("cache-0");

        awaitSelected(cache);
    }

    @Test
    void the_entry_stays_between_the_pods_of_an_update_and_at_rest_no_request_is_sent() throws InterruptedException {
        FailClosedWorkloadFinder source = source(FailClosedMode.Held);
        start(source, QUICK);
        askToLeave("cache-1");
        askToLeave("queue-0");
        awaitSelected(cache, queue);
        NodeMaintenance maintenance = new NodeMaintenance();
        maintenance.setMetadata(ApiCalls.named(ground.namespace, "update")
                .withLabels(AutomaticMaintenance.labels(Optional.of(StopRequest.Kind.Update)))
                .build());
        maintenance.setSpec(new NodeMaintenanceSpec());
        maintenance.getSpec().setPodName("cache-1");
        NodeMaintenance created = ground.client.resource(maintenance).create();

        // The operator's informer has not seen the new NodeMaintenance yet. The operator must ask the API server
        // directly, or it would drop the StatefulSet from the fail-closed webhook in the middle of its update.
        pod("cache-1").delete();
        pod("queue-0").delete();
        awaitSelected(cache);
        caches.get(0).maintenances().put(created);
        awaitRest();
        assertEquals(Set.of(cache), selected());

        ground.client.resource(maintenance).delete();
        caches.get(0).maintenances().remove(created);
        awaitSelected();
        awaitRest();
    }

    private void awaitRest() {
        AtomicInteger before = new AtomicInteger();
        patiently.during(QUICK.poll().multipliedBy(5)).until(() -> {
            int now = installed.requests.reads() + requests.reads();
            return before.getAndSet(now) == now;
        });
    }

    /** To simulate lagging caches, the informers watch another API server, whose namespace is empty. */
    @Test
    void a_pod_whose_caches_lag_removes_only_what_the_api_server_confirms() throws InterruptedException {
        askToLeave("cache-0");
        FailClosedWorkload web = new FailClosedWorkload(ground.namespace, "cache-web", true);
        Set<FailClosedWorkload> present =
                Set.of(cache, queue, lone, web, new FailClosedWorkload("not-served", "cache", true));
        try (EmbeddedApiServer earlier = EmbeddedApiServer.start();
                KubernetesClient lagging = earlier.client()) {
            InformerPodsAndWorkers empty = new InformerPodsAndWorkers(informers(lagging));
            Fabric8UncachedOptIns fresh = new Fabric8UncachedOptIns(ground.client, List.of(ground.namespace));
            Fabric8Kubernetes kubernetes = new Fabric8Kubernetes(ground.client);

            assertEquals(
                    Set.of(cache),
                    new FailClosedWorkloadFinder(FailClosedMode.Held, empty, kubernetes, fresh).next(present));
            assertEquals(
                    Set.of(cache, queue, lone),
                    new FailClosedWorkloadFinder(FailClosedMode.Protected, empty, kubernetes, fresh).next(present));
            caches.forEach(Informers::stop);
        }
    }

    @Test
    void protected_workloads_fail_closed_at_rest_until_they_opt_out_or_the_setting_changes()
            throws InterruptedException {
        Webhook webhook = start(source(FailClosedMode.Protected), QUICK);
        awaitSelected(cache, queue, lone);
        ground.client
                .apps()
                .statefulSets()
                .inNamespace(ground.namespace)
                .withName("queue")
                .patch(PatchContext.of(PatchType.JSON_MERGE), annotation(AutomaticOptIn.ANNOTATION, "false"));
        awaitSelected(cache, lone);

        installed.stop(webhook);
        awaitEviction("cache-0", FAILED);
        awaitEviction("queue-0", "no error");

        start(FailClosedWorkloads.NONE, QUICK);
        awaitSelected();
    }

    @Test
    void a_new_statefulset_fails_closed_and_of_a_partly_annotated_one_only_the_annotated_pod()
            throws InterruptedException {
        start(source(FailClosedMode.Protected), Timing.DEFAULT);
        awaitSelected(cache, queue, lone);

        statefulSet("new", true, 0);
        statefulSet("mixed", false, 2);
        pod("mixed-1").patch(PatchContext.of(PatchType.JSON_MERGE), annotation(AutomaticOptIn.ANNOTATION, "true"));

        awaitSelected(
                cache,
                queue,
                lone,
                new FailClosedWorkload(ground.namespace, "new", true),
                new FailClosedWorkload(ground.namespace, "mixed-1", false));
    }

    @Test
    void while_the_operator_is_down_a_protected_pod_is_neither_deleted_nor_restarted_until_it_has_the_label()
            throws InterruptedException {
        stopOperatorBeside(List.of("cache-0", "cache-1", "cache-web-0"));

        try (KubernetesClient person = as("alice")) {
            var pods = person.pods().inNamespace(ground.namespace);
            assertFailsClosed(pods.withName("cache-0")::delete);
            assertFailsClosed(pods.withField("metadata.name", "cache-0")::delete);
            assertFailsClosed(() -> pods.withName("cache-0")
                    .patch(
                            PatchContext.of(PatchType.STRATEGIC_MERGE),
                            "{\"spec\": {\"containers\": [{\"name\": \"server\", \"image\": \"redis\"}]}}"));

            pods.withName("cache-web-0").delete();
            pods.withName("cache-1").withGracePeriod(0).delete();
            pods.withName("cache-0")
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"metadata\": {\"labels\": {\"%s\": \"true\"}}}".formatted(MarkText.DRAINABLE));
            pods.withName("cache-0").delete();
        }

        assertEquals(List.of(), staying(List.of("cache-0", "cache-1", "cache-web-0")));
    }

    @Test
    void the_deletion_of_a_protected_pod_that_does_not_look_like_a_server_fails_closed() throws InterruptedException {
        create("""
                {apiVersion: v1, kind: Pod, spec: {containers: [{name: main, image: store, command: [/start.sh]}]},
                 metadata: {name: cache-2,
                  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: cache, uid: cache, controller: true}]}}
                """);
        stopOperatorBeside(List.of("cache-2"));

        try (KubernetesClient person = as("alice")) {
            assertFailsClosed(person.pods().inNamespace(ground.namespace).withName("cache-2")::delete);
        }
    }

    @Test
    void while_the_operator_is_down_kubernetes_itself_still_deletes_protected_pods() throws InterruptedException {
        String controller = "system:serviceaccount:kube-system:";
        List<String> users = List.of(
                "system:node:worker-1",
                "system:kube-scheduler",
                "system:kube-controller-manager",
                controller + "node-controller",
                controller + "namespace-controller",
                controller + "generic-garbage-collector",
                controller + "pod-garbage-collector");
        statefulSet("many", true, users.size() + 1);
        List<String> pods = IntStream.rangeClosed(0, users.size())
                .mapToObj(ordinal -> "many-" + ordinal)
                .toList();
        stopOperatorBeside(pods);

        for (int index = 0; index < users.size(); index++) {
            try (KubernetesClient user = as(users.get(index))) {
                user.pods()
                        .inNamespace(ground.namespace)
                        .withName(pods.get(index))
                        .delete();
            }
        }
        try (KubernetesClient otherScheduler = as("another-scheduler")) {
            PodResource victim =
                    otherScheduler.pods().inNamespace(ground.namespace).withName(pods.getLast());
            assertFailsClosed(victim::delete);
            victim.subresource("status")
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"status\": {\"conditions\": [{\"type\": \"DisruptionTarget\", \"status\": \"True\"}]}}");
            victim.delete();
        }

        assertEquals(List.of(), staying(pods));
    }

    /** Makes the pods run, because the webhook sees no deletion of a pod without a worker or an address. */
    private void stopOperatorBeside(List<String> running) throws InterruptedException {
        running.forEach(name -> ground.client.raw(
                "/api/v1/namespaces/" + ground.namespace + "/pods/" + name + "/binding",
                "POST",
                "{\"metadata\": {\"name\": \"%s\"}, \"target\": {\"name\": \"elsewhere\"}}".formatted(name)));
        running.forEach(name -> pod(name)
                .subresource("status")
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"status\": {\"phase\": \"Running\", \"podIP\": \"127.0.0.1\"}}"));
        Webhook webhook = start(source(FailClosedMode.Protected), QUICK);
        patiently.until(() -> selected().stream().anyMatch(workload -> workload.has(running.getFirst())));
        installed.stop(webhook);
        awaitEviction(running.getFirst(), FAILED);
    }

    private KubernetesClient as(String user) {
        return ApiClients.builder()
                .withConfig(new ConfigBuilder(ground.api.config())
                        .withImpersonateUsername(user)
                        .withImpersonateGroups("system:masters")
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build();
    }

    private static void assertFailsClosed(Executable request) {
        String refusal = assertThrows(KubernetesClientException.class, request).getMessage();
        assertTrue(refusal.contains("failed calling webhook \"deletions.held.redis-maintenance.dev\""), refusal);
    }

    private List<String> staying(List<String> pods) {
        return pods.stream()
                .filter(name -> Optional.ofNullable(pod(name).get())
                        .filter(pod -> !pod.isMarkedForDeletion())
                        .isPresent())
                .toList();
    }

    @Test
    void the_entry_follows_new_keys_without_a_failed_call_and_ends_with_the_first_configuration() throws Exception {
        start(source(FailClosedMode.Protected), QUICK);
        start(source(FailClosedMode.Protected), QUICK);
        awaitSelected(cache, queue, lone);
        WebhookClientConfig old = installed.clientConfig();
        String certificate = CredentialSecretCodec.decode(old.getCaBundle());

        installed.replace(Secret.class);

        patiently.until(() -> {
            assertEquals(DryRunEvictionResult.Answer.HELD_BY_WEBHOOK, probe("cache-0"));
            WebhookClientConfig copy =
                    installed.second().get().getWebhooks().get(0).getClientConfig();
            WebhookClientConfig first = installed.clientConfig();
            first.getService()
                    .setPath(TokenScope.CHECK_ONLY.pathFor(first.getService().getPath()));
            return copy.equals(first)
                    && !CredentialSecretCodec.decode(copy.getCaBundle()).contains(certificate);
        });
        installed.configuration().delete();
        awaitSelected();
    }

    @Test
    void a_missing_second_configuration_is_named_and_the_pod_becomes_ready() throws InterruptedException {
        installed.second().delete();

        Webhook webhook = start(source(FailClosedMode.Held), QUICK);

        assertTrue(webhook.health().problem().orElseThrow().contains(installed.secondName() + " does not exist"));
    }

    @Test
    void the_api_server_accepts_and_evaluates_the_entries_for_thousands_of_workloads() {
        Set<FailClosedWorkload> many = IntStream.range(0, 3000)
                .mapToObj(i -> new FailClosedWorkload(ground.namespace, "a-cache-" + i, true))
                .collect(Collectors.toCollection(HashSet::new));
        many.add(queue);
        Webhook webhook = start(new Fixed(many), QUICK);
        patiently.until(() -> selected().equals(many));

        installed.stop(webhook);

        awaitEviction("queue-0", ".held.redis-maintenance.dev");
        awaitEviction("cache-0", "no error");
    }

    @Test
    void of_three_hundred_calls_at_once_none_fails() throws Exception {
        int evictions = 150;
        // The test is about limits and not about speed, so the webhook gets the longest timeout that Kubernetes allows.
        Ground.edit(installed.configuration(), configuration -> {
            configuration.getWebhooks().get(0).setTimeoutSeconds(30);
            return configuration;
        });
        start(new Fixed(Set.of(cache)), Timing.DEFAULT);
        patiently.until(() -> {
            installed.answers.clear();
            installed.evict("cache-0", true);
            return installed.answers.size() == 2;
        });
        installed.answers.clear();
        List<Callable<KubernetesClientException>> drain = IntStream.range(0, evictions)
                .<Callable<KubernetesClientException>>mapToObj(i -> () -> installed.evict("cache-" + i, false))
                .toList();

        ExecutorService callers = Executors.newFixedThreadPool(evictions);
        try {
            for (Future<KubernetesClientException> answer : callers.invokeAll(drain)) {
                assertEquals(429, answer.get().getCode(), answer.get().getMessage());
            }
        } finally {
            callers.shutdownNow();
        }

        assertEquals(Collections.nCopies(2 * evictions, Outcome.Refused), installed.answers);
    }

    private record Fixed(Set<FailClosedWorkload> urgent) implements FailClosedWorkloads {
        @Override
        public Set<FailClosedWorkload> next(Set<FailClosedWorkload> present) {
            return urgent;
        }
    }
}
