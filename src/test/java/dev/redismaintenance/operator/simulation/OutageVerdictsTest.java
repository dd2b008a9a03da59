package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.metrics.Sample;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a ProtectedCluster reports about a cluster that does not serve, or whose maintenance has stalled. */
class OutageVerdictsTest {
    private static final String SERVING = "Serving";
    private static final String DRAINABLE = "Drainable";
    private static final int NEXT_CHECK = 40;

    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final WatchedCluster cache = namespace.cluster("cache");
    private final ProtectionReports reports = new ProtectionReports(namespace);

    @BeforeEach
    void start() {
        namespace.seconds(5);
        reports.monitor(true);
        await(SERVING, "True AllSlotsServed");
    }

    private String await(String type, String verdict) {
        namespace.within(
                NEXT_CHECK, verdict, () -> reports.verdict("cache", type).equals(verdict));
        return reports.condition("cache", type).message();
    }

    private void assertOutage(String reason, String cause) {
        String message = await(SERVING, "False " + reason);
        assertTrue(message.contains(cause), message);
        assertEquals(reason, reports.status("cache").reason());
        assertTrue(reports.verdict("cache", DRAINABLE).startsWith("False"));
        assertEquals("False " + reason, reports.verdict("cache", "Resilient"));
    }

    private List<String> events() {
        return namespace.kubernetes.controllerEvents().keySet().stream()
                .map(Kubernetes.Event::reason)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "cache-2 cache-5, ClusterDown, not each has a replica",
        "cache-0 cache-1, ClusterDown, The others are no majority",
        "cache-0 cache-1 cache-2 cache-3 cache-4 cache-5, AllServersDown, no server answers"
    })
    void an_outage_comes_first_and_gives_one_event(String pods, String reason, String cause) {
        Stream.of(pods.split(" ")).forEach(pod -> {
            cache.fail(pod);
            namespace.pods.notReady(pod);
        });
        namespace.seconds(NEXT_CHECK);

        assertOutage(reason, cause);
        assertEquals(1, events().stream().filter("NotServing"::equals).count());
        assertTrue(reports.samples.contains(Sample.of(Metric.CLUSTER_SERVING, 0, "cache", "cache", reason)));
    }

    @Test
    void a_shard_that_a_scale_down_has_removed_leaves_no_worker_drainable() {
        List.of("cache-2", "cache-5").forEach(pod -> {
            cache.disturb();
            namespace.scaledDown.add(pod);
            namespace.pods.scheduler().removeForGood(pod);
        });

        assertOutage("ClusterDown", "These primaries do not serve");
    }

    @Test
    void an_outage_goes_before_a_missing_protection_and_ends_with_the_return_of_the_servers() {
        reports.answer = DryRunEvictionResult.Answer.NOT_HELD;
        List.of("cache-2", "cache-5").forEach(cache::fail);
        await("Protected", "False WebhookUnreachable");
        assertOutage("ClusterDown", "cache-2");

        List.of("cache-2", "cache-5").forEach(cache.servers::restart);

        await(SERVING, "True AllSlotsServed");
        assertEquals("WebhookUnreachable", reports.status("cache").reason());
    }

    @Test
    void servers_that_only_the_operator_cannot_reach_are_not_called_down() {
        cache.pods().forEach(pod -> cache.servers.trouble(pod, ServerException.Kind.Unreachable, "timed out"));

        await(SERVING, "Unknown ClusterUnread");

        assertFalse(reports.verdict("cache", DRAINABLE).startsWith("True"));
        assertEquals(List.of(), events());
    }

    @Test
    void a_cluster_that_is_down_in_its_maintenance_shows_the_outage_and_the_stall() {
        namespace.kubernetes.apply("patch", "cache-1", spec -> {});
        namespace.within(NEXT_CHECK, "the release", () -> namespace.isReleased("patch"));
        await(DRAINABLE, "Unknown MaintenanceRunning");

        cache.disturb();
        namespace.pods.cutPower();

        await(DRAINABLE, "False MaintenanceStalled");
        namespace.seconds(NEXT_CHECK);
        assertOutage("ClusterDown", "patch has stalled with Scattered");
        assertEquals(
                new ProtectedClusterStatus.Stalled("patch", "Scattered"),
                reports.status("cache").stalled());
    }

    @Test
    void a_stalled_maintenance_of_a_healthy_cluster_is_shown_until_it_ends_and_a_dry_run_is_not() {
        cache.pods().forEach(pod -> cache.servers.memory(pod, 64 << 20, 65 << 20));
        namespace.kubernetes.apply("patch", "cache-1", spec -> {
            spec.setDemoteNode(false);
            spec.setDryRun(true);
        });
        namespace.seconds(NEXT_CHECK);
        assertTrue(namespace.isStalled("patch"));
        assertNull(reports.status("cache").reason());

        namespace.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
        namespace.within(
                NEXT_CHECK,
                "the stall",
                () -> "MaintenanceStalled".equals(reports.status("cache").reason()));
        assertEquals("InsufficientCapacity", reports.status("cache").stalled().reason());

        namespace.kubernetes.delete("patch");
        namespace.within(NEXT_CHECK, "the end", () -> reports.status("cache").reason() == null);
    }
}
