package dev.redismaintenance.operator.underway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Slot 7 is half-way from cache-0 to cache-2; the servers are named like their pods. */
class LeftSlotsTest {
    private static final SlotRanges LEFT = SlotRanges.of(7, 7);

    private final LeftSlots slots = new LeftSlots();
    private final Map<String, Long> keys = new HashMap<>(Map.of("cache-0", 10L, "cache-2", 10L));
    private final Simulation cluster = halfWay();

    private static Simulation halfWay() {
        Simulation simulation = new Simulation(Topology.of(3, 0, 0));
        simulation.cluster().openSlot("cache-0", "[7->-" + simulation.cluster().id("cache-2") + "]");
        return simulation;
    }

    private SlotRanges look(ClusterView view, int second) {
        Map<NodeId, Endpoint> endpoints = new HashMap<>();
        view.all().forEach(m -> endpoints.put(m.id(), new Endpoint(m.name(), 6379, ConnectionSettings.PLAIN)));
        return slots.look(view, SlotRanges.NONE, endpoints, (server, slot) -> {
            if (!keys.containsKey(server.host())) {
                throw new ServerException(ServerException.Kind.Unreachable, "gone");
            }
            return keys.get(server.host());
        }, Instant.EPOCH.plusSeconds(second));
    }

    private SlotRanges look(int second) {
        return look(cluster.view(), second);
    }

    @Test
    void a_slot_is_left_when_nothing_has_become_of_it_for_half_a_minute() {
        assertEquals(SlotRanges.NONE, look(0));
        assertEquals(SlotRanges.NONE, look(29));
        assertEquals(LEFT, look(30));
    }

    @Test
    void one_that_a_tool_is_moving_is_not() {
        for (int second = 0; second < 100; second++) {
            keys.merge("cache-0", -1L, Long::sum);
            keys.merge("cache-2", 1L, Long::sum);
            assertEquals(SlotRanges.NONE, look(second));
        }
    }

    /** Clients make new keys on the taker. */
    @Test
    void one_that_clients_write_to_is_left_all_the_same() {
        for (int second = 0; second < 30; second++) {
            keys.merge("cache-2", 1L, Long::sum);
            assertEquals(SlotRanges.NONE, look(second));
        }
        keys.merge("cache-2", 1L, Long::sum);
        assertEquals(LEFT, look(30));
    }

    @Test
    void an_end_that_cannot_be_asked_says_nothing_of_a_move_that_goes_on() {
        keys.remove("cache-0");
        for (int second = 0; second < 100; second++) {
            keys.merge("cache-2", 1L, Long::sum);
            assertEquals(SlotRanges.NONE, look(second));
        }
        keys.remove("cache-2");
        look(100);
        assertEquals(LEFT, look(130));
    }

    @Test
    void another_cluster_of_the_namespace_that_is_looked_at_in_between_changes_nothing() {
        Simulation other = new Simulation(new Topology(List.of(List.of("queue-0")), List.of(), Map.of("queue-0", "worker-9"), Map.of()));
        for (int second = 0; second < 30; second += 10) {
            assertEquals(SlotRanges.NONE, look(second));
            assertEquals(SlotRanges.NONE, look(other.view(), second + 5));
        }
        assertEquals(LEFT, look(30));
    }
}
