package dev.redismaintenance.kubernetes.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.watch.Informers;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what the webhook reads from the caches, against fabric8's mock of the API. */
class InformerPodsAndWorkersTest {
    private static final Map<String, String> OPT_IN = Map.of(AutomaticOptIn.ANNOTATION, "true");

    private final EmbeddedApiServer api = EmbeddedApiServer.start();
    private final KubernetesClient client = api.client();
    private final Informers informers = new Informers(client, List.of(), true);
    private final InformerPodsAndWorkers source = new InformerPodsAndWorkers(informers);

    @AfterEach
    void stop() {
        informers.stop();
        client.close();
        api.close();
    }

    private void start() throws InterruptedException {
        informers.watchNamespaces(client);
        informers.start(List::of, (namespace, pod) -> {}, Duration.ofSeconds(60));
        await().atMost(Duration.ofSeconds(60)).until(() -> source.knows("cache"));
    }

    private void pod(String name, String image, int port) {
        String set = name.substring(0, name.lastIndexOf('-'));
        client.resource(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace("cache")
                        .withName(name)
                        .addNewOwnerReference()
                        .withApiVersion("apps/v1")
                        .withKind("StatefulSet")
                        .withName(set)
                        .withUid(set)
                        .withController(true)
                        .endOwnerReference()
                        .endMetadata()
                        .withNewSpec()
                        .addNewContainer()
                        .withName("main")
                        .withImage(image)
                        .addNewPort()
                        .withContainerPort(port)
                        .endPort()
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
    }

    private void statefulSet(String name, Map<String, String> annotations, int first, int replicas) {
        client.resource(new StatefulSetBuilder()
                        .withNewMetadata()
                        .withNamespace("cache")
                        .withName(name)
                        .withAnnotations(annotations)
                        .endMetadata()
                        .withNewSpec()
                        .withReplicas(replicas)
                        .withNewOrdinals(first)
                        .endSpec()
                        .build())
                .create();
    }

    @Test
    void only_the_pods_of_an_annotated_statefulset_are_protected_and_those_outside_its_ordinals_are_not_kept()
            throws Exception {
        statefulSet("cache", OPT_IN, 1, 2);
        statefulSet("queue", Map.of(), 0, 1);
        List.of("cache-0", "cache-1", "cache-2", "cache-3", "queue-0").forEach(name -> pod(name, "valkey", 6379));
        start();
        assertEquals(Optional.empty(), source.find("cache", "queue-0"));
        List<String> kept = List.of("cache-0", "cache-1", "cache-2", "cache-3").stream()
                .filter(name ->
                        source.isKept("cache", source.find("cache", name).orElseThrow()))
                .toList();
        assertEquals(List.of("cache-1", "cache-2"), kept);
    }

    @Test
    void only_the_pods_that_a_statefulset_with_the_strategy_recreate_keeps_are_recreated() throws Exception {
        statefulSet("cache", OPT_IN, 0, 1);
        statefulSet("rolling", OPT_IN, 0, 1);
        client.apps()
                .statefulSets()
                .inNamespace("cache")
                .withName("cache")
                .edit(set -> new StatefulSetBuilder(set)
                        .editSpec()
                        .withNewUpdateStrategy()
                        .withType("Recreate")
                        .endUpdateStrategy()
                        .endSpec()
                        .build());
        List<String> pods = List.of("cache-0", "cache-1", "rolling-0");
        pods.forEach(name -> pod(name, "valkey", 6379));
        start();

        assertEquals(
                List.of("cache-0"),
                pods.stream().filter(pod -> source.isRecreated("cache", pod)).toList());
    }

    @Test
    void a_pod_is_scaled_away_only_outside_the_ordinals_of_a_statefulset_that_still_has_pods() throws Exception {
        statefulSet("cache", OPT_IN, 1, 2);
        statefulSet("paused", OPT_IN, 0, 0);
        start();
        List<String> away =
                List.of("cache-0", "cache-1", "cache-2", "cache-3", "paused-0", "deleted-0", "cache").stream()
                        .filter(name -> source.isScaledAway("cache", name))
                        .toList();
        assertEquals(List.of("cache-0", "cache-3"), away);
    }

    @Test
    void the_annotation_of_a_namespace_protects_its_servers_but_no_exporter_or_application() throws Exception {
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName("cache")
                        .withAnnotations(OPT_IN)
                        .endMetadata()
                        .build())
                .create();
        pod("cache-0", "valkey", 6379);
        pod("exporter-0", "redis_exporter", 9121);
        pod("web-0", "nginx", 80);
        start();
        assertEquals(Map.of("cache", Set.of("cache-0")), source.optedInPods());
        assertTrue(source.find("cache", "cache-0").isPresent());
        assertFalse(source.find("cache", "exporter-0").isPresent());
        assertFalse(source.find("cache", "web-0").isPresent());
    }

    @Test
    void a_recorded_request_reaches_the_cache_and_a_pod_that_is_gone_is_no_error()
            throws InterruptedException, KubernetesException {
        statefulSet("cache", OPT_IN, 0, 1);
        pod("cache-0", "valkey", 6379);
        start();
        Fabric8Kubernetes kubernetes = new Fabric8Kubernetes(client);
        PodFacts pod = source.find("cache", "cache-0").orElseThrow();
        Optional<StopRequest> request =
                Optional.of(new StopRequest(StopRequest.Kind.Drain, Instant.parse("2026-01-01T00:00:00Z")));
        kubernetes.recordStopRequest("cache", pod, request);
        await().until(() ->
                source.find("cache", "cache-0").orElseThrow().leave().request().equals(request));
        client.pods().inNamespace("cache").withName("cache-0").delete();
        kubernetes.recordStopRequest("cache", pod, request);
        await().until(() -> source.podsAskedToStop().isEmpty());
    }
}
