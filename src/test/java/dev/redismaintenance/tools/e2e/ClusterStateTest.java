package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.Placement.Position;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterStateTest {
    private static final Placement THREE_SHARDS = new Placement(new TreeMap<>(Map.of(
            "p1",
            new Position(true, "", List.of("0-5460")),
            "p2",
            new Position(true, "", List.of("5461-10922")),
            "p3",
            new Position(true, "", List.of("10923-16383")),
            "r1",
            new Position(false, "p1", List.of()),
            "r2",
            new Position(false, "p2", List.of()),
            "r3",
            new Position(false, "p3", List.of()))));

    @Test
    void any_machine_may_be_lost_where_each_has_one_primary_and_the_replica_of_another() {
        assertTrue(standing("a", "b", "c", "b", "c", "a").survivesAnyMachine());
    }

    @Test
    void a_machine_with_two_of_three_primaries_must_not_fail() {
        assertFalse(standing("a", "a", "c", "b", "b", "a").survivesAnyMachine());
    }

    @Test
    void both_copies_of_a_shard_on_a_machine_are_lost_with_it() {
        assertFalse(standing("a", "b", "c", "a", "c", "b").survivesAnyMachine());
    }

    @Test
    void servers_are_counted_that_run_where_they_ran_before() {
        assertEquals(4, standing("a", "b", "c", "b", "c", "a").backFrom(standing("a", "b", "c", "b", "a", "c")));
    }

    private static ClusterState standing(String... machines) {
        List<String> servers = List.copyOf(THREE_SHARDS.nodes().keySet());
        Map<String, String> where = new TreeMap<>();
        for (int i = 0; i < machines.length; i++) {
            where.put(servers.get(i), machines[i]);
        }
        return new ClusterState(THREE_SHARDS, where);
    }
}
