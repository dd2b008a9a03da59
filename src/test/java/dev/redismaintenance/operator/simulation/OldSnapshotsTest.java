package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the operator restores no roles from a snapshot ConfigMap that is left over from an ended maintenance, or
 * that a person has copied.
 */
class OldSnapshotsTest {
    private final World world = new World(Topology.of(3, 1, 0));
    private final MaintenanceLoop operator = world.operator();

    private ConfigMap snapshot() {
        return world.kubernetes.map(world.kubernetes.snapshotNames().get(0));
    }

    private void leave(String name) {
        world.kubernetes.delete(name);
        world.until(operator, "gone", () -> world.kubernetes.get(name).isEmpty());
    }

    @Test
    void one_of_a_node_that_serves_again_does_not_undo_what_was_changed_on_purpose_since() {
        for (boolean slotsMoved : List.of(false, true)) {
            world.kubernetes.apply("before", "cache-1", spec -> spec.setDemoteNode(!slotsMoved));
            world.untilReady(operator, "before", Reason.InMaintenance);
            ConfigMap kept = snapshot();
            leave("before");
            world.kubernetes.put(kept);
            world.cluster.personMovesSlots("cache-1", "cache-0", SlotRanges.of(5461, slotsMoved ? 8000 : 7000));
            for (int i = 0; i < 10; i++) {
                world.turn(operator);
            }
            String now = world.cluster.placement();
            world.kubernetes.apply("patch", "cache-1", spec -> {});
            world.untilReady(operator, "patch", Reason.InMaintenance);
            assertTrue(world.cluster.slots("cache-4").contains(9000), "its replica has taken over");
            leave("patch");
            assertEquals(now, world.cluster.placement());
            assertEquals(List.of(kept.getMetadata().getName()), world.kubernetes.snapshotNames());
            world.kubernetes.remove(kept.getMetadata().getName());
        }
    }

    @Test
    void a_copy_that_a_person_makes_meanwhile_is_a_backup_and_stays() {
        for (boolean notes : List.of(false, true)) {
            String before = world.cluster.placement();
            world.kubernetes.apply("patch", "cache-1", spec -> spec.setDemoteNode(false));
            world.untilReady(operator, "patch", Reason.InMaintenance);
            ConfigMap copy = new ConfigMapBuilder(snapshot())
                    .editMetadata()
                    .withName("backup")
                    .endMetadata()
                    .build();
            world.kubernetes.put(
                    notes
                            ? copy
                            : new ConfigMapBuilder(copy)
                                    .editMetadata()
                                    .removeFromAnnotations(SnapshotMap.TRANSFERS)
                                    .endMetadata()
                                    .build());
            leave("patch");
            assertEquals(before, world.cluster.placement());
            assertEquals(List.of("backup"), world.kubernetes.snapshotNames());
            world.kubernetes.remove("backup");
        }
    }

    @Test
    void one_whose_maintenance_was_removed_by_force_does_not_hold_up_that_of_another_pod() {
        world.kubernetes.apply("lost", "cache-1", spec -> spec.setDemoteNode(false));
        world.untilReady(operator, "lost", Reason.InMaintenance);
        world.kubernetes.released("lost");
        world.pods.delete("cache-1");
        world.passWithoutOperator();
        world.pods.recreate("cache-1");
        for (int i = 0; i < 20; i++) {
            world.passWithoutOperator();
        }
        world.cluster.personMovesSlots("cache-0", "cache-1", SlotRanges.of(5461, 8191));
        world.cluster.personMovesSlots("cache-2", "cache-1", SlotRanges.of(8192, 10921));
        for (int i = 0; i < 80; i++) {
            world.turn(operator);
        }
        world.kubernetes.apply("patch", "cache-4", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        leave("patch");
        assertEquals(SlotRanges.of(5461, 10921), world.cluster.slots("cache-1"));
    }
}
