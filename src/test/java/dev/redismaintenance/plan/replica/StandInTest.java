package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Maintenance;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lent spare that cannot serve yet: who waits for it, and who does not. */
class StandInTest {
    private static final Topology NO_REPLICA = Topology.of(3, 0, 1);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void one_that_answers_nothing_while_it_loads_the_shard_is_waited_for_and_no_slot_moves(boolean othersKnowIt) {
        Story story = copying();
        if (othersKnowIt) {
            story.tick(5);
        }
        loadsAndTakesOver(story);
    }

    @Test
    void one_that_has_the_shard_and_whose_pod_is_not_ready_yet_is_waited_for_and_no_slot_moves() {
        Story story = copying().tick(5);
        story.pods().notReady("cache-3");
        story.waits(Reason.WaitingForReplica, "cache-3 is a replica of cache-0, but its pod is not ready");
    }

    @Test
    void one_that_does_not_copy_and_does_not_answer_is_not_waited_for() {
        Story story = Story.of(NO_REPLICA, Flavour.REDIS_7, Timing.SLOW, "cache-0").stopsBefore(Step.Replicate.class);
        story.cluster().trouble("cache-3", Kind.Unreachable, "no answer");
        story.enters();
        assertTrue(story.steps().stream().anyMatch(step -> step.startsWith("move ")), () -> "" + story.steps());
    }

    @Test
    void one_that_a_maintenance_before_has_lent_and_that_still_loads_serves_the_next_one() {
        Simulation before = new Simulation(NO_REPLICA);
        Maintenance earlier = before.ask("earlier", "cache-0");
        for (int i = 0; i < 200 && !(before.decide(earlier) instanceof Decision.Act act && act.step() instanceof Step.Replicate); i++) {
            before.step(earlier);
        }
        earlier.remove();
        Story story = Story.of(NO_REPLICA, "cache-0");
        story.simulation().snapshots().putAll(before.snapshots());
        story.cluster().personReplicates("cache-3", "cache-0");
        loadsAndTakesOver(story);
    }

    @Test
    void one_whose_container_may_not_use_as_much_memory_as_the_shard_takes_is_not_lent() {
        Story story = Story.of(NO_REPLICA, "cache-0");
        story.cluster().memory("cache-0", 600 << 20, 0);
        story.pods().memoryLimit("cache-3", 100 << 20);
        story.enters();
        assertFalse(story.steps().contains("lend cache-3"), () -> "" + story.steps());
    }

    @Test
    void deleted_while_it_loads_it_is_told_why_the_spare_is_not_home_yet() {
        Story story = copying().tick(5);
        story.cluster().trouble("cache-3", Kind.Loading, "it is loading");
        story.off().waits(Reason.WaitingForPod, "the spare node cache-3", "Its pod is running, and no node reports it as failed: it is loading");
        story.cluster().noTrouble("cache-3");
        story.leaves().isAsBefore();
    }

    private static void loadsAndTakesOver(Story story) {
        story.cluster().trouble("cache-3", Kind.Loading, "it is loading");
        story.waits(Reason.WaitingForReplica, "cache-3 does not answer: it is loading");
        story.cluster().noTrouble("cache-3");
        story.enters();
        assertTrue(story.steps().contains("cache-0 hands over to cache-3"), () -> "" + story.steps());
    }

    /** Its copy has just begun. */
    private static Story copying() {
        Story story = Story.of(NO_REPLICA, Flavour.REDIS_7, Timing.SLOW, "cache-0").stopsBefore(Step.Replicate.class);
        story.cluster().personReplicates("cache-3", "cache-0");
        return story;
    }

    /** The maintenance of the spare itself takes its home from this snapshot. */
    @Test
    void one_that_a_person_has_moved_since_the_snapshot_is_recorded_in_the_shard_from_which_it_is_borrowed() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-3").stopsBefore(Step.WriteMark.class);
        Placement taken = story.situation().recorded().orElseThrow().placement();
        NodeId spare = story.cluster().id("cache-5");
        Loan loan = new Loan(spare, Optional.of(story.cluster().id("cache-1")), List.of(), Optional.empty());

        Snapshot found = new Snapshot("", Optional.empty(), "", "", Optional.of(taken), List.of(loan), List.of(), List.of(),
                SnapshotRequestList.NONE, Optional.empty());

        assertEquals(story.cluster().slots("cache-1"), found.placement().orElseThrow().shardSlots(spare));
    }

    /** The second replica of another shard is borrowed for cache-0. */
    private static Story borrowing(Flavour flavour) {
        return Story.of(Topology.of(List.of(0, 2, 1), 0), flavour, Timing.PROMPT, "cache-0");
    }

    @Test
    void no_replica_is_borrowed_that_the_redis_user_could_not_detach() {
        Story story = borrowing(Flavour.REDIS_8);
        List.of("cache-3", "cache-4").forEach(pod -> story.cluster().deny(pod, "cluster|reset"));

        story.isRefused(Reason.GateRefused, "cluster|reset");
        assertFalse(story.steps().stream().anyMatch(step -> step.startsWith("lend ")), () -> "" + story.steps());
    }

    @Test
    void a_borrowed_replica_returns_although_the_operator_was_killed_when_it_had_detached_it() throws ServerException {
        Story story = borrowing(Flavour.VALKEY_9).enters().off().stopsBefore(Step.Replicate.class);
        String spare = story.steps().stream().filter(step -> step.startsWith("lend ")).findFirst().orElseThrow().substring(5);

        story.cluster().letGo(new Endpoint(story.cluster().ip(spare), 6379, ConnectionSettings.PLAIN));

        story.tick(5).leaves().isAsBefore();
    }
}
