package dev.redismaintenance.plan.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.LeavePlanner;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when the operator pauses a slot migration, for example because a pod is terminating. The slots of cache-0 move
 * to cache-1 and cache-2, and back.
 */
class MigrationPauseTest {
    private static Story beforeTheMove(int replicas) {
        Story story = Story.of(Topology.of(3, replicas, 0), Flavour.REDIS_8, Timing.PROMPT, "cache-0");
        story.maintenance().demoteNode(false);
        return story.stopsBefore(Step.MoveSlots.class);
    }

    private static Story beforeTheMoveBack() {
        return beforeTheMove(1).enters().off().stopsBefore(Step.MoveSlots.class);
    }

    private static List<Transfer> planned(Story story) {
        Decision.Act act = (Decision.Act) story.simulation().decide(story.maintenance());
        return ((Step.MoveSlots) act.step()).transfers();
    }

    private static Decision decide(Story story, List<Transfer> running, String terminating) {
        story.pods().terminating(terminating);
        Situation seen = story.situation();
        Situation s = seen.with(new SlotsSeen(
                Optional.of(new SlotsSeen.Working(running, 0, 0, 0)),
                seen.slots().counted(),
                Optional.empty(),
                SlotRanges.NONE));
        return story.maintenance().wants()
                ? EnterPlanner.decide(s, story.maintenance().request())
                : LeavePlanner.decide(s, story.maintenance().request());
    }

    private static void assertPausesFor(String pod, Story story) {
        Decision decision = decide(story, planned(story), pod);

        assertEquals(
                new Step.StopSlots(Set.of()),
                assertInstanceOf(Decision.Act.class, decision).step());
        assertTrue(decision.message().contains("pod " + pod + " is terminating"), decision.message());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-0", "cache-1", "cache-2"})
    void a_migration_pauses_when_its_source_or_a_target_is_terminating(String pod) {
        assertPausesFor(pod, beforeTheMove(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-0", "cache-1", "cache-2"})
    void the_way_back_pauses_too(String pod) {
        assertPausesFor(pod, beforeTheMoveBack());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-0", "cache-1"})
    void the_way_back_does_not_begin_until_the_pod_has_returned(String pod) {
        Story story = beforeTheMoveBack();
        story.pods().terminating(pod);

        assertFalse(story.simulation().run(story.maintenance()) instanceof Decision.Done);
        assertTrue(
                story.situation().target().orElseThrow().slots().isEmpty(),
                story.steps().toString());

        story.pods().delete(pod);
        story.pods().recreate(pod);
        story.tick(5).ends(Reason.NotInMaintenance);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-0", "cache-1"})
    void no_migration_begins_before_the_failover_of_a_terminating_primary(String pod) {
        Story story = beforeTheMove(1);
        story.pods().terminating(pod);

        story.waits(Reason.MovingSlots, "pod " + pod + " is terminating");
    }

    @Test
    void a_terminating_target_without_a_replica_gets_no_more_keys() {
        assertPausesFor("cache-1", beforeTheMove(0));
    }

    @Test
    void a_terminating_source_without_a_replica_goes_on_to_save_its_keys() {
        Story story = beforeTheMove(0);

        assertInstanceOf(Decision.Wait.class, decide(story, planned(story), "cache-0"));
    }

    @Test
    void a_source_goes_on_to_save_its_keys_when_its_replica_is_terminating_too() {
        Story story = beforeTheMove(1);
        List<Transfer> running = planned(story);
        story.pods().terminating("cache-3");

        assertInstanceOf(Decision.Wait.class, decide(story, running, "cache-0"));
    }

    @Test
    void a_terminating_replica_pauses_nothing() {
        Story story = beforeTheMove(1);

        assertInstanceOf(Decision.Wait.class, decide(story, planned(story), "cache-4"));
    }

    @Test
    void a_worker_that_has_moved_all_slots_is_left_to_save_them() {
        Story story = beforeTheMove(1);
        List<Transfer> running = planned(story);
        story.simulation().step(story.maintenance());

        assertInstanceOf(Decision.Wait.class, decide(story, running, "cache-1"));
    }
}
