package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.report.WorkerReport;
import dev.redismaintenance.operator.report.Outcomes;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.PodFindingsAnnotation;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the schema bounds in a status is kept; does everybody who reads it get along with that? */
class StatusBoundsTest {
    private final NodeMaintenance owner = owner();
    private final NodeMaintenance child = Children.make(owner, "cache-1", false, List.of());

    private static NodeMaintenance owner() {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder().withNamespace("cache").withName("patch").withUid("owner").withDeletionTimestamp("2026-01-01T00:00:00Z").build());
        m.setSpec(new NodeMaintenanceSpec());
        m.getSpec().setNodeName("worker-1");
        m.getSpec().setMode(Mode.Off);
        return m;
    }

    private static NodeMaintenanceStatus ended(String told) {
        NodeMaintenanceStatus status = new NodeMaintenanceStatus();
        status.setConditions(List.of(condition(ConditionType.Ready, Reason.Restored.name(), "open again"), condition(ConditionType.Restored, Finding.WithDifferences.name(), told)));
        return status;
    }

    private static Condition condition(ConditionType type, String reason, String message) {
        return new Condition(type, ConditionStatus.True, 1L, "2026-01-01T00:00:00Z", reason, message);
    }

    private void note(String pod, String text) {
        owner.getMetadata().setAnnotations(Map.of(PodFindingsAnnotation.ANNOTATION,
                PodFindingsAnnotation.write(List.of(new PodFindingsAnnotation.Entry(pod, Finding.WithDifferences, text)))));
        child.getMetadata().setDeletionTimestamp("2026-01-01T00:00:00Z");
        child.setStatus(ended("a replica is gone"));
    }

    private boolean noted(String pod, String text) {
        note(pod, text);
        return Outcomes.noted(child, List.of(owner, child));
    }

    @Test
    void a_pod_of_a_kubernetes_node_goes_when_its_owner_has_noted_its_end_or_has_no_room_for_it() {
        assertFalse(noted("cache-2", "pod cache-1: a replica is gone"));
        assertTrue(noted("cache-1", "in other words"));
        assertTrue(noted("cache-2", "a replica is gone; ".repeat(4000)));
    }

    @Test
    void what_an_owner_has_no_room_for_does_not_change_what_it_says() {
        note("cache-2", "x".repeat(40_000));
        assertEquals(PodFindingsAnnotation.stored(owner), WorkerReport.findings(owner, List.of(child)));
    }

    @Test
    void the_outcomes_that_an_earlier_version_has_only_in_its_message_stay_also_beside_a_garbled_annotation() {
        note("cache-2", "");
        owner.getMetadata().setAnnotations(Map.of(PodFindingsAnnotation.ANNOTATION, "[{"));
        owner.setStatus(ended("pod cache-2: a spare is gone"));
        assertEquals(List.of("pod cache-2: a spare is gone", "pod cache-1: a replica is gone"),
                WorkerReport.findings(owner, List.of(child)).stream().map(PodFindingsAnnotation.Entry::text).toList());
    }

    @Test
    void a_snapshot_that_speaks_of_more_bytes_than_there_are_gives_no_progress_that_there_cannot_be() {
        World world = new World(Topology.of(3, 1, 0));
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        world.untilReady(operator, "patch", Reason.InMaintenance);
        String name = world.kubernetes.snapshotNames().get(0);
        ConfigMap edited = SnapshotMap.of(InMemoryKubernetes.NAMESPACE, name, SnapshotMap.MAINTENANCE,
                world.kubernetes.snapshot(InMemoryKubernetes.NAMESPACE, name).orElseThrow().placement().orElseThrow());
        edited.setData(Map.of("snapshot.yaml", edited.getData().get("snapshot.yaml").replaceFirst("dataBytes: \\d+", "dataBytes: 150000000000000000")));
        world.kubernetes.remove(name);
        world.kubernetes.put(edited);
        world.cluster.kill("cache-4");
        world.until(operator, "no longer safe", () -> world.ready("patch").startsWith("False"));
        NodeMaintenanceStatus status = world.kubernetes.get("patch").orElseThrow().getStatus();
        assertEquals(150_000_000_000_000_000L, status.getNodes().get(0).getDataBytes());
        assertTrue(status.getProgressPercent() >= 0 && status.getProgressPercent() <= 100, status.getProgress());
    }
}
