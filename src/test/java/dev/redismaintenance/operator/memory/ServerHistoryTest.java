package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.plan.RememberedFacts.LostKeys;
import dev.redismaintenance.plan.Story;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the operator detects, by comparing successive reads of the servers, a primary that has restarted without
 * its keys ({@link KeyLossDetector}) and a replica that repeats its full sync ({@link FullSyncCounter}).
 */
class ServerHistoryTest {
    private final Story story = Story.of(Topology.of(3, 1, 0), "cache-1");
    private final NodeId primary = story.cluster().id("cache-0");
    private final NodeId replica = story.cluster().id("cache-3");
    private final KeyLossDetector keys = new KeyLossDetector();
    private final FullSyncCounter copies = new FullSyncCounter();

    private ClusterView seen(NodeId node, String runId, long keyCount, long fullCopies) {
        return story.situation().view().withReport(node, report -> changed(report, runId, keyCount, fullCopies));
    }

    private static NodeReport changed(NodeReport r, String runId, long keyCount, long fullCopies) {
        Replication was = r.replication();
        Replication replication = new Replication(
                was.role(),
                was.linkUp(),
                was.syncing(),
                was.offset(),
                0,
                0,
                0,
                was.replicas(),
                was.from(),
                false,
                true,
                fullCopies);
        return Values.nodeReport(
                r.flavour(),
                r.version(),
                runId,
                true,
                r.currentEpoch(),
                keyCount,
                false,
                replication,
                r.memory(),
                r.settings(),
                r.rows());
    }

    @ParameterizedTest
    @CsvSource({"second, 0, true", "second, 12, true", "second, 290, false", "first, 0, false"})
    void keys_are_lost_if_a_primary_has_restarted_and_most_of_them_are_gone(String runId, long left, boolean lost) {
        keys.lost(seen(primary, "first", 300, 0), true);
        List<LostKeys> expected = lost ? List.of(new LostKeys("cache-0", 300, left)) : List.of();
        assertEquals(expected, keys.lost(seen(primary, runId, left, 0), true));
        assertEquals(expected, keys.lost(seen(primary, runId, 400, 0), true));
        assertEquals(List.of(), keys.lost(seen(primary, runId, 400, 0), false));
    }

    @Test
    void a_replica_that_restarts_empty_loses_nothing() {
        keys.lost(seen(replica, "first", 300, 0), true);
        assertEquals(List.of(), keys.lost(seen(replica, "second", 0, 0), true));
    }

    @Test
    void a_new_primary_that_restarts_empty_is_noticed_although_it_was_last_seen_as_a_replica() {
        keys.lost(seen(replica, "first", 300, 0), true);
        assertEquals(
                List.of(new LostKeys("cache-3", 300, 0)),
                keys.lost(seen(replica, "second", 0, 0).afterHandover(primary, replica), true));
    }

    @Test
    void keys_that_have_left_with_their_slots_are_not_lost() {
        keys.lost(seen(primary, "first", 300, 0), true);
        Transfer most = new Transfer(primary, story.cluster().id("cache-2"), SlotRanges.of(0, 5000));
        assertEquals(List.of(), keys.lost(seen(primary, "second", 20, 0).afterMoves(List.of(most)), true));
    }

    @Test
    void copies_count_from_the_moment_at_which_a_replica_is_out_of_sync_until_it_is_in_sync() {
        assertEquals(Set.of(), copies.repeated(seen(primary, "first", 300, 7)));
        story.cluster().cutLink("cache-3", true);
        assertEquals(Set.of(), copies.repeated(seen(primary, "first", 300, 20)));
        assertEquals(Set.of(), copies.repeated(seen(primary, "first", 300, 22)));
        assertEquals(Set.of(primary), copies.repeated(seen(primary, "first", 300, 23)));
        story.cluster().cutLink("cache-3", false);
        story.tick(10);
        assertEquals(Set.of(), copies.repeated(seen(primary, "first", 300, 24)));
        story.cluster().cutLink("cache-3", true);
        assertEquals(Set.of(), copies.repeated(seen(primary, "first", 300, 25)));
    }

    @Test
    void the_count_of_copies_starts_again_when_the_primary_restarts() {
        story.cluster().cutLink("cache-3", true);
        copies.repeated(seen(primary, "first", 300, 20));
        assertEquals(Set.of(), copies.repeated(seen(primary, "second", 300, 1)));
        assertEquals(Set.of(primary), copies.repeated(seen(primary, "second", 300, 4)));
    }
}
