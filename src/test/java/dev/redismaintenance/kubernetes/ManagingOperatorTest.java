package dev.redismaintenance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the message names the other operator that manages a pod, and the command that pauses that operator. */
class ManagingOperatorTest {
    private static Pod pod(String version, String kind, String owner) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("cache-leader-1")
                .addNewOwnerReference()
                .withApiVersion(version)
                .withKind(kind)
                .withName(owner)
                .withUid("u")
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .build();
    }

    @Test
    void a_redis_cluster_is_annotated() {
        StatefulSet set = new StatefulSetBuilder()
                .withNewMetadata()
                .withName("cache-leader")
                .addNewOwnerReference()
                .withApiVersion("redis.redis.opstreelabs.in/v1beta2")
                .withKind("RedisCluster")
                .withName("cache")
                .withUid("v")
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .build();
        assertEquals(
                Optional.of(
                        new ManagingOperator(
                                "RedisCluster cache",
                                Optional.of(
                                        "kubectl annotate -n shop rediscluster cache rediscluster.opstreelabs.in/skip-reconcile=true"))),
                ManagingOperator.of(pod("apps/v1", "StatefulSet", "cache-leader"), name -> Optional.of(set)));
    }

    @Test
    void a_valkey_cluster_is_found_by_the_label_of_its_pods_and_annotated_or_else_its_operator_is_stopped() {
        Pod pod = new PodBuilder(pod("valkey.io/v1alpha1", "ValkeyNode", "cache-1-0"))
                .editMetadata()
                .addToLabels("valkey.io/cluster", "cache")
                .endMetadata()
                .build();
        assertEquals(
                Optional.of(new ManagingOperator(
                        "ValkeyNode cache-1-0",
                        Optional.of("kubectl annotate -n shop valkeycluster cache valkey.io/pause-reconciliation=true"
                                + " (if the ValkeyCluster gets no condition ReconciliationPaused,"
                                + " scale that operator's Deployment to 0 instead)"))),
                ManagingOperator.of(pod, name -> Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "True, true"})
    void slots_await_the_pause_until_the_pod_confirms_it(String annotation, boolean awaited) {
        Pod pod = new PodBuilder(pod("valkey.io/v1alpha1", "ValkeyNode", "cache-1-0"))
                .editMetadata()
                .addToLabels("valkey.io/cluster", "cache")
                .addToAnnotations(ManagingOperator.PAUSED, annotation)
                .endMetadata()
                .build();
        ManagingOperator manager =
                ManagingOperator.of(pod, name -> Optional.empty()).orElseThrow();
        assertEquals(awaited, manager.awaitedPause("shop", "cache-1-0").isPresent());
    }

    @Test
    void no_pause_command_is_known_for_other_operators() {
        assertEquals(
                Optional.of(new ManagingOperator("CacheCluster cache", Optional.empty())),
                ManagingOperator.of(pod("example.com/v1", "CacheCluster", "cache"), name -> Optional.empty()));
        assertEquals(
                Optional.empty(),
                ManagingOperator.of(pod("apps/v1", "StatefulSet", "cache"), name -> Optional.empty()));
    }
}
