package dev.redismaintenance.operator.rladmin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.MemberStatus;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Tests the NodeMaintenance with {@code reportCluster}, whose status shows roles and slots to read-only users. */
class ClusterReportIT {
    private static final String REPORT = "cache-report";

    @TempDir
    private Path files;

    @Test
    void the_role_view_sees_roles_and_slots_and_never_those_from_before_a_maintenance() throws Exception {
        try (Scene scene = new Scene("valkey:9.1", spec -> spec.pods(Scene::gated))) {
            Rladmin viewer = PluginAccount.viewer(scene.ground, files).plugin();
            report(scene, REPORT, "cache-0");
            assertEquals("node:1 master 0-5460 OK", shard(viewer, 1));

            scene.maintenances.on("patch", "cache-0");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            assertEquals("node:4 master 0-5460 OK", shard(viewer, 4));
            assertEquals("node:1 slave 0-5460 OK", shard(viewer, 1));

            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            scene.cluster.awaitPodsReady(Duration.ofSeconds(60));
            assertEquals("node:1 master 0-5460 OK", shard(viewer, 1));

            scene.maintenances.delete(REPORT);
            scene.maintenances.awaitGone(REPORT);
            scene.assertRestored();
        }
    }

    @Test
    void two_operators_follow_a_failover_by_hand_and_write_nothing_while_the_cluster_is_at_rest() throws Exception {
        try (Scene scene = new Scene("valkey:9.1");
                RunningOperator second = new RunningOperator(scene.ground.account(), scene.ground.namespace)) {
            report(scene, REPORT, "cache-0");
            try (Jedis replica = scene.cluster.jedis("cache-3")) {
                replica.clusterFailover();
            }
            awaitMember(scene, m -> "cache-3".equals(m.podName()) && "0-5460".equals(m.slots()));
            awaitRounds(scene, 2);
            String version = version(scene);
            int writes = scene.brake.count("writeStatus");
            awaitRounds(scene, 2);
            assertEquals(List.of(version, writes), List.of(version(scene), scene.brake.count("writeStatus")));
            assertEquals(List.of(), second.steps());
            assertEquals(List.of(), new Fabric8Kubernetes(scene.ground.client).maintenances(scene.ground.namespace));
        }
    }

    @Test
    void a_cluster_is_reported_while_the_named_pod_is_gone_and_a_shard_is_down() throws Exception {
        try (Scene scene = new Scene("valkey:9.1", spec -> spec.replicasPerPrimary(0))) {
            Rladmin viewer = PluginAccount.viewer(scene.ground, files).plugin();
            String lost = scene.cluster.nodeId("cache-0").substring(0, 8);
            scene.cluster.deletePod("cache-0");
            report(scene, REPORT, "cache-0");
            awaitMember(scene, m -> m.podName() == null && !m.up());
            assertEquals("node:2 master 5461-10921 OK", shard(viewer, 2));
            String status = viewer.run("status").out().replaceAll(" +", " ");
            assertTrue(
                    status.contains("node:" + lost + " master 0-5460 - DOWN") && status.contains(" redis recovery "),
                    status);
        }
    }

    @Test
    void a_report_uses_tls_and_follows_the_failover_of_a_frozen_primary() {
        try (Scene scene = new Scene("valkey:9.1", spec -> spec.tls())) {
            String connection = "{tls: {caSecretName: cache-tls, certSecretName: cache-tls, serverName: cache.test}}";
            scene.ground
                    .client
                    .pods()
                    .inNamespace(scene.ground.namespace)
                    .withName("cache-0")
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"metadata\":{\"annotations\":{\"redis-maintenance.dev/connection\":\"" + connection
                                    + "\"}}}");
            report(scene, REPORT, "cache-0");
            awaitMember(scene, m -> "cache-0".equals(m.podName()) && m.up());
            scene.ground.kubelet.freeze(scene.ground.namespace + "/cache-0");
            try {
                awaitMember(scene, m -> "cache-0".equals(m.podName()) && !m.up());
                awaitMember(scene, m -> "cache-3".equals(m.podName()) && "0-5460".equals(m.slots()));
            } finally {
                scene.ground.kubelet.thaw(scene.ground.namespace + "/cache-0");
            }
            awaitMember(scene, m -> "cache-0".equals(m.podName()) && m.up());
        }
    }

    @Test
    void a_report_that_cannot_be_made_says_why_and_has_no_members() throws Exception {
        try (Scene scene = new Scene("valkey:9.1")) {
            report(scene, "typo", "cahce-0");
            scene.maintenances.awaitStalled("typo", Reason.PodNotFound);
            report(scene, REPORT, "cache-0");
            scene.maintenances.awaitReady(REPORT, Reason.ClusterReported);
            for (String pod : scene.cluster.pods()) {
                try (Jedis server = scene.cluster.jedis(pod)) {
                    server.configSet("requirepass", "unknown-to-the-operator");
                }
            }
            assertNull(scene.maintenances
                    .awaitStalled(REPORT, Reason.AuthenticationFailed)
                    .getStatus()
                    .getCluster());
            Rladmin.Result shards =
                    PluginAccount.viewer(scene.ground, files).plugin().run("status", "shards");
            assertEquals(1, shards.status());
            assertTrue(shards.err().contains("password"), shards::err);
        }
    }

    @Test
    void a_report_and_a_maintenance_cannot_become_each_other() {
        try (Scene scene = new Scene("valkey:9.1")) {
            report(scene, REPORT, "cache-0");
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.maintenances.awaitReady(REPORT, Reason.ClusterReported);
            scene.stopOperator();
            assertRefused("reportCluster starts no maintenance", () -> scene.maintenances.mode(REPORT, Mode.On));
            assertRefused(
                    "cannot be changed", () -> scene.maintenances.edit(REPORT, spec -> spec.setReportCluster(false)));
            assertRefused(
                    "cannot be changed",
                    () -> scene.maintenances.edit("patch", spec -> {
                        spec.setMode(Mode.Off);
                        spec.setReportCluster(true);
                    }));
            assertFalse(scene.closed("cache-0"));
        }
    }

    private static void assertRefused(String message, Runnable change) {
        String refusal =
                assertThrows(KubernetesClientException.class, change::run).getMessage();
        assertTrue(refusal.contains(message), refusal);
    }

    private static void report(Scene scene, String name, String pod) {
        scene.maintenances.on(name, pod, spec -> {
            spec.setMode(Mode.Off);
            spec.setReportCluster(true);
        });
    }

    private static void awaitMember(Scene scene, Predicate<MemberStatus> wanted) {
        scene.maintenances.await(REPORT, "the member", m -> members(m).stream().anyMatch(wanted));
    }

    private static List<MemberStatus> members(NodeMaintenance m) {
        return m.getStatus().getCluster() == null
                ? List.of()
                : m.getStatus().getCluster().members();
    }

    /**
     * Waits until the operator has refreshed the report this many times. Each refresh lists the maintenances once, and
     * the test counts these calls.
     */
    private static void awaitRounds(Scene scene, int rounds) {
        scene.brake.awaitMore("maintenances", rounds);
    }

    private static String version(Scene scene) {
        return scene.maintenances.get(REPORT).orElseThrow().getMetadata().getResourceVersion();
    }

    /** Returns node, role, slots and status of a line of {@code status shards}. */
    private static String shard(Rladmin rladmin, int node) throws Exception {
        Rladmin.Result status = rladmin.run("status", "shards", "node", String.valueOf(node));
        assertEquals(List.of(0, ""), List.of(status.status(), status.err()));
        String[] words = status.lastLine().split(" +");
        return String.join(" ", words[3], words[4], words[5], words[7]);
    }
}
