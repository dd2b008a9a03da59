package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which replicas return to their shards when a maintenance ends, and which stay where they have gone. */
class MigratedReplicasTest {
    /** cache-0 has two replicas, cache-3 and cache-6. Each other primary has one replica. */
    private static final Topology UNEVEN = Topology.of(List.of(2, 1, 1), 0);

    @ParameterizedTest
    @ValueSource(strings = {"cache-1", "cache-4"})
    void one_that_went_to_the_nodes_shard_while_that_had_no_replica_stays_and_is_told(String pod) {
        Story story = Story.of(UNEVEN, Flavour.REDIS_7, Timing.PROMPT, pod);
        story.maintenance().evictHaReplica(false);
        story.enters();
        story.pods().delete(pod);
        story.tick(20);
        assertEquals(1, story.cluster().migrations(), "the servers send one");
        story.pods().recreate(pod);
        story.tick(5).leaves();
        assertReported(story, "was replica of cache-0 and is replica of cache-1");
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void one_that_could_not_be_pinned_is_told_of_and_comes_home_after_it_has_followed_the_last_slot(Flavour flavour) {
        Story story = Story.of(Topology.of(3, 1, 0), flavour, Timing.PROMPT, "cache-0");
        story.maintenance().demoteNode(false);
        story.cluster().trouble("cache-3", ServerException.Kind.AuthenticationFailed, "refuses the login");
        story.enters();
        assertNotEquals("cache-0", story.cluster().primaryOf("cache-3").orElseThrow(), "it has followed the last slot");
        assertReported(story, "a replica may leave the shard with the last slot");
        assertReported(story, "cache-3 does not answer (refuses the login)");
        story.cluster().noTrouble("cache-3");
        story.leaves().isAsBefore();
    }

    @Test
    void one_that_stands_in_for_a_replica_which_was_down_before_stays_and_is_told() {
        Story story = Story.of(UNEVEN, Flavour.REDIS_7, Timing.PROMPT, "cache-1");
        story.cluster().kill("cache-4");
        story.stopsBefore(Step.WriteMark.class).tick(20);
        story.enters().leaves();
        assertEquals(1, story.cluster().migrations(), "the servers send one");
        assertReported(story, "was replica of cache-0 and is replica of cache-1");
    }

    @Test
    void a_lent_spare_that_was_down_and_has_followed_the_last_slot_is_a_spare_again() {
        Story story = Story.of(Topology.of(3, 0, 1), Flavour.VALKEY_9, Timing.PROMPT, "cache-2");
        story.stopsBefore(Step.Replicate.class);
        story.simulation().step(story.maintenance());
        story.cluster().kill("cache-3");
        story.enters();
        story.cluster().restart("cache-3");
        story.tick(10);
        assertNotEquals("cache-2", story.cluster().primaryOf("cache-3").orElseThrow(), "it has followed the last slot");
        story.leaves().isAsBefore();
    }

    @Test
    void one_that_a_person_has_moved_stays_and_is_told() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-0").enters();
        story.cluster().personReplicates("cache-5", "cache-1");
        story.tick(8).leaves();
        assertEquals("cache-1", story.cluster().primaryOf("cache-5").orElseThrow());
        assertReported(story, "cache-5 was replica of cache-2 and is replica of cache-1");
    }

    @Test
    void one_that_a_person_has_moved_into_the_nodes_shard_stays() {
        Story story = Story.of(UNEVEN, "cache-4");
        story.maintenance().evictHaReplica(false);
        story.enters().cluster().personReplicates("cache-6", "cache-1");
        story.tick(8).leaves();
        assertEquals("cache-1", story.cluster().primaryOf("cache-6").orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-1", "cache-2"})
    void one_that_a_person_has_moved_before_the_slots_stays_with_their_taker(String taker) {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-0");
        story.maintenance().demoteNode(false);
        story.stopsBefore(Step.WriteMark.class).cluster().personReplicates("cache-3", taker);
        story.tick(8).enters().leaves();
        assertEquals(taker, story.cluster().primaryOf("cache-3").orElseThrow());
    }

    private static void assertReported(Story story, String what) {
        assertTrue(
                story.maintenance().decisions().stream()
                        .anyMatch(d -> d.message().contains(what)),
                what);
    }
}
