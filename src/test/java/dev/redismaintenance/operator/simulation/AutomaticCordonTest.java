package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that an automatic maintenance never cordons or uncordons its worker, whatever happens to the maintenance. The
 * operator runs against a simulated cluster.
 */
class AutomaticCordonTest {
    private static final String NODE = "n1";
    private static final String[] PODS = {"cache-0", "cache-1", "cache-2", "cache-3", "cache-4", "cache-5"};
    private static final Cordon OPEN = new Cordon(false, Set.of());

    private final World world = new World(Topology.of(3, 1, 0).onMachine(NODE, "cache-0", "cache-4"));
    private final MaintenanceLoop operator = world.operator();
    private final String before = world.state();

    /**
     * Creates an automatic NodeMaintenance from a file that the operator at commit 498532b stored. The present operator
     * creates the same resource.
     */
    private static void create(World world) {
        NodeMaintenance m = Serialization.unmarshal(
                AutomaticCordonTest.class.getResourceAsStream("/released/498532b-automatic-resource.yaml"),
                NodeMaintenance.class);
        m.getMetadata().setNamespace(InMemoryKubernetes.NAMESPACE);
        world.kubernetes.createMaintenance(m);
    }

    private Cordon cordon() {
        return world.kubernetes.cordon(NODE).orElseThrow();
    }

    /** Ends the drain, and checks that everything is restored. */
    private void ends() throws KubernetesException {
        AutomaticMaintenanceReconciler drains = new AutomaticMaintenanceReconciler(
                world.kubernetes,
                operator.memory(),
                new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ZERO, Optional.empty()),
                world.clock());
        List<WorkerDrainState> machines = List.of(
                new WorkerDrainState(NODE, cordon().unschedulable(), cordon().holders(), Optional.empty(), Set.of()));
        drains.see(machines);
        drains.reconcile(
                InMemoryKubernetes.NAMESPACE,
                new AutomaticMaintenanceReconciler.Asking(Set.of("cache-0", "cache-4"), Set.of()),
                machines);
        world.until(operator, "over", () -> world.kubernetes.names().isEmpty());
        assertEquals(OPEN, cordon());
        assertEquals(before, world.state());
    }

    @Test
    void it_does_not_cordon_a_kubernetes_node_that_only_has_a_removal_taint() throws KubernetesException {
        world.eachSecond(() -> assertEquals(OPEN, cordon()));
        create(world);
        world.untilReady(operator, NODE, Reason.InMaintenance);
        assertTrue(world.message(NODE).contains("an automatic maintenance does not cordon it"), world.message(NODE));
        assertEquals(Optional.of("True MarkedClosed"), world.condition(NODE, ConditionType.Closed));
        assertTrue(world.kubernetes.events().stream().noneMatch(e -> e.warning()), world.kubernetes.events()::toString);
        ends();
    }

    @Test
    void one_that_stalled_and_outlives_the_cordon_does_not_cordon_when_it_can_go_on() {
        world.pods.cordon(NODE);
        world.cluster.kill("cache-1");
        create(world);
        world.until(operator, "refused", () -> world.stalled(NODE));
        world.pods.uncordon(NODE);
        world.eachSecond(() -> assertEquals(OPEN, cordon()));
        world.cluster.restart("cache-1");
        world.untilReady(operator, NODE, Reason.InMaintenance);
    }

    @Test
    void one_that_is_switched_on_again_on_its_way_out_does_not_cordon() {
        world.eachSecond(() -> assertEquals(OPEN, cordon()));
        create(world);
        world.untilReady(operator, NODE, Reason.InMaintenance);
        world.kubernetes.change(NODE, spec -> spec.setMode(Mode.Off));
        world.until(operator, "leaving", () -> world.ready(NODE).equals("False LeavingNodes"));
        world.kubernetes.change(NODE, spec -> spec.setMode(Mode.On));
        world.untilReady(operator, NODE, Reason.InMaintenance);
    }

    @Test
    void it_does_not_prolong_the_cordon_of_a_maintenance_in_another_namespace() {
        Cordon forShop = OPEN.with("shop/patch");
        world.kubernetes.changeCordon(NODE, OPEN, forShop);
        create(world);
        world.untilReady(operator, NODE, Reason.InMaintenance);
        assertEquals(forShop, cordon());
    }

    @Test
    void the_cordon_that_an_earlier_release_set_for_it_is_taken_back_at_its_end() throws KubernetesException {
        world.kubernetes.changeCordon(NODE, OPEN, OPEN.with(InMemoryKubernetes.NAMESPACE + "/" + NODE));
        create(world);
        world.untilReady(operator, NODE, Reason.InMaintenance);
        ends();
    }

    @Test
    void pods_that_have_to_move_and_return_to_the_schedulable_kubernetes_node_are_evicted_once_each() {
        World crowded = new World(Topology.of(3, 1, 0).onMachine(NODE, PODS));
        List.of("n2", "n3").forEach(crowded.pods.scheduler()::add);
        MaintenanceLoop loop = crowded.operator();
        List.of(PODS).forEach(pod -> crowded.pods.scheduler().fitsOnly(pod, NODE));
        create(crowded);
        crowded.until(loop, "refused", () -> crowded.ready(NODE).equals("False NotReadyElsewhere"));
        assertTrue(crowded.message(NODE).contains("has returned"), crowded.message(NODE));
        assertEquals(List.of(NODE), crowded.kubernetes.names());
        assertEquals(
                List.of(PODS),
                crowded.pods.scheduler().evictions().stream().sorted().toList());
        assertFalse(crowded.pods.cordoned(NODE));
        crowded.kubernetes.apply("patch", null, spec -> spec.setNodeName(NODE));
        crowded.until(loop, "cordoned for a person", () -> crowded.pods.cordoned(NODE));
    }
}
