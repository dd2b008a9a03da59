package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** All pods of a protected cluster restart with new addresses, while it has no maintenance. */
class ReconnectionAtRestTest {
    private static final int TWO_CHECKS = 80;

    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final WatchedCluster cache = namespace.cluster("cache");
    private final ProtectionReports reports = new ProtectionReports(namespace);
    private final String before = cache.servers.placement();

    private void start() {
        namespace.seconds(5);
        reports.monitor(true);
        namespace.within(TWO_CHECKS, "the verdict", this::isHealthy);
        cache.disturb();
    }

    private boolean isHealthy() {
        return reports.verdict("cache", "Resilient").startsWith("True")
                && nextStep().isEmpty();
    }

    private String nextStep() {
        return Objects.toString(reports.status("cache").reconnection(), "");
    }

    private void awaitNextStep(String text) {
        namespace.within(TWO_CHECKS, text, () -> nextStep().contains(text));
    }

    private void assertReconnected() {
        namespace.within(TWO_CHECKS, "the reconnection", this::isHealthy);
        assertTrue(cache.servers.agreed());
        assertEquals(before, cache.servers.placement());
    }

    @Test
    void the_operator_connects_the_servers_and_changes_no_role() {
        namespace.world.healing();
        start();

        namespace.pods.cutPower();

        awaitNextStep("CLUSTER MEET");
        assertReconnected();
        assertTrue(namespace.kubernetes.controllerEvents().keySet().stream()
                .map(Kubernetes.Event::reason)
                .anyMatch("Reconnecting"::equals));
    }

    @Test
    void a_new_process_goes_on_after_each_step() {
        namespace.world.healing();
        start();

        namespace.pods.cutPower();
        awaitNextStep("CLUSTER MEET");
        for (int step = 0; step < 10; step++) {
            namespace.operators.kill(0);
            namespace.seconds(2);
        }

        assertReconnected();
    }

    @Test
    void no_server_is_connected_while_a_primary_is_missing() {
        namespace.world.healing();
        start();

        namespace.pods.cutPower();
        cache.servers.trouble("cache-1", ServerException.Kind.Unreachable, "timed out");

        awaitNextStep("Missing: ");
        namespace.seconds(TWO_CHECKS);
        assertEquals(List.of(), cache.servers.changes());

        cache.servers.noTrouble("cache-1");
        assertReconnected();
    }

    @Test
    void without_the_setting_the_verdict_has_the_commands_and_no_server_is_changed() {
        start();

        namespace.pods.cutPower();

        awaitNextStep("connect them by hand");
        namespace.seconds(TWO_CHECKS);
        assertEquals(List.of(), cache.servers.changes());
        assertEquals("False ClusterDown", reports.verdict("cache", "Serving"));
        assertTrue(reports.condition("cache", "Serving").message().contains("CLUSTER MEET"));
    }

    @Test
    void a_cluster_with_a_pod_that_has_not_opted_in_is_not_changed() {
        namespace.world.healing();
        start();
        ProtectedClustersTest.addLeaderAndFollower(namespace, cache);
        reports.notAnnotated.add("cache-follower");
        namespace.within(
                TWO_CHECKS,
                "the outsider",
                () -> reports.verdict("cache", "Protected").equals("False PartlyAnnotated"));

        namespace.pods.cutPower();
        namespace.seconds(TWO_CHECKS);

        assertEquals(List.of(), cache.servers.changes());
        assertFalse(reports.verdict("cache", "Serving").startsWith("True"));
    }
}
