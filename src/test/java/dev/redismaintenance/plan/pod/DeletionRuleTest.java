package dev.redismaintenance.plan.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.plan.TargetNode;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({
        "'persistentVolumeClaim: {claimName: data}', yes, Deletion, Regardless",
        "'persistentVolumeClaim: {claimName: data}', no, Deletion, Refused",
        "'hostPath: {path: /data}', yes, Deletion, Regardless",
        "'emptyDir: {}', yes, Deletion, Refused",
        "'emptyDir: {}', yes, Resize, Regardless",
        "'emptyDir: {}', no, Resize, Refused",
        "'configMap: {name: cache}', yes, Deletion, Refused",
        "'configMap: {name: cache}', yes, Resize, Refused"
    })
    void a_server_with_which_all_nodes_have_lost_contact_passes_only_if_a_volume_may_keep_its_keys(
            String volume, String othersAppend, StopRequest.Kind kind, String expected) {
        story.cluster().configure("cache-0", Setting.APPEND_ONLY, othersAppend);
        Situation s = silentFor("cache-0", "cache-2");
        PodFacts pod = PodReader.read(Serialization.unmarshal("""
                apiVersion: v1
                kind: Pod
                metadata: {name: cache-1}
                spec:
                  containers: [{name: server, args: [valkey-server], volumeMounts: [{name: data, mountPath: /data}]}]
                  volumes: [{name: data, %s}]
                status:
                  phase: Running
                  containerStatuses: [{name: server, state: {running: {startedAt: '2026-01-01T00:00:00Z'}}}]
                """.formatted(volume), Pod.class));

        DeletionVerdict verdict = verdict(s.with(s.subject().in(Optional.of(pod))), kind);

        assertEquals(expected, verdict.getClass().getSimpleName(), verdict::toString);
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
