package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tools.image.OperatorRun;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/**
 * Tests the same path as in production: a real API server calls the webhook of the packaged operator, and the operator
 * fails over real servers.
 */
class DrainAndUpdateIT {

    private static final String WORKER = "worker-2";
    private static final String REVISION = "controller-revision-hash";

    private final ConditionFactory patiently =
            Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(300));

    @Core
    @Test
    void a_drain_an_update_and_a_deletion_stop_only_replicas_and_lose_no_write(@TempDir Path directory)
            throws Exception {
        try (Ground ground = new Ground();
                RedisCluster cluster = annotatedCluster(ground);
                InstalledWebhook installed = new InstalledWebhook(ground.api, ground.namespace);
                KubernetesClient controller = as(ground, Reviews.CONTROLLER);
                KubernetesClient person = as(ground, null);
                OperatorRun operator = PackagedOperator.serving(ground, installed, directory);
                Traffic traffic = Traffic.on(cluster).start()) {
            Placement before = cluster.placement();
            patiently.until(() -> installed.probe("cache-1").contains("would have to wait"));
            traffic.awaitWrites(200);

            cordon(ground, true);
            for (String pod : List.of("cache-1", "cache-5")) {
                stop(cluster, pod, () -> evict(person, ground.namespace, pod));
            }
            cordon(ground, false);
            List.of("cache-1", "cache-5").forEach(cluster::recreatePod);
            awaitRest(ground, installed);
            assertEquals(before, cluster.placement());

            update(ground);
            stop(
                    cluster,
                    "cache-2",
                    () -> controller
                            .pods()
                            .inNamespace(ground.namespace)
                            .withName("cache-2")
                            .delete());
            cluster.recreatePod("cache-2");
            label(ground, "cache-2", REVISION, "v2");
            awaitRest(ground, installed);
            assertEquals(before, cluster.placement());

            person.pods().inNamespace(ground.namespace).withName("cache-0").delete();
            try (Jedis replica = cluster.jedis("cache-3")) {
                assertTrue(replica.info("replication").contains("role:master"), operator.log());
            }
            cluster.recreatePod("cache-0");
            label(ground, "cache-0", REVISION, "v2");
            awaitRest(ground, installed);
            assertEquals(before, cluster.placement());

            traffic.awaitWrites(200);
            Traffic.Report report = traffic.stop();
            assertEquals(0, report.lost(), report::toString);
            assertEquals(0, report.stale(), report::toString);
            assertFalse(operator.log().contains("ERROR"), operator.log());
        }
    }

    @Test
    void the_label_of_the_operator_is_checked_and_that_of_a_person_is_not(@TempDir Path directory) throws Exception {
        try (Ground ground = new Ground();
                RedisCluster cluster = annotatedCluster(ground);
                InstalledWebhook installed = new InstalledWebhook(ground.api, ground.namespace);
                KubernetesClient person = as(ground, null);
                OperatorRun operator = PackagedOperator.serving(ground, installed, directory)) {
            patiently.until(() -> installed.probe("cache-1").contains("would have to wait"));
            Kubernetes kubernetes = new Fabric8Kubernetes(ground.client);
            PodFacts primary = kubernetes.pod(ground.namespace, "cache-1").orElseThrow();

            // Operator version 76956e47 could mark a pod as safe to evict with this label alone, without an annotation.
            // Such a leftover label must not let a primary be evicted.
            ground.client
                    .pods()
                    .inNamespace(ground.namespace)
                    .withName("cache-1")
                    .patch(
                            new PatchContext.Builder()
                                    .withPatchType(PatchType.JSON_MERGE)
                                    .withFieldManager(ApiCalls.FIELD_MANAGER)
                                    .build(),
                            "{\"metadata\":{\"labels\":{\"" + MarkText.DRAINABLE + "\":\"true\"}}}");
            assertTrue(installed.probe("cache-1").contains("denied the request"));
            patiently.until(() -> !kubernetes
                    .pod(ground.namespace, "cache-1")
                    .orElseThrow()
                    .leave()
                    .drainable());

            cluster.recreatePod("cache-4");
            PodFacts predecessor = kubernetes.pod(ground.namespace, "cache-4").orElseThrow();
            cluster.recreatePod("cache-4");
            kubernetes.sayDrainable(ground.namespace, predecessor, true);
            assertFalse(kubernetes
                    .pod(ground.namespace, "cache-4")
                    .orElseThrow()
                    .leave()
                    .drainable());

            label(ground, primary.name(), MarkText.DRAINABLE, "true");
            patiently.until(() -> isAdmitted(() -> evict(person, ground.namespace, primary.name())));
            assertFalse(operator.log().contains("ERROR"), operator.log());
        }
    }

    /**
     * A replica that was already cleared for eviction stops answering. The webhook must ask its primary instead, and
     * decide within one call, because the Vertical Pod Autoscaler and the descheduler retry only after minutes.
     */
    @Test
    void a_released_replica_that_is_silent_leaves_on_the_word_of_its_primary(@TempDir Path directory) throws Exception {
        try (Ground ground = new Ground();
                RedisCluster cluster = annotatedCluster(ground);
                InstalledWebhook installed = new InstalledWebhook(ground.api, ground.namespace);
                KubernetesClient person = as(ground, null);
                OperatorRun operator = PackagedOperator.serving(ground, installed, directory);
                Jedis replica = cluster.jedis("cache-4")) {
            patiently.until(() -> installed.probe("cache-4").contains("would have to wait"));
            assertFalse(isAdmitted(() -> evict(person, ground.namespace, "cache-4")));
            Kubernetes kubernetes = new Fabric8Kubernetes(ground.client);
            patiently.until(() -> kubernetes
                    .pod(ground.namespace, "cache-4")
                    .orElseThrow()
                    .leave()
                    .released());

            replica.clientPause(Duration.ofMinutes(5).toMillis());

            patiently
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(20))
                    .until(() -> isAdmitted(() -> evict(person, ground.namespace, "cache-4")));
            assertFalse(operator.log().contains("ERROR"), operator.log());
        }
    }

    /** Repeats the request until the webhook allows it. The pod's server must be a replica by then. */
    private void stop(RedisCluster cluster, String pod, Runnable request) {
        String id = cluster.nodeId(pod);
        patiently.until(() -> isAdmitted(request));
        try (Jedis peer = cluster.jedis("cache-0")) {
            String line = peer.clusterNodes()
                    .lines()
                    .filter(one -> one.startsWith(id))
                    .findFirst()
                    .orElseThrow();
            assertTrue(line.contains("slave"), line);
        }
    }

    private static boolean isAdmitted(Runnable request) {
        try {
            request.run();
            return true;
        } catch (KubernetesClientException e) {
            assertEquals(429, e.getCode(), e::getMessage);
            return false;
        }
    }

    private static void evict(KubernetesClient client, String namespace, String pod) {
        client.raw(
                "/api/v1/namespaces/" + namespace + "/pods/" + pod + "/eviction",
                "POST",
                new EvictionBuilder()
                        .withNewMetadata()
                        .withName(pod)
                        .endMetadata()
                        .build());
    }

    private void awaitRest(Ground ground, InstalledWebhook installed) {
        Kubernetes kubernetes = new Fabric8Kubernetes(ground.client);
        patiently.until(() -> kubernetes.maintenances(ground.namespace).isEmpty()
                && kubernetes.pods(ground.namespace).stream()
                        .allMatch(pod -> pod.leave().equals(DisruptionApproval.NONE))
                // Evictions and deletions fail closed at rest too.
                && installed.second().get().getWebhooks().size() == 2);
    }

    /**
     * Gives the StatefulSet a new revision, and labels all pods except cache-2 as updated. The test does this itself,
     * because no controller runs.
     */
    private static void update(Ground ground) {
        Stream.of(0, 1, 3, 4, 5).forEach(ordinal -> label(ground, "cache-" + ordinal, REVISION, "v2"));
        ground.client
                .apps()
                .statefulSets()
                .inNamespace(ground.namespace)
                .withName("cache")
                .editStatus(set -> {
                    set.getStatus().setUpdateRevision("v2");
                    return set;
                });
    }

    private static void label(Ground ground, String name, String key, String value) {
        Ground.edit(
                ground.client.pods().inNamespace(ground.namespace).withName(name),
                pod -> pod.edit().editMetadata().addToLabels(key, value).and().build());
    }

    private static void cordon(Ground ground, boolean unschedulable) {
        Ground.edit(
                ground.client.nodes().withName(WORKER),
                node -> node.edit()
                        .editSpec()
                        .withUnschedulable(unschedulable)
                        .and()
                        .build());
    }

    /** @param user null for the administrator */
    private static KubernetesClient as(Ground ground, String user) {
        return ApiClients.builder()
                .withConfig(new ConfigBuilder(ground.api.config())
                        .withImpersonateUsername(user)
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build();
    }

    private static RedisCluster annotatedCluster(Ground ground) {
        HasMetadata set =
                ground.client.resource("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: cache, annotations: {redis-maintenance.dev/automatic: "true"}}
                spec:
                  replicas: 6
                  selector: {matchLabels: {app: cache}}
                  template: {metadata: {labels: {app: cache}}, spec: {containers: [{name: server, image: valkey}]}}
                """).inNamespace(ground.namespace).create();
        return RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .pods(pod -> pod.edit()
                        .editMetadata()
                        .addToLabels(REVISION, "v1")
                        .addNewOwnerReference()
                        .withApiVersion("apps/v1")
                        .withKind("StatefulSet")
                        .withName("cache")
                        .withUid(set.getMetadata().getUid())
                        .withController(true)
                        .endOwnerReference()
                        .endMetadata()
                        .build())
                .create();
    }
}
