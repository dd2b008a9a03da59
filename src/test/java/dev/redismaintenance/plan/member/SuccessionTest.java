package dev.redismaintenance.plan.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node that lost its disk: does it get its place back, and does nothing else? The in-memory servers refuse to forget who lives. */
class SuccessionTest {
    private static final Topology SMALL = Topology.of(3, 1, 0);

    private static Stream<Arguments> roles() {
        return Stream.of(Flavour.values()).flatMap(f -> Stream.of(
                Arguments.of(f, "a primary that was handed over", SMALL, "cache-0"),
                Arguments.of(f, "a replica", SMALL, "cache-3"),
                Arguments.of(f, "a replica whose duty a spare has", Topology.of(3, 1, 1), "cache-3"),
                Arguments.of(f, "a primary whose slots moved", Topology.of(3, 0, 0), "cache-0"),
                Arguments.of(f, "an empty primary", Topology.of(3, 1, 1), "cache-6")));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("roles")
    void the_empty_server_takes_the_place_of_the_recorded_node(Flavour flavour, String what, Topology topology, String pod) {
        Story story = Story.of(topology, flavour, Timing.PROMPT, pod).enters();
        lost(story, pod);
        story.leaves().isAsBefore();
        assertForgotten(story);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("roles")
    void also_while_it_is_in_maintenance(Flavour flavour, String what, Topology topology, String pod) {
        Story story = Story.of(topology, flavour, Timing.PROMPT, pod).enters();
        lost(story, pod);
        story.enters();
        assertForgotten(story);
        story.leaves().isAsBefore();
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void its_replicas_follow_it_under_its_new_id(Flavour flavour) {
        Story story = Story.of(SMALL, flavour, Timing.PROMPT, "cache-0");
        story.maintenance().demoteNode(false);
        story.enters();
        lost(story, "cache-0");
        story.leaves().isAsBefore();
        assertTrue(story.steps().contains("cache-3 replicates cache-0"), story.steps()::toString);
        assertForgotten(story);
    }

    @Test
    void a_disk_that_is_lost_again_and_again_is_no_other_matter() {
        Story story = Story.of(SMALL, "cache-0").enters();
        lost(story, "cache-0");
        story.off().stopsBefore(Step.Meet.class);
        lost(story, "cache-0");
        story.stopsBefore(Step.Forget.class);
        lost(story, "cache-0");
        story.leaves().isAsBefore();
        assertForgotten(story);
    }

    @Test
    void what_is_to_become_of_it_is_noted_before_it_is_met() {
        Story story = Story.of(SMALL, "cache-0").enters();
        int before = story.steps().size();
        lost(story, "cache-0");
        story.leaves();
        List<String> steps = story.steps().subList(before, before + 3);
        assertEquals("note successor cache-0", steps.get(0));
        assertEquals("cache-1 meets cache-0", steps.get(1));
        assertTrue(steps.get(2).startsWith("forget on "), steps::toString);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("roles")
    void one_that_the_clusters_own_operator_has_joined_before_takes_its_place_as_well(Flavour flavour, String what, Topology topology,
            String pod) throws ServerException {
        Story story = Story.of(topology, flavour, Timing.PROMPT, pod).enters();
        joined(story, pod, story.cluster().primaryOf(pod));
        story.enters();
        assertTrue(story.steps().contains("note successor " + pod), story.steps()::toString);
        story.leaves().isAsBefore();
        assertForgotten(story);
    }

    @Test
    void also_when_that_is_seen_only_on_the_way_out() throws ServerException {
        Story story = Story.of(SMALL, "cache-0").enters();
        joined(story, "cache-0", Optional.of("cache-3"));
        story.leaves().isAsBefore();
    }

    @Test
    void one_that_was_given_to_another_shard_is_told_with_where_it_belongs() throws ServerException {
        Story story = Story.of(SMALL, "cache-0").enters();
        joined(story, "cache-0", Optional.of("cache-1"));
        story.isRefused(Reason.IdentityLost, "it already belongs to a cluster, as replica of cache-1",
                "Make it a replica of cache-3 (CLUSTER REPLICATE " + story.cluster().id("cache-3").value());
        story.simulation().cluster().replicate(story.simulation().endpoint("cache-0"), story.cluster().id("cache-3"));
        story.tick(3).enters().leaves().isAsBefore();
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void the_successor_of_a_replica_is_recorded_before_the_old_id_has_failed(Flavour flavour) {
        Story story = Story.of(SMALL, flavour, Timing.SLOW, "cache-0").enters();
        Succession succession = replacedAtOnce(story, view -> view);

        assertEquals(Reason.TakingItsPlace, succession.claim("cache-0").reason());
    }

    @Test
    void an_old_id_counts_as_alive_while_its_primary_feeds_a_replica_that_does_not_answer() {
        Story story = Story.of(SMALL, Flavour.VALKEY_9, Timing.SLOW, "cache-0").enters();
        NodeId primary = story.cluster().id("cache-3");
        NodeReport feeding = story.simulation().view().member(primary).flatMap(Member::report).orElseThrow();
        Decision decision = replacedAtOnce(story, view -> view.withReport(primary, now -> feeding)).claim("cache-0");

        assertEquals(Reason.IdentityLost, decision.reason());
        assertTrue(decision.message().contains("as failed yet"), decision::message);
    }

    @Test
    void a_lost_disk_with_the_only_copy_of_a_shard_is_refused_at_once_with_the_commands() {
        Story story = Story.of(Topology.of(3, 0, 0), "cache-0");
        for (int i = 0; i < 10 && story.simulation().snapshots().isEmpty(); i++) {
            story.simulation().step(story.maintenance());
        }
        NodeId old = story.cluster().id("cache-0");
        story.pods().delete("cache-0");
        story.pods().recreateEmpty("cache-0");
        Situation s = story.tick(2).situation();

        Decision decision = new Succession(s, s.recorded().orElseThrow()).claim("cache-0");

        assertTrue(decision instanceof Decision.Refuse && decision.message().contains("CLUSTER FORGET " + old.value()), decision::toString);
    }

    @Test
    void an_old_id_that_was_no_replica_counts_as_alive_until_it_has_failed() {
        Story story = Story.of(Topology.of(3, 0, 0), Flavour.VALKEY_9, Timing.SLOW, "cache-0").enters();

        Decision decision = replacedAtOnce(story, view -> view).claim("cache-0");

        assertTrue(decision instanceof Decision.Wait && decision.message().contains("as failed yet"), decision::message);
    }

    @Test
    void all_other_nodes_meet_the_empty_server_in_one_step() {
        Story story = Story.of(SMALL, "cache-0").enters();
        lost(story, "cache-0");
        story.off().stopsBefore(Step.Meet.class);
        Situation s = story.situation();

        Step.Meet meet = (Step.Meet) ((Decision.Act) Membership.mend(s, s.node().orElseThrow()).orElseThrow()).step();

        assertEquals(Stream.of("cache-1", "cache-2", "cache-3", "cache-4", "cache-5").map(story.cluster()::id).sorted().toList(),
                Stream.concat(Stream.of(meet.via()), meet.alsoVia().stream()).sorted().toList());
    }

    private static Succession replacedAtOnce(Story story, UnaryOperator<ClusterView> change) {
        story.pods().delete("cache-0");
        story.pods().recreateEmpty("cache-0");
        story.tick(1);
        Situation s = story.situation();
        assertTrue(s.view().all().stream().noneMatch(Member::failing), "the old ID has failed already");
        return new Succession(s.with(change.apply(s.view())), s.recorded().orElseThrow());
    }

    /** It came back empty, and somebody has met it, given it a primary and had the old id forgotten, before ours has looked. */
    private static void joined(Story story, String pod, Optional<String> primary) throws ServerException {
        NodeId old = story.cluster().id(pod);
        lost(story, pod);
        List<String> others = story.pods().known().stream().filter(p -> !p.equals(pod)).toList();
        story.cluster().meet(story.simulation().endpoint(others.get(0)), story.cluster().ip(pod), 6379, 16379);
        story.tick(5);
        if (primary.isPresent()) {
            story.cluster().replicate(story.simulation().endpoint(pod), story.cluster().id(primary.get()));
        }
        for (String other : others) {
            story.cluster().forget(story.simulation().endpoint(other), old);
        }
        story.tick(5);
    }

    /** Its id counts as dead once the others hold it for failed. */
    private static void lost(Story story, String pod) {
        NodeId old = story.cluster().id(pod);
        story.pods().delete(pod);
        story.tick(8);
        story.pods().recreateEmpty(pod);
        assertNotEquals(old, story.cluster().id(pod));
    }

    private static void assertForgotten(Story story) {
        story.simulation().view().all().forEach(m -> assertTrue(m.reachable(), () -> m.id() + " is known and nobody answers under it"));
    }
}
