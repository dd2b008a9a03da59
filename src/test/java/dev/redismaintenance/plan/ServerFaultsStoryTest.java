package dev.redismaintenance.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.plan.pod.DeletionCost;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.LeavePlanner;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the planners' precautions against faults of the servers. The maintenance is that of cache-1. */
class ServerFaultsStoryTest {
    private static final Topology BARE = Topology.of(3, 0, 0);

    private static NodeReport asFaulty(NodeReport report) {
        return Values.withVersion(report, "9.1.2");
    }

    private static NodeReport afterMsetex(NodeReport report) {
        return report.with(report.profile().with(report.profile().clients().withMsetex(true)));
    }

    private static Situation with(Situation s, UnaryOperator<NodeReport> change, String... pods) {
        Situation changed = s;
        for (String pod : pods) {
            changed = changed.with(
                    changed.view().withReport(s.view().ofPod(pod).orElseThrow().id(), change));
        }
        return changed;
    }

    private static Situation faulty(Story story) {
        return with(story.situation(), ServerFaultsStoryTest::asFaulty, "cache-0", "cache-1", "cache-2");
    }

    private static Decision decide(Story story, Situation s) {
        Request request = story.maintenance().request();
        return story.maintenance().wants() ? EnterPlanner.decide(s, request) : LeavePlanner.decide(s, request);
    }

    private static void assertRefused(Reason reason, Decision decision) {
        assertEquals(reason, assertInstanceOf(Decision.Refuse.class, decision).reason(), decision::message);
    }

    @Test
    void msetex_on_any_server_refuses_a_migration_before_its_first_step() {
        Story story = Story.of(BARE, "cache-1");
        assertRefused(
                Reason.MigrationUnsafe,
                decide(story, with(faulty(story), ServerFaultsStoryTest::afterMsetex, "cache-2")));
        assertEquals(Reason.CountingSlots, decide(story, faulty(story)).reason());
    }

    @Test
    void msetex_does_not_keep_the_slots_of_a_fixed_server() {
        Story story = Story.of(BARE, "cache-1");
        Situation s = with(
                with(story.situation(), ServerFaultsStoryTest::asFaulty, "cache-2"),
                ServerFaultsStoryTest::afterMsetex,
                "cache-2");
        assertEquals(Reason.CountingSlots, decide(story, s).reason());
    }

    @Test
    void msetex_that_appears_later_refuses_the_next_move_in_both_directions() {
        Story story = Story.of(BARE, "cache-1").stopsBefore(Step.MoveSlots.class);
        assertRefused(
                Reason.MigrationUnsafe,
                decide(story, with(faulty(story), ServerFaultsStoryTest::afterMsetex, "cache-1")));
        story.enters().off();
        assertRefused(
                Reason.MigrationUnsafe,
                decide(story, with(faulty(story), ServerFaultsStoryTest::afterMsetex, "cache-1")));
        story.stopsBefore(Step.MoveSlots.class);
        assertRefused(
                Reason.MigrationUnsafe,
                decide(story, with(faulty(story), ServerFaultsStoryTest::afterMsetex, "cache-0")));
    }

    @Test
    void msetex_does_not_prevent_a_failover() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-1").stopsBefore(Step.Handover.class);
        assertInstanceOf(
                Decision.Act.class, decide(story, with(faulty(story), ServerFaultsStoryTest::afterMsetex, "cache-1")));
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void a_node_with_keys_in_slots_that_it_has_given_away_is_not_released(Flavour flavour) {
        Story story = Story.of(BARE, flavour, Timing.PROMPT, "cache-1").enters();
        assertTrue(DeletionCost.of(story.situation()).isHarmless());

        Situation s = with(story.situation(), report -> report.with(424), "cache-1");
        assertRefused(Reason.KeysLeftBehind, decide(story, s));
        assertTrue(decide(story, s).message().contains("424 keys"));
        assertFalse(DeletionCost.of(s).isHarmless());
    }

    @Test
    void slots_do_not_return_over_keys_that_msetex_can_have_written() {
        Story story = Story.of(BARE, "cache-1").enters().off();
        assertRefused(Reason.KeysLeftBehind, decide(story, with(faulty(story), report -> report.with(1), "cache-1")));
        assertInstanceOf(
                Decision.Act.class, decide(story, with(story.situation(), report -> report.with(1), "cache-1")));
    }

    @Test
    void no_setting_of_atomic_jobs_is_changed_for_a_move_key_by_key() {
        Story story = Story.of(BARE, "cache-1").stopsBefore(Step.SetSettings.class);
        assertInstanceOf(
                Step.MoveSlots.class,
                assertInstanceOf(Decision.Act.class, decide(story, faulty(story)))
                        .step());
    }

    @Test
    void a_big_key_is_refused_when_its_slot_has_to_move_key_by_key_after_all() {
        Story story = Story.of(BARE, "cache-1");
        story.cluster().bigKey("cache-1", 6000, 3000);
        story.stopsBefore(Step.MoveSlots.class);
        assertRefused(
                Reason.KeyTooBig, decide(story, with(story.situation(), ServerFaultsStoryTest::asFaulty, "cache-0")));
    }

    @Test
    void a_big_key_does_not_return_key_by_key() {
        Story story = Story.of(BARE, "cache-1").enters().off();
        story.cluster().bigKey("cache-0", 6000, 3000);
        story.stopsBefore(Step.MoveSlots.class);
        assertRefused(
                Reason.KeyTooBig, decide(story, with(story.situation(), ServerFaultsStoryTest::asFaulty, "cache-1")));
    }

    @Test
    void valkey_8_1_0_with_slot_statistics_is_not_promoted() {
        Story story = Story.of(Topology.of(3, 1, 0), Flavour.VALKEY_8, Timing.PROMPT, "cache-1")
                .stopsBefore(Step.Handover.class);
        List<Boolean> promoted = List.of("8.1.0 yes", "8.1.0 no", "8.1.1 yes").stream()
                .map(text -> text.split(" "))
                .map(words -> with(
                        story.situation(),
                        report -> Values.withVersion(report, words[0]).with(Setting.SLOT_STATS, words[1]),
                        "cache-4"))
                .map(s -> decide(story, s) instanceof Decision.Act)
                .toList();
        assertEquals(List.of(false, true, true), promoted);
    }
}
