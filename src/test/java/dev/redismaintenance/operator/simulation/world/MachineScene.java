package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What is done and seen in the tests of a whole Kubernetes Node, by a person and by the operator. */
public final class MachineScene {
    public static final String NODE = "worker-0";

    private MachineScene() {
    }

    public static void apply(World world, Consumer<NodeMaintenanceSpec> more) {
        applyNode(world, "patch", NODE, more);
    }

    public static void applyNode(World world, String name, String node, Consumer<NodeMaintenanceSpec> more) {
        world.kubernetes.apply(name, null, spec -> {
            spec.setNodeName(node);
            more.accept(spec);
        });
    }

    public static void enter(World world, MaintenanceLoop operator) {
        apply(world, spec -> { });
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    public static void leave(World world, MaintenanceLoop operator) {
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
    }

    public static void turns(World world, MaintenanceLoop operator, int count) {
        for (int i = 0; i < count; i++) {
            world.turn(operator);
        }
    }

    /** At the NodeMaintenance of one pod. */
    /** Runs all maintenances but one, which is slower than the others, until the condition holds. */
    public static void untilWithout(World world, MaintenanceLoop operator, String slow, BooleanSupplier reached) {
        for (int turn = 0; turn < 100 && !reached.getAsBoolean(); turn++) {
            assertEquals(List.of(), world.passes(operator, name -> !name.equals(slow), () -> { }));
            world.pass();
        }
        assertTrue(reached.getAsBoolean());
    }

    public static void change(World world, String name, Consumer<NodeMaintenanceSpec> more) {
        NodeMaintenance child = world.kubernetes.get(name).orElseThrow();
        more.accept(child.getSpec());
        world.kubernetes.changeMaintenance(child);
    }

    public static String told(World world, ConditionType type) {
        return ConditionList.find(world.kubernetes.get("patch").orElseThrow(), type).orElseThrow().getMessage();
    }
}
