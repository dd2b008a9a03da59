package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The operator stops repeating changes that another program reverts. That program runs every few seconds, as cluster operators do. */
class RevertedChangeCounterTest {
    @Test
    void slots_that_come_back_twice_are_left_to_a_person_also_by_the_next_process() {
        World world = new World(Topology.of(3, 0, 0));
        world.foreignHands();
        int[] seconds = {0};
        int[] given = {0};
        world.eachSecond(() -> {
            if (++seconds[0] % 2 == 0 && world.cluster.slots("cache-1").isEmpty()) {
                given[0]++;
                world.cluster.personMovesSlots("cache-0", "cache-1", SlotRanges.of(0, 9));
            }
        });
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(operator, "told", () -> world.ready("patch").equals("False " + Reason.UndoneByOthers));
        assertTrue(world.message("patch").contains("Pause that operator"), world.message("patch"));
        MaintenanceLoop next = world.operator();
        for (int i = 0; i < 1000; i++) {
            world.turn(i < 20 ? operator : next);
        }
        assertEquals("False " + Reason.UndoneByOthers, world.ready("patch"));
        assertEquals(2, given[0], "no third round");
        world.eachSecond(() -> {});
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setReason("the other one is paused"));
        world.untilReady(next, "patch", Reason.InMaintenance);
        assertTrue(world.cluster.slots("cache-1").isEmpty());
    }

    @Test
    void one_refill_that_lasts_for_several_observations_is_undone() {
        World world = new World(Topology.of(3, 0, 0));
        world.foreignHands();
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        // The test marks slot 20 as IMPORTING, as another tool would. The operator moves no slots while that lasts.
        world.cluster.openSlot("cache-1", "[20-<-" + world.cluster.id("cache-0").value() + "]");
        for (int slot = 0; slot < 3; slot++) {
            world.cluster.personMovesSlots("cache-0", "cache-1", SlotRanges.of(slot, slot));
            world.turn(operator);
            assertTrue(world.cluster.slots("cache-1").contains(0), "the operator has not waited");
        }
        world.cluster.closeSlot("cache-1", 20);
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertTrue(world.cluster.slots("cache-1").isEmpty());
    }

    @Test
    void slots_that_the_operator_itself_gives_to_the_node_are_blamed_on_nobody() {
        World world = new World(Topology.of(3, 0, 0));
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        for (int slot : List.of(6000, 6001)) {
            String owner = world.cluster.slots("cache-0").contains(slot) ? "cache-0" : "cache-2";
            world.cluster.openSlot(
                    "cache-1", "[" + slot + "-<-" + world.cluster.id(owner).value() + "]");
            world.until(
                    operator, "imported", () -> world.cluster.slots("cache-1").contains(slot));
            world.untilReady(operator, "patch", Reason.InMaintenance);
        }
        assertTrue(world.cluster.slots("cache-1").isEmpty());
    }

    @Test
    void a_setting_that_is_changed_back_each_time_is_left_alone_and_told() {
        World world = new World(Topology.of(3, 1, 0));
        int[] seconds = {0};
        int[] changed = {0};
        world.eachSecond(() -> {
            if (++seconds[0] % 10 == 0
                    && "no".equals(world.cluster.setting("cache-1", Setting.ALLOW_REPLICA_MIGRATION))) {
                changed[0]++;
                world.cluster.configure("cache-1", Setting.ALLOW_REPLICA_MIGRATION, "yes");
            }
        });
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        for (int i = 0; i < 60; i++) {
            world.turn(operator);
        }
        assertEquals(2, changed[0]);
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"));
        assertTrue(
                world.message("patch")
                        .contains("another program has changed cluster-allow-replica-migration back twice"),
                world.message("patch"));
    }

    @Test
    void a_pod_that_waits_for_its_worker_is_drainable_although_its_setting_is_changed_back()
            throws KubernetesException {
        World world = new World(Topology.of(List.of(0, 2, 1), 0).onMachine(MachineScene.NODE, "cache-0", "cache-3"));
        MaintenanceLoop operator = world.operator();
        MachineScene.apply(world, spec -> {});
        NodeMaintenance owner = world.kubernetes.get("patch").orElseThrow();
        world.kubernetes.createMaintenance(Children.make(owner, "cache-3", false, List.of(owner)));
        revertSettingTwice(world, operator, "cache-3");
        // The operator might have labelled the pod drainable before its Redis setting was reverted. The test removes
        // the label, to prove that the operator still sets it afterwards.
        world.pods.label("cache-3", false);
        world.reconcile(operator, "patch-cache-3");
        assertTrue(world.pods.marks().get("cache-3").drainable());
    }

    @Test
    void a_pod_that_has_to_move_is_evicted_although_its_setting_is_changed_back() throws KubernetesException {
        World world = new World(Topology.of(3, 1, 0).onMachine(MachineScene.NODE, "cache-0", "cache-3"));
        MaintenanceLoop operator = world.operator();
        MachineScene.apply(world, spec -> {});
        world.until(
                operator, "begun", () -> world.kubernetes.get("patch-cache-3").isPresent());
        revertSettingTwice(world, operator, "cache-3");
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(List.of("cache-3"), world.pods.scheduler().evictions());
    }

    /**
     * Acts as another program that twice sets {@code cluster-allow-replica-migration} back to yes on this pod. Only the
     * pod's NodeMaintenance is reconciled, so it is still waiting for the worker's NodeMaintenance afterwards.
     */
    private static void revertSettingTwice(World world, MaintenanceLoop operator, String pod)
            throws KubernetesException {
        int changed = 0;
        for (int second = 1; second <= 60; second++) {
            world.reconcile(operator, "patch-" + pod);
            world.pass();
            if (second % 10 == 0 && "no".equals(world.cluster.setting(pod, Setting.ALLOW_REPLICA_MIGRATION))) {
                changed++;
                world.cluster.configure(pod, Setting.ALLOW_REPLICA_MIGRATION, "yes");
            }
        }
        assertEquals(2, changed);
        assertEquals("False " + Reason.WaitingForRelease, world.ready("patch-" + pod), world.message("patch-" + pod));
    }

    @Test
    void a_label_that_is_removed_twice_is_left_to_a_person() {
        World world = new World(Topology.of(3, 1, 0));
        int[] seconds = {0};
        world.eachSecond(() -> {
            if (++seconds[0] % 10 == 0 && world.pods.closed().contains("cache-1")) {
                world.pods.unmark("cache-1");
            }
        });
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(operator, "told", () -> world.ready("patch").equals("False " + Reason.UndoneByOthers));
        assertTrue(world.message("patch").contains("lost its maintenance label twice"), world.message("patch"));
        world.eachSecond(() -> {});
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setReason("the other one is paused"));
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void a_node_that_is_made_a_replica_again_each_time_stays_one() {
        World world = new World(Topology.of(3, 2, 0));
        world.foreignHands();
        int[] seconds = {0};
        int[] attached = {0};
        world.eachSecond(() -> {
            if (++seconds[0] % 2 == 0
                    && world.cluster.role("cache-3") == Role.PRIMARY
                    && world.cluster.slots("cache-3").isEmpty()) {
                attached[0]++;
                world.cluster.personReplicates("cache-3", "cache-0");
            }
        });
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-3", spec -> {});
        for (int i = 0; i < 300; i++) {
            world.turn(operator);
        }
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"), world.message("patch"));
        assertEquals(2, attached[0]);
        assertEquals(
                Finding.AttachedByOthers.name(),
                ConditionList.find(world.kubernetes.get("patch").orElseThrow(), ConditionType.ReplicasEvicted)
                        .orElseThrow()
                        .getReason());
        assertFalse(world.pods.closed().isEmpty());
    }
}
