package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.protection.MissedHandoverReporter;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests when the operator reports that a primary has stopped without a handover. The servers are simulated, and the
 * test reports the changes of pods in place of the informer.
 */
class MissedHandoversTest {
    private final SimulatedNamespace namespace = new SimulatedNamespace(Topology.of(3, 1, 1));
    private final WatchedCluster cache = namespace.cluster("cache");
    private final SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);
    private final ProtectionReports reports;
    private final MissedHandoverReporter missed;
    private int counted;

    MissedHandoversTest() {
        workloads.add(cache, SimulatedStatefulSets.Template.PLAIN);
        namespace.seconds(5);
        reports = new ProtectionReports(namespace).monitor(true);
        missed = reports.missedHandovers(() -> counted++);
        namespace.seconds(5);
    }

    /** Runs the event, and then reports each change of the pod for the given seconds. */
    private void watch(String name, Runnable event, int seconds) {
        Optional<PodFacts> before = namespace.pods.find(name);
        event.run();
        for (int i = 0; i < seconds; i++) {
            Optional<PodFacts> after = namespace.pods.find(name);
            before.filter(pod -> !after.equals(Optional.of(pod))).ifPresent(pod -> missed.changed("cache", pod, after));
            before = after;
            missed.report();
            namespace.second();
        }
    }

    private List<String> events() {
        return namespace.kubernetes.controllerEvents().keySet().stream()
                .filter(event -> event.reason().equals("StoppedWithoutHandover"))
                .map(event -> event.message().split("[,.]")[0])
                .sorted()
                .toList();
    }

    private void delete(String pod) {
        cache.disturb();
        namespace.pods.scheduler().evict(pod);
    }

    @ParameterizedTest
    @CsvSource({"cache-1, 1", "cache-4, 0", "cache-6, 0"})
    void a_deleted_pod_counts_only_if_it_was_a_primary_with_slots(String pod, int expected) {
        watch(pod, () -> delete(pod), 30);

        assertEquals(expected, counted);
        assertEquals(Collections.nCopies(expected, "The primary cache-1 has stopped without a handover"), events());
    }

    @Test
    void a_primary_that_crashes_and_is_then_deleted_counts_once() {
        watch("cache-1", () -> workloads.crash("cache-1", SimulatedStatefulSets.Crash.CONTAINER_ENDS), 30);
        watch("cache-1", () -> delete("cache-1"), 30);

        assertEquals(1, counted);
    }

    @ParameterizedTest
    @CsvSource({"cache-1, 1", "cache-4, 0", "cache-6, 0"})
    void a_failed_worker_counts_for_its_primary_although_a_replica_was_elected_long_before(String name, int expected) {
        PodFacts ready = namespace.pods.find(name).orElseThrow();
        workloads.crash(name, SimulatedStatefulSets.Crash.CONTAINER_STAYS);
        namespace.seconds(45);

        missed.changed("cache", ready, namespace.pods.find(name));
        watch(name, () -> {}, 5);

        assertEquals(expected, counted);
    }

    @Test
    void a_primary_that_is_only_unready_does_not_count() {
        watch("cache-1", () -> namespace.pods.notReady("cache-1"), 10);

        assertEquals(0, counted);
    }

    @Test
    void a_replica_counts_if_it_was_the_last_copy() {
        cache.servers.configure("cache-4", Setting.REPLICA_NO_FAILOVER, "yes");
        workloads.crash("cache-1", SimulatedStatefulSets.Crash.CONTAINER_ENDS);
        namespace.seconds(30);

        watch("cache-4", () -> delete("cache-4"), 5);

        assertEquals(List.of("Pod cache-4 has stopped with the last copy of its shard"), events());
    }

    @Test
    void a_namespace_that_is_being_deleted_gives_no_alarm() {
        namespace.kubernetes.endNamespace();

        watch("cache-1", () -> delete("cache-1"), 10);

        assertEquals(0, counted);
    }
}
