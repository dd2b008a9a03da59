package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Clusters with rare settings that change what a maintenance may do. */
class UncommonSettingsIT {
    private Scene scene;

    @AfterEach
    void stop() {
        if (scene != null) {
            scene.close();
        }
    }

    private void thereAndBack() {
        scene.entersAndIsMadeAnew("patch", "cache-1");
        end();
        scene.assertRestored();
    }

    private void end() {
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
    }

    /** Each shard has a second replica at another site, with {@code cluster-replica-no-failover yes}. */
    @Test
    void replicas_that_their_owner_keeps_from_promotion_do_not_take_over() {
        scene = new Scene("redis:7.0", spec -> spec.replicasPerPrimary(2).pods(UncommonSettingsIT::secondSite))
                .withLedger();
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertTrue(scene.servesSlots("cache-4"));
        assertEquals("yes", scene.setting("cache-7", "cluster-replica-no-failover"));
        assertEquals(
                scene.placement().of(scene.cluster.nodeId("cache-5")),
                scene.cluster.placement().of(scene.cluster.nodeId("cache-5")));
        end();
        scene.assertRestored();
    }

    private static Pod secondSite(Pod pod) {
        boolean far = Integer.parseInt(pod.getMetadata().getName().substring("cache-".length())) >= 6;
        return far
                ? new PodBuilder(pod)
                        .editSpec()
                        .editFirstContainer()
                        .addToArgs("--cluster-replica-no-failover", "yes")
                        .endContainer()
                        .endSpec()
                        .build()
                : pod;
    }

    @ParameterizedTest
    @ValueSource(strings = {"500", "60000"})
    void a_node_timeout_far_from_the_usual_one(String milliseconds) {
        scene = new Scene("redis:7.0", spec -> spec.args("--cluster-node-timeout", milliseconds));
        thereAndBack();
    }

    /** Imitates servers behind a proxy: they announce the proxy's port to clients, and do not listen on it. */
    @Test
    void ports_that_are_announced_to_clients_and_at_which_no_server_listens() {
        scene = new Scene("valkey:9.1");
        for (String pod : scene.cluster.pods()) {
            try (Jedis jedis = scene.cluster.jedis(pod)) {
                jedis.configSet("cluster-announce-client-port", "7000");
            }
        }
        thereAndBack();
    }

    /** The servers fail over by themselves on SIGTERM, at the same time as the operator requests a failover. */
    @ParameterizedTest
    @CsvSource({"0", "100"})
    void a_pod_that_is_drained_before_its_maintenance_is_ready(long afterwards) throws InterruptedException {
        scene = new Scene("valkey:9.1", spec -> spec.args("--shutdown-on-sigterm", "failover")).withLedger();
        scene.maintenances.on("patch", "cache-1");
        Thread.sleep(afterwards);
        scene.cluster.recreatePod("cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        end();
        scene.assertOpened();
    }

    @Test
    void a_server_that_lost_its_nodes_conf_and_kept_its_data_is_told_how_to_get_its_place_back() throws IOException {
        scene = new Scene("redis:7.0");
        Path directory = Path.of(scene.setting("cache-1", "dir"));
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        try (Jedis jedis = scene.cluster.jedis("cache-1")) {
            jedis.save();
        }
        scene.kill("cache-1");
        Files.delete(directory.resolve("nodes.conf"));
        scene.revive("cache-1");
        scene.maintenances.delete("patch");
        NodeMaintenance told = scene.maintenances.awaitStalled("patch", Reason.IdentityLost);
        String message = ConditionList.find(told, ConditionType.Stalled)
                .map(Condition::getMessage)
                .orElseThrow();
        assertTrue(message.contains("Delete all files in its volume"), message);
        scene.kill("cache-1");
        try (DirectoryStream<Path> data = Files.newDirectoryStream(directory)) {
            for (Path file : data) {
                Files.delete(file);
            }
        }
        scene.revive("cache-1");
        scene.maintenances.awaitGone("patch");
        scene.cluster.awaitHealthy(Duration.ofSeconds(20));
        scene.assertOpened();
    }
}
