package dev.redismaintenance.plan.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Story;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests whether a replica with a broken link has the last copy of its shard, because its primary has restarted with
 * less data. The replica always has 1000 keys, and has received the replication stream "old" up to offset 5000.
 */
class RestartedPrimaryTest {
    private final Story story = Story.of(Topology.of(3, 1, 0), "cache-3");

    private static NodeReport with(NodeReport report, String stream, long offset, long keys) {
        Replication replication = new Replication(
                report.replication().role(),
                false,
                false,
                offset,
                0,
                0,
                0,
                List.of(),
                Optional.empty(),
                false,
                true,
                0,
                Optional.of(stream));
        return report.with(replication, report.rows()).with(keys);
    }

    @ParameterizedTest
    @CsvSource({
        "has restarted empty, new, 0, 0, no, LAST_COPY",
        "has restarted empty and clients have filled it again, new, 0, 900, no, LAST_COPY",
        "has restarted from an older RDB file, new, 4000, 990, no, LAST_COPY",
        "has restarted from the RDB file of its shutdown, new, 5000, 1000, no, COPY",
        "has restarted from its append-only file, new, 0, 1000, yes, COPY",
        "has restarted from an empty append-only file, new, 0, 0, yes, LAST_COPY",
        "has deleted most keys since, old, 9000, 10, no, COPY",
        "has deleted all keys since, old, 9000, 0, yes, COPY",
        "was read a moment before its replica, old, 4900, 1000, no, COPY",
        "has dropped its backlog, new, 9000, 10, no, COPY"
    })
    void the_replica_is_the_last_copy_only_if_its_primary_has_lost_the_stream(
            String primary, String stream, long offset, long keys, String appendOnly, DeletionCost expected) {
        Situation s = story.situation();
        ClusterView view = s.view()
                .withReport(story.cluster().id("cache-3"), report -> with(report, "old", 5000, 1000))
                .withReport(
                        story.cluster().id("cache-0"),
                        report -> with(report, stream, offset, keys).with(Setting.APPEND_ONLY, appendOnly));

        assertEquals(expected, DeletionCost.of(s.with(view)), primary);
    }
}
