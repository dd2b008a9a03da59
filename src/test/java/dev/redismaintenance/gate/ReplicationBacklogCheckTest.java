package dev.redismaintenance.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationBacklogCheckTest {
    private static final long MB = 1 << 20;

    @Test
    void a_nearly_full_primary_has_no_room_for_its_first_replica() {
        String why =
                doesNotFit(0, 95 * MB, 100 * MB, "noeviction", KeyLoss.NONE).orElseThrow();

        assertTrue(why.contains("needs 10.0 MiB more") && why.contains("repl-backlog-size"), why);
        assertTrue(doesNotFit(0, 95 * MB, 100 * MB, "allkeys-lru", KeyLoss.NONE).isPresent());
    }

    @Test
    void a_backlog_fits_below_the_limit_and_without_one() {
        assertEquals(Optional.empty(), doesNotFit(0, 85 * MB, 100 * MB, "noeviction", KeyLoss.NONE));
        assertEquals(Optional.empty(), doesNotFit(0, 95 * MB, 0, "noeviction", KeyLoss.NONE));
    }

    @Test
    void a_primary_with_a_replica_has_its_backlog_already() {
        assertEquals(Optional.empty(), doesNotFit(1, 95 * MB, 100 * MB, "noeviction", KeyLoss.NONE));
    }

    @Test
    void a_cache_that_may_lose_keys_evicts_for_its_backlog() {
        assertEquals(Optional.empty(), doesNotFit(0, 95 * MB, 100 * MB, "allkeys-lru", KeyLoss.DROPPED));
        assertTrue(
                doesNotFit(0, 95 * MB, 100 * MB, "noeviction", KeyLoss.DROPPED).isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "REDIS_8, 0, 95, NONE, KEY_BY_KEY",
        "REDIS_8, 0, 85, NONE, ATOMIC_FROM_TARGET",
        "REDIS_8, 1, 95, NONE, ATOMIC_FROM_TARGET",
        "REDIS_8, 0, 95, EVICTED, ATOMIC_FROM_TARGET",
        "VALKEY_9, 0, 95, NONE, ATOMIC_FROM_SOURCE"
    })
    void only_a_redis_without_room_for_a_backlog_sends_its_slots_key_by_key(
            Flavour flavour, int replicas, long used, KeyLoss allowed, MoveWay way) {
        Member source = primary(flavour, replicas, used * MB, 100 * MB, "allkeys-lru");
        assertEquals(way, Room.way(source, source, allowed));
    }

    @Test
    void a_replica_with_a_smaller_limit_must_hold_the_shard_with_a_full_backlog() {
        Member smaller = member(new Memory(0, MB, 60 * MB, 1, 0));

        assertEquals(Optional.empty(), Room.cannotServe(smaller, member(new Memory(0, 40 * MB, 0, 1, 0))));
        String why = Room.cannotServe(smaller, member(new Memory(0, 40 * MB, 0, 1, 30 * MB)))
                .orElseThrow();
        assertTrue(why.endsWith("once the replication backlog has grown by 30.0 MiB"), why);
    }

    private static Member member(Memory memory) {
        Topology topology = Topology.of(3, 1, 1);
        ClusterView view =
                new Simulation(topology, new InMemoryCluster(topology, Flavour.VALKEY_9, Timing.PROMPT)).view();
        NodeId id = view.ofPod("cache-1").orElseThrow().id();
        return view.withReport(id, report -> report.with(memory)).members().get(id);
    }

    private static Optional<String> doesNotFit(int replicas, long used, long limit, String policy, KeyLoss allowed) {
        return ReplicationBacklogCheck.doesNotFit(primary(Flavour.VALKEY_9, replicas, used, limit, policy), allowed);
    }

    private static Member primary(Flavour flavour, int replicas, long used, long limit, String policy) {
        Topology topology = Topology.of(3, replicas, 1);
        Simulation simulation = new Simulation(topology, new InMemoryCluster(topology, flavour, Timing.PROMPT));
        simulation.cluster().configure("cache-1", Setting.REPL_BACKLOG_SIZE, String.valueOf(10 * MB));
        simulation.cluster().configure("cache-1", Setting.MAXMEMORY_POLICY, policy);
        simulation.cluster().memory("cache-1", used, limit);
        simulation.cluster().tick(3);
        return simulation.view().ofPod("cache-1").orElseThrow();
    }
}
