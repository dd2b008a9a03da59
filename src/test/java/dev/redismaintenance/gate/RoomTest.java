package dev.redismaintenance.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Topology;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how much data the operator moves to a server with full memory if the user allows the loss of keys. */
class RoomTest {
    private static final long MIB = 1 << 20;

    private final Simulation simulation = new Simulation(Topology.of(3, 0, 0));

    @BeforeEach
    void fill() {
        simulation.cluster().memory("cache-1", 100 * MIB, 100 * MIB);
    }

    private long room(KeyLoss allowed) {
        return Room.of(simulation.view(), simulation.view().ofPod("cache-1").orElseThrow(), allowed);
    }

    private void policy(String policy) {
        simulation.cluster().configure("cache-1", Setting.MAXMEMORY_POLICY, policy);
    }

    @Test
    void an_evicting_server_has_unlimited_room_only_if_keys_may_be_lost() {
        policy("allkeys-lru");
        assertEquals(0, room(KeyLoss.NONE));
        assertEquals(Room.UNLIMITED, room(KeyLoss.EVICTED));
        assertEquals(Room.UNLIMITED, room(KeyLoss.DROPPED));
    }

    @Test
    void a_server_that_refuses_writes_has_no_room_even_for_slots_without_keys() {
        policy("noeviction");
        assertEquals(0, room(KeyLoss.EVICTED));
        assertEquals(0, room(KeyLoss.DROPPED), "clients would get errors");
        simulation.cluster().memory("cache-1", 95 * MIB, 100 * MIB);
        assertEquals(0, room(KeyLoss.DROPPED), "clients would soon get errors");
        simulation.cluster().memory("cache-1", 85 * MIB, 100 * MIB);
        assertTrue(room(KeyLoss.EVICTED) < 5 * MIB);
        assertEquals(Room.UNLIMITED, room(KeyLoss.DROPPED));
    }

    @Test
    void a_container_that_is_smaller_than_maxmemory_still_counts() {
        policy("allkeys-lru");
        simulation.cluster().memory("cache-1", 40 * MIB, 200 * MIB);
        simulation.pods().memoryLimit("cache-1", 100 * MIB);
        long room = room(KeyLoss.EVICTED);
        assertTrue(room > 0 && room < 50 * MIB, "" + room);
    }

    @Test
    void the_maxmemory_of_a_replica_never_keeps_slots_from_returning() {
        Simulation replicated = new Simulation(Topology.of(3, 1, 0));
        replicated.cluster().memory("cache-4", 100 * MIB, 100 * MIB);
        for (KeyLoss allowed : KeyLoss.values()) {
            long room = Room.of(
                    replicated.view(), replicated.view().ofPod("cache-1").orElseThrow(), allowed, Room.Data.OWN);
            assertEquals(Room.UNLIMITED, room, allowed::toString);
        }
    }
}
