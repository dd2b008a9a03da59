package dev.redismaintenance.operator.scenario.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.RedirectedClient;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.tier.Variants;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisRedirectionException;

/**
 * Tests that the operator names the clients that keep using an outdated slot map. The operator runs with its production
 * timings.
 */
class StaleClientsIT {
    private static final String NAME = "patch";

    private final String staleAddress = LocalServer.freeAddress();
    private final String followerAddress = LocalServer.freeAddress();
    private Scene scene;

    @AfterEach
    void stop() {
        scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName("cart-7d4-x")
                .withGracePeriod(0)
                .delete();
        scene.close();
    }

    private void start(String image) {
        scene = new Scene(image);
        scene.stopOperator();
        scene.startOperator(Pace.DEFAULT);
    }

    private RedirectedClient stale() {
        return new RedirectedClient(scene.cluster, "cache-0", staleAddress, "Lettuce", false);
    }

    private RedirectedClient follower() {
        return new RedirectedClient(scene.cluster, "cache-0", followerAddress, "follower", true);
    }

    private NodeMaintenance awaitNamed() {
        return scene.maintenances.await(NAME, "stale clients", m -> ReportedStatus.is(m, ConditionType.StaleClients));
    }

    private void createPodOfStaleClient() {
        scene.ground.client.resource("""
                apiVersion: v1
                kind: Pod
                metadata:
                  name: cart-7d4-x
                  namespace: %s
                  labels: {pod-template-hash: 7d4}
                  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: cart-7d4, uid: "1", controller: true}]
                spec: {nodeName: nobodys, containers: [{name: cart, image: none}]}
                """.formatted(scene.ground.namespace)).create();
        scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName("cart-7d4-x")
                .editStatus(pod -> new PodBuilder(pod)
                        .withNewStatus()
                        .withPhase("Running")
                        .withPodIP(staleAddress)
                        .endStatus()
                        .build());
    }

    @Test
    void the_status_does_not_name_the_pod_of_a_client_in_another_namespace() {
        scene = new Scene("valkey:9.1");
        scene.stopOperator();
        ClientPod foreign = new ClientPod("payroll", "salaries-0", Optional.of("StatefulSet salaries"));
        UnaryOperator<Kubernetes> finding = real -> (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(), new Class<?>[] {Kubernetes.class}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals("podAt") ? Optional.of(foreign) : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        try (RedirectedClient _ = stale();
                RunningOperator _ = new RunningOperator(
                        scene.ground.account(), scene.ground.namespace, finding, s -> s, Pace.DEFAULT)) {
            scene.maintenances.on(NAME, "cache-0");
            awaitNamed();

            String message = scene.maintenances
                    .condition(NAME, ConditionType.StaleClients)
                    .orElseThrow()
                    .getMessage();
            assertTrue(message.endsWith(staleAddress + " (lib-name=Lettuce, lib-ver=6.6.0)"), message);
        }
    }

    @ParameterizedTest
    @Variants({"valkey:9.1", "valkey:8.1", "redis:7.0", "redis:8.0", "redis:8.8"})
    void a_client_with_an_old_slot_map_is_named_and_one_that_follows_is_not(String image) {
        start(image);
        createPodOfStaleClient();
        try (RedirectedClient stale = stale();
                RedirectedClient follower = follower();
                Traffic traffic = Traffic.on(scene.cluster).opsPerSecond(200).start()) {
            scene.maintenances.on(NAME, "cache-0");
            awaitNamed();
            NodeMaintenance ready = scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            traffic.awaitWrites(10);

            String message = ConditionList.find(ready, ConditionType.StaleClients)
                    .orElseThrow()
                    .getMessage();
            String library = image.equals("redis:7.0") ? "no lib-name" : "lib-name=Lettuce, lib-ver=6.6.0";
            assertTrue(message.startsWith("1 client kept sending commands to pod cache-0"), message);
            assertTrue(
                    message.endsWith(staleAddress + " (pod " + scene.ground.namespace + "/cart-7d4-x, Deployment cart, "
                            + library + ")"),
                    message);
            assertTrue(stale.redirections() > 1 && follower.redirections() == 1);
            assertEquals(
                    List.of("Warning"),
                    scene.ground.client.v1().events().inNamespace(scene.ground.namespace).list().getItems().stream()
                            .filter(event -> event.getReason().equals("OldSlotMap"))
                            .map(event -> event.getType())
                            .toList());
        }
    }

    @Test
    void the_option_withholds_ready_until_the_client_has_followed() {
        start("valkey:9.1");
        try (RedirectedClient stale = stale()) {
            scene.maintenances.on(NAME, "cache-0", spec -> spec.setWaitForClientsSeconds(600));
            assertTrue(Maintenances.has(
                    awaitNamed(), ConditionType.Ready, ConditionStatus.False, Reason.WaitingForClients));
            assertFalse(scene.ground
                    .client
                    .pods()
                    .inNamespace(scene.ground.namespace)
                    .withName("cache-0")
                    .get()
                    .getMetadata()
                    .getLabels()
                    .containsKey(MarkText.DRAINABLE));

            stale.refreshSlotMap();
            assertFalse(ReportedStatus.is(
                    scene.maintenances.awaitReady(NAME, Reason.InMaintenance), ConditionType.StaleClients));
        }
    }

    @Test
    void the_wait_of_a_worker_ends_at_its_limit_also_across_a_restart_of_the_operator() {
        start("valkey:9.1");
        String worker = scene.ground
                .client
                .pods()
                .inNamespace(scene.ground.namespace)
                .withName("cache-0")
                .get()
                .getSpec()
                .getNodeName();
        try (RedirectedClient stale = stale()) {
            scene.maintenances.on(NAME, null, spec -> {
                spec.setNodeName(worker);
                spec.setWaitForClientsSeconds(15);
            });
            assertFalse(ReportedStatus.is(awaitNamed(), ConditionType.Ready));
            scene.stopOperator();
            scene.startOperator(Pace.DEFAULT);

            assertTrue(ReportedStatus.is(
                    scene.maintenances.awaitReady(NAME, Reason.InMaintenance), ConditionType.StaleClients));
            assertTrue(stale.redirections() > 1);
            scene.maintenances.delete(NAME);
            scene.maintenances.awaitGone(NAME);
        }
    }

    @Test
    void a_client_that_wakes_up_after_ready_is_named_and_two_operators_leave_the_status_alone() {
        start("valkey:9.1");
        String key = RedirectedClient.keyOf(scene.cluster, "cache-0");
        try (Jedis quiet = scene.cluster.jedis("cache-0");
                RunningOperator second = new RunningOperator(scene.ground.account(), scene.ground.namespace)) {
            quiet.set(key, "1");
            scene.maintenances.on(NAME, "cache-0");
            assertFalse(ReportedStatus.is(
                    scene.maintenances.awaitReady(NAME, Reason.InMaintenance), ConditionType.StaleClients));

            scene.awaitThat("the client is named", () -> {
                assertThrows(JedisRedirectionException.class, () -> quiet.set(key, "1"));
                return ReportedStatus.is(scene.maintenances.get(NAME).orElseThrow(), ConditionType.StaleClients);
            });
            String version =
                    scene.maintenances.get(NAME).orElseThrow().getMetadata().getResourceVersion();
            Awaitility.await()
                    .during(Duration.ofSeconds(15))
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> {
                        assertThrows(JedisRedirectionException.class, () -> quiet.set(key, "1"));
                        return scene.maintenances
                                .get(NAME)
                                .orElseThrow()
                                .getMetadata()
                                .getResourceVersion()
                                .equals(version);
                    });
            assertFalse(second.steps().contains("RemoveMark"));
        }
    }
}
