package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets.Crash;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests a StatefulSet whose servers all fail at their start, as after a typo in their arguments. The cluster is
 * simulated.
 */
class StoppedWithoutDataTest {

    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final WatchedCluster cache = namespace.cluster("cache");
    private final SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);
    private final Activities activities = new Activities(namespace);

    private void crashAll(Crash how, String... withClaim) {
        namespace.addWorker("worker-9");
        workloads.add(cache, SimulatedStatefulSets.Template.PLAIN);
        cache.topology.pods().stream()
                .filter(pod -> !List.of(withClaim).contains(pod))
                .forEach(namespace.pods::withoutVolume);
        cache.topology.pods().forEach(pod -> workloads.crash(pod, how));
    }

    @Test
    void the_verdict_shows_the_outage_and_names_no_worker_whose_drain_would_be_held() {
        crashAll(Crash.CONTAINER_ENDS);

        ProtectionReports reports = new ProtectionReports(namespace).monitor(true);

        namespace.seconds(30);
        assertEquals("False AllServersDown", reports.verdict("cache", "Drainable"));
        assertEquals(List.of(), reports.status("cache").workers());
    }

    @Test
    void a_pod_with_a_claim_stays_and_its_hold_names_the_command_that_lets_it_go() {
        crashAll(Crash.CONTAINER_ENDS, "cache-0", "cache-5");

        namespace.start(activities.drain("worker-0"));

        namespace.seconds(10);
        String refusal = namespace.takeRefusals().get("cache-0");
        assertTrue(
                refusal.matches(".*kubectl label pod cache-0 -n \\S+ redis-maintenance.dev/drainable=true"), refusal);
        namespace.seconds(60);
        assertFalse(namespace.wasEvicted("cache-0"));
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTAINER_RESTARTS", "CONTAINER_STAYS_WITH_DATA"})
    void a_pod_stays_whose_server_has_served_from_an_empty_dir(Crash how) {
        crashAll(how);

        namespace.start(activities.drain("worker-0"));

        namespace.seconds(60);
        assertFalse(namespace.wasEvicted("cache-0"));
    }
}
