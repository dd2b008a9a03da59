package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Story;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a server only takes over what it can serve, and that the node can be restored afterwards. */
class TakeoverChecksTest {
    private static final Topology SMALL = Topology.of(3, 1, 0);
    private static final Topology BARE = Topology.of(3, 0, 0);

    private static Story on(Flavour flavour, Topology topology, String pod) {
        return Story.of(topology, flavour, Timing.PROMPT, pod);
    }

    private static void update(Story story, Flavour flavour, String... pods) {
        Stream.of(pods).forEach(pod -> story.cluster().update(pod, flavour));
    }

    // ---- a full disk ----

    @Test
    void a_primary_whose_disk_is_full_hands_over_and_is_told_nothing_that_would_end_it() {
        Story story = Story.of(SMALL, "cache-0");
        story.cluster().fillDisk("cache-0", true);
        story.enters();
        assertEquals(Role.PRIMARY, story.cluster().role("cache-3"));
        assertTrue(story.cluster().up("cache-0"));
        assertTrue(story.message().contains("the disk of the pod may be full"), story.message());
    }

    @Test
    void the_only_copy_of_a_shard_is_not_touched_while_its_disk_is_full() {
        Story story = Story.of(BARE, "cache-0");
        story.cluster().fillDisk("cache-0", true);
        story.isRefused(
                        Reason.DiskFull,
                        "cannot write to the disk of pod cache-0 (aof_last_write_status:err)",
                        "Free disk space in this pod")
                .nothingChanged();
    }

    @Test
    void a_replica_that_cannot_write_takes_nothing_over() {
        Story story = Story.of(SMALL, "cache-0");
        story.cluster().fillDisk("cache-3", true);
        story.enters();
        assertEquals(Role.PRIMARY, story.cluster().role("cache-0"), "its slots have moved");
        Story demoted = Story.of(SMALL, "cache-0");
        demoted.cluster().fillDisk("cache-3", true);
        demoted.maintenance().demoteNode(true);
        demoted.isRefused(
                        Reason.NoEligibleReplica,
                        "cache-3 cannot write to the disk of pod cache-3 (aof_last_write_status:err)")
                .nothingChanged();
    }

    @Test
    void a_server_that_cannot_write_takes_no_slots_and_is_no_spare() {
        Story slots = Story.of(Topology.of(3, 0, 1), "cache-0");
        slots.cluster().fillDisk("cache-3", true);
        slots.enters();
        assertTrue(slots.cluster().slots("cache-3").isEmpty());
        assertFalse(slots.steps().contains("lend cache-3"), () -> "" + slots.steps());
    }

    @Test
    void nothing_is_begun_while_another_primary_would_end_with_the_next_change_of_the_cluster() {
        Story story = Story.of(SMALL, "cache-0");
        story.cluster().fillDisk("cache-1", true);
        story.isRefused(
                        Reason.GateRefused,
                        "ClusterHealthy",
                        "cache-1 cannot write to the disk of its pod",
                        "Free disk space in this pod")
                .nothingChanged();
    }

    @Test
    void a_node_whose_disk_has_run_full_does_not_get_its_shard_back_before_it_can_write() {
        for (Topology topology : List.of(SMALL, BARE)) {
            Story story = Story.of(topology, "cache-0").enters();
            story.cluster().fillDisk("cache-0", true);
            story.off().isRefused(Reason.CannotRestore, "cannot write to the disk of pod cache-0", "free space there");
            assertTrue(story.cluster().slots("cache-0").isEmpty());
            story.cluster().freeDisk("cache-0");
            story.leaves().isAsBefore();
        }
    }

    // ---- cluster-replica-no-failover ----

    @Test
    void a_replica_that_its_owner_keeps_from_promotion_is_nobody_s_heir() {
        Story story =
                Story.of(Topology.of(3, 2, 0).inZone("a", "cache-0", "cache-3").inZone("b", "cache-6"), "cache-0");
        story.cluster().configure("cache-6", Setting.REPLICA_NO_FAILOVER, "yes");
        story.enters();
        assertEquals(Role.PRIMARY, story.cluster().role("cache-3"), "another zone would be preferred else");
        Story alone = Story.of(SMALL, "cache-0");
        alone.cluster().configure("cache-3", Setting.REPLICA_NO_FAILOVER, "yes");
        alone.maintenance().demoteNode(true);
        alone.isRefused(Reason.NoEligibleReplica, "cache-3 must not be promoted (cluster-replica-no-failover is yes)");
        assertEquals(List.of(), alone.steps());
    }

    @Test
    void where_all_are_set_so_it_tells_nobody_from_the_others() {
        Story story = Story.of(SMALL, "cache-0");
        story.pods().all().forEach(pod -> story.cluster().configure(pod.name(), Setting.REPLICA_NO_FAILOVER, "yes"));
        story.enters();
        assertEquals(Role.PRIMARY, story.cluster().role("cache-3"));
    }

    @Test
    void a_shard_keeps_a_replica_that_may_be_promoted_and_one_that_may_not_takes_no_duty_over() {
        Story story = Story.of(Topology.of(List.of(1, 2, 1), 0), "cache-3");
        story.cluster().configure("cache-6", Setting.REPLICA_NO_FAILOVER, "yes");
        story.enters();
        assertFalse(story.steps().stream().anyMatch(s -> s.startsWith("lend")), () -> "" + story.steps());
    }

    // ---- versions ----

    @Test
    void the_heir_is_of_the_same_version_where_there_is_one() {
        for (Flavour flavour : List.of(Flavour.REDIS_7, Flavour.VALKEY_8)) {
            Story story = on(flavour, Topology.of(3, 2, 0), "cache-0");
            update(story, flavour == Flavour.REDIS_7 ? Flavour.REDIS_8 : Flavour.VALKEY_9, "cache-3");
            story.enters();
            assertEquals(Role.PRIMARY, story.cluster().role("cache-6"));
        }
    }

    /**
     * An upgrade usually updates the replicas first. A handover would then make the old primary the replica of a newer
     * Redis, whose full sync it cannot load.
     */
    @Test
    void a_redis_gets_no_newer_primary_that_it_could_not_follow_unless_the_request_says_that_it_comes_back_updated() {
        Story slots = on(Flavour.REDIS_7, SMALL, "cache-0");
        update(slots, Flavour.REDIS_8, "cache-3", "cache-4", "cache-5");
        slots.enters();
        assertEquals(
                Role.PRIMARY, slots.cluster().role("cache-0"), "its slots have moved to primaries of its own version");
        slots.leaves().isAsBefore();

        Story demoted = on(Flavour.REDIS_7, SMALL, "cache-0");
        update(demoted, Flavour.REDIS_8, "cache-3", "cache-4", "cache-5");
        demoted.maintenance().demoteNode(true);
        demoted.enters();
        assertEquals(Role.PRIMARY, demoted.cluster().role("cache-3"));
        demoted.cluster().cutLink("cache-0", true);
        demoted.off()
                .isRefused(
                        Reason.CannotRestore,
                        "cache-0 runs redis 7.0.15 and cannot load a copy of cache-3, which runs redis 8.8.0: update it");
        update(demoted, Flavour.REDIS_8, "cache-0");
        demoted.cluster().cutLink("cache-0", false);
        demoted.leaves().isAsBefore();
    }

    @Test
    void an_older_valkey_may_follow_a_newer_one() {
        Story story = on(Flavour.VALKEY_8, SMALL, "cache-0");
        update(story, Flavour.VALKEY_9, "cache-3", "cache-4", "cache-5");
        story.enters();
        assertEquals(Role.PRIMARY, story.cluster().role("cache-3"));
    }

    @Test
    void a_spare_that_could_not_load_the_copy_is_not_lent() {
        Story story = on(Flavour.REDIS_8, Topology.of(3, 1, 1), "cache-3");
        update(story, Flavour.REDIS_7, "cache-6");
        story.enters();
        assertFalse(story.steps().contains("lend cache-6"), () -> "" + story.steps());
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_7", "VALKEY_8"})
    void the_first_that_was_updated_cannot_give_its_slots_to_older_ones_and_nothing_is_changed(Flavour older) {
        Story story = on(older, BARE, "cache-1");
        update(story, older == Flavour.REDIS_7 ? Flavour.REDIS_8 : Flavour.VALKEY_9, "cache-1");
        story.isRefused(Reason.NoEligibleTaker, "cache-0 runs", "which cannot read the keys of", "cache-2 runs")
                .changedNothing();
    }

    @Test
    void slots_go_only_where_the_node_can_take_them_back_from() {
        Story story = on(Flavour.VALKEY_8, BARE, "cache-1");
        update(story, Flavour.VALKEY_9, "cache-0");
        story.enters();
        assertEquals(SlotRanges.of(0, 5460), story.cluster().slots("cache-0"));
        story.leaves().isAsBefore();
    }

    @Test
    void the_last_one_to_be_updated_gives_its_slots_away_when_the_request_says_so_and_gets_them_back_once_it_is() {
        Story story = on(Flavour.VALKEY_8, BARE, "cache-1");
        update(story, Flavour.VALKEY_9, "cache-0", "cache-2");
        story.isRefused(
                        Reason.NoEligibleTaker,
                        "could not take the slots back from it",
                        "If cache-1 returns updated, set demoteNode: false")
                .changedNothing();
        story.maintenance().demoteNode(false);
        story.enters();
        story.off()
                .isRefused(
                        Reason.CannotRestore,
                        "which runs valkey 9.1.5, and cache-1 with valkey 8.1.1 cannot read its keys: update it");
        update(story, Flavour.VALKEY_9, "cache-1");
        story.leaves();
        assertEquals(SlotRanges.of(5461, 10921), story.cluster().slots("cache-1"));
    }
}
