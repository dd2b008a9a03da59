package dev.redismaintenance.operator.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProgressReaderTest {
    private final World world = new World(Topology.of(3, 1, 0));
    private final MaintenanceLoop operator = world.operator();

    private NodeMaintenance resource() {
        return Serialization.clone(world.kubernetes.get("patch").orElseThrow());
    }

    private void enter() {
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void a_record_of_an_earlier_generation_does_not_give_the_stage() {
        enter();
        assertEquals(MaintenanceStage.RELEASED, ProgressReader.of(resource()));
        world.kubernetes.change("patch", spec -> spec.setMode(Mode.Off));
        assertEquals(MaintenanceStage.RETURNING, ProgressReader.of(resource()));
        world.untilReady(operator, "patch", Reason.Restored);
        assertEquals(MaintenanceStage.ENDED, ProgressReader.of(resource()));
    }

    @Test
    void a_status_that_somebody_has_changed_or_removed_does_not_matter() {
        enter();
        NodeMaintenance changed = resource();
        changed.getStatus().getConditions().forEach(condition -> condition.setReason(Reason.WaitingForTurn.name()));
        assertEquals(MaintenanceStage.RELEASED, ProgressReader.of(changed));
        changed.setStatus(null);
        assertTrue(MaintenanceRequest.of(changed).releases());
    }

    @Test
    void the_status_of_an_earlier_version_gives_the_same_record() {
        enter();
        NodeMaintenance earlier = resource();
        ProgressRecord stored = ProgressReader.record(earlier);
        earlier.getMetadata().setAnnotations(Map.of());
        ProgressRecord derived = ProgressReader.record(earlier);
        assertEquals(MaintenanceStage.RELEASED, derived.stage());
        assertTrue(derived.facts().containsAll(stored.facts()), derived::toString);
        assertEquals(stored.texts().keySet(), derived.texts().keySet());
    }

    @Test
    void a_status_with_a_reason_that_this_version_does_not_know_releases_nothing() {
        enter();
        NodeMaintenance earlier = resource();
        earlier.getMetadata().setAnnotations(Map.of());
        earlier.getStatus().getConditions().forEach(condition -> condition.setReason("Unheard"));

        assertFalse(MaintenanceRequest.of(earlier).releases());
        assertFalse(ProgressReader.of(earlier).servesNothing());
    }

    @Test
    void a_release_by_an_earlier_operator_pod_counts_although_the_record_is_older() {
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        NodeMaintenance released = resource();
        ProgressRecord entering =
                new ProgressRecord(1, MaintenanceStage.ENTERING, Optional.empty(), Set.of(), Map.of());
        String older = ProgressAnnotation.write(
                released, entering, world.clock().instant().minusSeconds(60));
        released.getMetadata().setAnnotations(Map.of(NodeMaintenance.PROGRESS, older));
        assertTrue(MaintenanceRequest.of(released).releases());
    }

    @Test
    void a_copy_from_a_backup_and_a_garbled_record_have_no_progress() {
        enter();
        NodeMaintenance copy = resource();
        copy.setStatus(null);
        String uid = copy.getMetadata().getUid();
        copy.getMetadata().setUid("another");
        assertFalse(MaintenanceRequest.of(copy).hasStarted());
        copy.getMetadata().setUid(uid);
        copy.getMetadata().setAnnotations(Map.of(NodeMaintenance.PROGRESS, uid + " now one Unheard"));
        assertFalse(MaintenanceRequest.of(copy).hasStarted());
    }
}
