package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator prepares all pods of a worker in parallel, and restores them in parallel. Only the failovers
 * run one after the other.
 */
class PodsTogetherTest {
    private static final String WORKER = "worker-0";
    private static final int FAILOVERS = 5;

    /**
     * The most reconciliation rounds that the operator may need. Each failover is requested in one round and confirmed
     * in the next round. All other steps together get a fixed number of rounds.
     */
    private static final int TURNS = 2 * FAILOVERS + 12;

    /** Returns 15 shards on three workers. Each worker has five primaries and five replicas. */
    private static SimulatedNamespace thirtyPods() {
        return new SimulatedNamespace(SimulatedNamespace.pairs(
                IntStream.range(0, 30).map(i -> (i / 2 + i % 2) % 3).toArray()));
    }

    /** Starts an automatic or a manual maintenance of the worker, and returns its name. No pod is evicted. */
    private static String begin(SimulatedNamespace namespace, boolean automatic) {
        if (automatic) {
            namespace.start(new Activities(namespace).drainAgainstBudget(WORKER));
            return WORKER;
        }
        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName(WORKER));
        return "patch";
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ten_pods_get_their_resources_at_once(boolean automatic) {
        SimulatedNamespace namespace = thirtyPods();
        begin(namespace, automatic);

        namespace.within(
                10, "a pod has its resource", () -> namespace.kubernetes.names().size() > 1);

        assertEquals(1 + 10, namespace.kubernetes.names().size(), namespace::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ten_pods_are_released_in_the_turns_of_their_failovers_and_a_few_more(boolean automatic) {
        SimulatedNamespace namespace = thirtyPods();
        String name = begin(namespace, automatic);

        namespace.within(TURNS, "the worker is released", () -> namespace.isReleased(name));

        assertEquals(FAILOVERS, namespace.cluster("cache").handovers().size());
    }

    @Test
    void ten_pods_return_in_the_turns_of_their_failovers_and_a_few_more() {
        SimulatedNamespace namespace = thirtyPods();
        WatchedCluster cluster = namespace.cluster("cache");
        String before = cluster.servers.placement();
        String name = begin(namespace, false);
        namespace.within(200, "the worker is released", () -> namespace.isReleased(name));

        namespace.kubernetes.delete(name);
        namespace.finish(TURNS);

        assertEquals(before, cluster.servers.placement());
        assertEquals(2 * FAILOVERS, cluster.handovers().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_pod_is_drainable_while_a_failover_of_a_sibling_is_still_to_come(boolean automatic) {
        SimulatedNamespace namespace = thirtyPods();
        begin(namespace, automatic);

        namespace.within(
                200, "a pod is drainable", () -> namespace.on(WORKER).stream().anyMatch(namespace::isDrainable));

        assertEquals(List.of(), primariesOnWorker(namespace));
    }

    /**
     * Returns seven shards. The worker has three primaries, and the primary with the ordinal {@code bare} is the only
     * one of them without a replica.
     */
    private static Topology withBareShard(int bare, int spares) {
        List<Integer> replicas =
                IntStream.range(0, 7).mapToObj(i -> i == bare ? 0 : 1).toList();
        return Topology.of(replicas, spares).onMachine(WORKER, "cache-0", "cache-1", "cache-2");
    }

    private static List<String> primariesOnWorker(SimulatedNamespace namespace) {
        return namespace.on(WORKER).stream()
                .filter(namespace.cluster("cache")::ownsSlots)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void a_slot_migration_does_not_hold_back_the_handovers_of_other_shards(int bare) {
        SimulatedNamespace namespace = new SimulatedNamespace(withBareShard(bare, 0));
        namespace.moves.pause();
        String name = begin(namespace, false);
        try {
            namespace.within(
                    60,
                    "only the migration is left",
                    () -> namespace.cluster("cache").slotsMoved()
                            && primariesOnWorker(namespace).equals(List.of("cache-" + bare)));
        } finally {
            namespace.moves.resume();
        }
        namespace.within(100, "the worker is released", () -> namespace.isReleased(name));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void the_copy_to_a_spare_does_not_hold_back_the_handovers_of_other_shards(int bare) {
        Timing slowCopies = new Timing(0, 1, 3 * TURNS, 4, 10);
        SimulatedNamespace namespace =
                new SimulatedNamespace(List.of(withBareShard(bare, 1)), Flavour.VALKEY_9, slowCopies);
        WatchedCluster cluster = namespace.cluster("cache");
        String spare = cluster.topology.spares().get(0);
        String name = begin(namespace, false);

        namespace.within(
                TURNS,
                "the other shards are handed over during the copy",
                () -> cluster.servers.primaryOf(spare).isPresent()
                        && Set.of("cache-" + bare).containsAll(primariesOnWorker(namespace)));

        assertFalse(cluster.servers.inSync(spare));
        namespace.within(300, "the worker is released", () -> namespace.isReleased(name));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_pod_that_has_left_and_does_not_start_delays_no_handover_of_another_shard(boolean automatic) {
        SimulatedNamespace namespace = new SimulatedNamespace(Topology.of(3, 1, 0));
        Activities activities = new Activities(namespace);
        namespace.addWorker("new-0");
        namespace.neverStarts("cache-0");
        namespace.start(activities.drain(WORKER));
        namespace.finishActivities(30);
        namespace.seconds(10);

        namespace.start(automatic ? activities.drain("worker-1") : activities.maintain("worker-1", true, 0));

        namespace.within(
                15,
                "the other shard is handed over",
                () -> namespace.cluster("cache").ownsSlots("cache-4"));
        namespace.within(15, "its pod is evicted", () -> namespace.wasEvicted("cache-1"));
    }
}
