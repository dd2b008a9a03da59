package dev.redismaintenance.plan.pod;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.plan.TargetNode;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests the verdict for cache-1, which has the last copy of its shard. */
class DeletionRuleTest {
    private final Story story = Story.of(Topology.of(3, 0, 0), "cache-1");
    private final NodeId node = story.cluster().id("cache-1");

    private DeletionVerdict verdict(Situation s, StopRequest.Kind kind) {
        Set<NodeId> removed = kind == StopRequest.Kind.ScaleDown ? Set.of(node) : Set.of();
        return new DeletionRule(s, new PendingDeletion(kind, PendingDeletion.Phase.WAITING, false, removed, List.of()))
                .verdict();
    }

    private Situation changed(Situation s, String pod, UnaryOperator<NodeReport> change) {
        return s.with(s.view().withReport(story.cluster().id(pod), change));
    }

    private Situation silentFor(String... pods) {
        story.cluster().trouble("cache-1", ServerException.Kind.Unreachable, "no answer");
        Situation s = story.situation();
        Trouble silence = new Trouble(Reason.NodeUnreachable, "no answer");
        s = s.with(new TargetNode(s.pod(), Optional.of(node), Optional.of(silence), Optional.empty()));
        for (String pod : pods) {
            s = changed(
                    s,
                    pod,
                    report -> report.with(
                            report.replication(),
                            report.rows().stream().map(this::suspecting).toList()));
        }
        return s;
    }

    private NodeRow suspecting(NodeRow row) {
        if (!row.id().equals(node)) {
            return row;
        }
        Set<String> flags = Set.of("master", "fail?");
        return Values.nodeRow(
                node, row.address(), flags, row.primary(), row.configEpoch(), true, row.slots(), Set.of());
    }

    private String refusalOfScaleDown(String version, boolean msetex) {
        Situation s = changed(
                story.situation(),
                "cache-1",
                report -> Values.withVersion(report, version)
                        .with(report.profile().with(report.profile().clients().withMsetex(msetex))));
        return assertInstanceOf(DeletionVerdict.Refused.class, verdict(s, StopRequest.Kind.ScaleDown))
                .cause();
    }

    @Test
    void a_server_that_is_cut_off_from_the_operator_and_one_node_is_held() {
        assertInstanceOf(DeletionVerdict.Later.class, verdict(silentFor("cache-0"), StopRequest.Kind.Deletion));
    }

    @Test
    void a_server_with_which_all_nodes_have_lost_contact_passes() {
        assertInstanceOf(
                DeletionVerdict.Regardless.class, verdict(silentFor("cache-0", "cache-2"), StopRequest.Kind.Deletion));
    }

    @Test
    void a_scale_down_does_not_advise_a_rebalance_that_would_lose_writes_of_msetex() {
        String refusal = refusalOfScaleDown("9.1.2", true);

        assertTrue(refusal.contains("Stop using MSETEX"), refusal);
        assertFalse(refusal.contains("rebalance"), refusal);
    }

    @Test
    void a_scale_down_advises_a_rebalance_without_msetex_or_on_a_fixed_server() {
        assertTrue(refusalOfScaleDown("9.1.2", false).contains("--cluster rebalance"));
        assertTrue(refusalOfScaleDown("9.1.5", true).contains("--cluster rebalance"));
    }
}
