package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.tier.Tier;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Kills the operator after one of its calls, while two workers with pods of two clusters are drained at once. Both
 * workers have a copy of the same shard of the second cluster. The pods have local volumes, so each run must end with
 * the original roles.
 */
class KilledInSharedNamespaceTest {
    private static final int LONGEST_RUN = 600;

    /**
     * The operator's calls that change nothing which its next process reads. A kill after one of them is much like a
     * kill after another, so the test tries only a sample.
     */
    private static final Set<String> SAMPLED = Set.of(
            "report",
            "denied",
            "usage",
            "count",
            "pod",
            "pods",
            "maintenances",
            "snapshot",
            "snapshots",
            "requestedSnapshots",
            "secret",
            "connectionOf",
            "updateOf",
            "lease",
            "ends",
            "quotas",
            "cordon",
            "elsewhere",
            "standstill",
            "asking",
            "hasOptedIn",
            "tryWrite",
            "event");

    private static final int SAMPLE_STRIDE = 50;

    @Test
    void a_new_operator_ends_both_drains_and_restores_both_clusters_after_a_kill_at_any_call() {
        CallCounter all = new CallCounter(0);
        drainBoth(all);
        List<String> calls = all.calls();
        List<Integer> kills = IntStream.rangeClosed(1, calls.size())
                .filter(n -> n % SAMPLE_STRIDE == 0
                        || !SAMPLED.contains(calls.get(n - 1).split(" ")[0]))
                .boxed()
                .toList();
        int stride = Tier.current().interruptionStride();
        IntStream.range(0, kills.size())
                .filter(i -> i % stride == 0)
                .map(kills::get)
                .parallel()
                .forEach(n -> {
                    CallCounter counter = new CallCounter(n);
                    try {
                        drainBoth(counter);
                        assertTrue(counter.isCut(), "the call was not reached");
                    } catch (AssertionError | RuntimeException e) {
                        throw new AssertionError(
                                "after a kill at call " + n + " (" + calls.get(n - 1) + "): " + e.getMessage(), e);
                    }
                });
    }

    private static void drainBoth(CallCounter first) {
        SimulatedNamespace namespace = new SimulatedNamespace(
                SimulatedNamespace.pairs(0, 2, 1, 3, 2, 3), SimulatedNamespace.pairs(0, 1, 2, 3, 3, 2));
        namespace.pods.known().forEach(pod -> namespace.pods.scheduler().bind(pod, namespace.pods.machineOf(pod)));
        namespace.lives(() -> first.isCut() ? new CallCounter(0) : first);
        List<String> before = placements(namespace);
        Activities activities = new Activities(namespace);
        namespace.start(activities.reboot("worker-0", 2));
        namespace.start(activities.reboot("worker-1", 2));

        namespace.finish(LONGEST_RUN);

        assertEquals(before, placements(namespace));
        assertEquals(
                List.of("cache-0", "cache-1", "queue-0", "queue-3"),
                namespace.pods.scheduler().evictions().stream().sorted().toList());
    }

    private static List<String> placements(SimulatedNamespace namespace) {
        return namespace.clusters().stream()
                .map(cluster -> cluster.servers.placement())
                .toList();
    }
}
