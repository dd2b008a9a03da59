package dev.redismaintenance.cluster.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.plan.pod.DeletionCost;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests how the operator sees a cluster in which one server answers the operator, but reaches no other server. */
class CutOffServerTest {

    private static NodeReport flagging(NodeReport r, boolean stateOk, String flag, Predicate<NodeRow> which) {
        List<NodeRow> rows = r.rows().stream()
                .map(row -> which.test(row) ? with(row, flag) : row)
                .toList();
        return Values.nodeReport(
                r.flavour(),
                r.version(),
                r.runId(),
                stateOk,
                r.currentEpoch(),
                r.keys(),
                false,
                r.replication(),
                r.memory(),
                r.settings(),
                rows);
    }

    private static NodeRow with(NodeRow row, String flag) {
        Set<String> flags = new HashSet<>(row.flags());
        flags.add(flag);
        return Values.nodeRow(
                row.id(), row.address(), flags, row.primary(), row.configEpoch(), false, row.slots(), Set.of());
    }

    /**
     * Returns the view of a cluster in which one server is cut off from the others.
     *
     * @param last what that server knew when it was cut off
     */
    private static ClusterView cutOff(Story story, NodeReport last, String flagOfOthers) {
        NodeId id = last.id();
        return ViewBuilder.build(
                story.situation().view().all().stream()
                        .map(m -> Probe.answered(
                                m.pod().orElseThrow(),
                                m.id().equals(id)
                                        ? flagging(last, false, "fail?", row -> !row.myself())
                                        : flagging(
                                                m.report().orElseThrow(),
                                                true,
                                                flagOfOthers,
                                                row -> row.id().equals(id))))
                        .toList(),
                Map.of());
    }

    private static NodeReport report(Story story) {
        return story.situation().target().flatMap(Member::report).orElseThrow();
    }

    @Test
    void a_replica_that_the_majority_has_given_up_makes_no_primary_count_as_failed() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-3");

        ClusterView view = cutOff(story, report(story), "fail");

        assertTrue(view.voters().allMatch(Member::goodVoter));
        assertEquals(DeletionCost.COPY, DeletionCost.of(story.situation().with(view)));
    }

    @Test
    void a_replica_on_old_files_that_nobody_knows_is_a_member_without_a_say() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-3");
        NodeId id = report(story).id();
        List<Probe> probes = story.situation().view().all().stream()
                .map(m -> Probe.answered(
                        m.pod().orElseThrow(),
                        m.id().equals(id)
                                ? flagging(report(story), false, "fail?", row -> !row.myself())
                                : m.report().orElseThrow().without(id)))
                .toList();

        ClusterView view = ViewBuilder.build(probes, Map.of());

        assertTrue(view.agreed());
        assertTrue(view.voters().allMatch(Member::goodVoter));
        assertEquals("cache-3", view.nameOf(id));
    }

    @Test
    void its_suspicion_counts_until_the_majority_has_decided() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-3");

        assertFalse(cutOff(story, report(story), "fail?").voters().anyMatch(Member::goodVoter));
    }

    @Test
    void a_primary_that_has_not_heard_of_its_successor_is_only_a_copy() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-0");
        NodeReport asPrimary = report(story);
        story.cluster().personFailsOver("cache-3");
        story.tick(10);

        ClusterView view = cutOff(story, asPrimary, "fail");

        assertTrue(view.agreed());
        assertEquals(DeletionCost.COPY, DeletionCost.of(story.situation().with(view)));
    }
}
