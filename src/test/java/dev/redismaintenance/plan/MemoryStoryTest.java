package dev.redismaintenance.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.memory.Topology;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a node receives and sends only what its memory allows. By default a server uses 64 MiB and has no limit. */
class MemoryStoryTest {
    private static final long MIB = 1 << 20;
    private static final Topology SMALL = Topology.of(3, 1, 0);

    private static boolean did(Story story, String step) {
        return story.steps().stream().anyMatch(s -> s.contains(step));
    }

    private static boolean called(Story story, String what) {
        return story.cluster().calls().stream().anyMatch(call -> call.what().equals(what));
    }

    @Test
    void the_slots_move_and_return_where_the_only_replica_has_too_small_a_maxmemory() {
        Story story = Story.of(SMALL, "cache-0");
        story.cluster().memory("cache-3", 64 * MIB, 20 * MIB);
        story.enters().leaves().isAsBefore();
        assertFalse(did(story, "hands over"));
    }

    @Test
    void a_handover_that_is_demanded_is_refused_with_both_numbers() {
        Story story = Story.of(SMALL, "cache-0");
        story.cluster().memory("cache-3", 64 * MIB, 20 * MIB);
        story.maintenance().demoteNode(true);
        story.isRefused(Reason.NoEligibleReplica, "cache-3 cannot hold the 64.0 MiB", "maxmemory is 20.0 MiB")
                .nothingChanged();
    }

    @Test
    void the_replica_with_room_in_its_container_takes_over() {
        for (List<String> smallAndLarge : List.of(List.of("cache-3", "cache-6"), List.of("cache-6", "cache-3"))) {
            Story story = Story.of(Topology.of(3, 2, 0), "cache-0");
            story.pods().memoryLimit(smallAndLarge.get(0), 70 * MIB);
            story.enters();
            assertEquals(Role.PRIMARY, story.cluster().role(smallAndLarge.get(1)));
        }
    }

    @Test
    void copies_with_the_same_limits_hand_over_in_both_directions_however_full_they_are() {
        Story story = Story.of(Topology.of(3, 1, 1), "cache-0");
        for (String pod : Topology.of(3, 1, 1).pods()) {
            story.cluster().memory(pod, 100 * MIB, 99 * MIB);
            story.pods().memoryLimit(pod, 101 * MIB);
        }
        story.enters().leaves().isAsBefore();
        assertTrue(
                did(story, "cache-0 hands over to cache-3") && did(story, "cache-3 hands over to cache-0"),
                story.steps()::toString);
        assertFalse(did(story, "lend"), "a copy for the spare would need a fork");
    }

    @Test
    void the_shard_does_not_return_to_a_node_that_it_has_outgrown() {
        Story story = Story.of(SMALL, "cache-0");
        story.cluster().memory("cache-0", 64 * MIB, 100 * MIB);
        story.enters().cluster().memory("cache-3", 150 * MIB, 0);
        story.off()
                .isRefused(Reason.InsufficientCapacity, "cache-0 cannot hold the 150.0 MiB", "maxmemory is 100.0 MiB");
        assertEquals(Role.PRIMARY, story.cluster().role("cache-3"));
        story.cluster().memory("cache-0", 150 * MIB, 200 * MIB);
        story.leaves().isAsBefore();
    }

    @Test
    void the_shard_returns_to_a_node_that_is_as_nearly_full_as_it_was() {
        Story story = Story.of(SMALL, "cache-0");
        story.cluster().memory("cache-0", 64 * MIB, 65 * MIB);
        story.enters().leaves().isAsBefore();
    }

    @Test
    void a_primary_without_room_for_a_fork_gives_the_spare_its_slots_key_by_key_instead_of_a_copy() {
        Story story = Story.of(Topology.of(3, 0, 1), "cache-0");
        story.pods().memoryLimit("cache-0", 90 * MIB);
        story.enters();
        assertTrue(
                called(story, "carry") && !called(story, "migrate") && !called(story, "replicate"),
                story.steps()::toString);
        assertFalse(did(story, "slot-migration"), "settings of atomic jobs are of no use");
        story.leaves().isAsBefore();
    }

    @Test
    void a_copy_that_is_demanded_of_a_primary_without_room_for_a_fork_is_refused_with_the_numbers() {
        Story story = Story.of(Topology.of(3, 0, 1), "cache-0");
        story.pods().memoryLimit("cache-0", 90 * MIB);
        story.maintenance().demoteNode(true);
        story.isRefused(Reason.NoEligibleReplica, "uses 64.0 MiB and needs up to 48.0 MiB more", "limit is 90.0 MiB")
                .nothingChanged();
    }

    @Test
    void no_replica_is_lent_whose_primary_could_not_fork_to_have_it_back() {
        Story story = Story.of(Topology.of(List.of(1, 2, 1), 0), "cache-3");
        story.pods().memoryLimit("cache-1", 90 * MIB);
        assertFalse(did(story.enters(), "lend"));
    }

    @Test
    void a_spare_stays_while_the_primary_has_no_room_to_copy_the_shard_to_the_node_again() {
        Story story = Story.of(Topology.of(3, 1, 1), "cache-3").enters();
        story.pods().memoryLimit("cache-0", 90 * MIB);
        story.off().isRefused(Reason.InsufficientCapacity, "cache-0 uses 64.0 MiB", "limit is 90.0 MiB");
        story.pods().memoryLimit("cache-0", 200 * MIB);
        story.leaves().isAsBefore();
    }

    @Test
    void a_former_primary_stays_a_replica_if_the_new_primary_could_not_fork_to_have_it_back() {
        Topology topology = Topology.of(3, 1, 1);
        Story story = Story.of(topology, "cache-0");
        topology.pods().forEach(pod -> story.cluster().configure(pod, "min-replicas-to-write", "1"));
        story.pods().memoryLimit("cache-3", 90 * MIB);
        String before = story.cluster().placement();

        story.enters();

        assertEquals(Role.PRIMARY, story.cluster().role("cache-3"));
        assertEquals(Role.REPLICA, story.cluster().role("cache-0"));
        assertEquals(Role.REPLICA, story.cluster().role("cache-6"));
        assertEquals(before, story.leaves().cluster().placement());
    }

    @Test
    void a_key_does_not_move_that_its_source_has_no_room_to_send() {
        Story story = Story.of(Topology.of(3, 0, 0), "cache-0");
        story.cluster().memory("cache-0", 400 * MIB, 0);
        story.pods().memoryLimit("cache-0", 600 * MIB);
        story.cluster().bigKey("cache-0", 7, 200);
        story.isRefused(Reason.InsufficientCapacity, "cache-0 uses 400.0 MiB and needs up to 512.0 MiB more")
                .changedNothing();
    }
}
