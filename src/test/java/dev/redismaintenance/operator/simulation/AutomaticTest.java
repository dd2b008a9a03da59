package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Tests drains of workers for which nobody creates a NodeMaintenance. The operator runs against a simulated cluster.
 */
class AutomaticTest {
    private static final List<String> MACHINES = List.of("worker-0", "worker-1", "worker-2");
    private static final Set<String> ALL = Set.of("cache-0", "cache-1", "cache-2", "cache-3", "cache-4", "cache-5");

    private final World world = new World(Topology.of(3, 1, 0)
            .onMachine("worker-0", "cache-0", "cache-4")
            .onMachine("worker-1", "cache-1", "cache-5")
            .onMachine("worker-2", "cache-2", "cache-3"));
    private final MaintenanceLoop operator = world.operator();
    private final AutomaticMaintenanceReconciler drains = loop(operator);
    private final Set<String> removed = new HashSet<>();
    /** The workers that this operator has cordoned for a manual maintenance in another namespace. */
    private final Set<String> heldForShop = new HashSet<>();

    private Set<String> asking = ALL;

    private AutomaticMaintenanceReconciler loop(MaintenanceLoop process) {
        return new AutomaticMaintenanceReconciler(
                world.kubernetes,
                process.memory(),
                new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ofSeconds(5), Optional.empty()),
                world.clock());
    }

    private WorkerDrainState machine(String name) {
        Optional<Cordon> cordon = world.kubernetes.cordon(name);
        Set<String> holders = heldForShop.contains(name)
                ? Set.of("shop/patch")
                : cordon.map(Cordon::holders).orElse(Set.of());
        return new WorkerDrainState(
                name,
                cordon.filter(Cordon::unschedulable).isPresent() || heldForShop.contains(name),
                holders,
                Optional.of("has the taint of an autoscaler").filter(t -> removed.contains(name)),
                world.kubernetes.declined(name));
    }

    private void second() {
        second(drains);
    }

    private void second(AutomaticMaintenanceReconciler... loops) {
        for (AutomaticMaintenanceReconciler loop : loops) {
            List<WorkerDrainState> machines =
                    MACHINES.stream().map(this::machine).toList();
            loop.see(machines);
            try {
                loop.reconcile(
                        InMemoryKubernetes.NAMESPACE,
                        new AutomaticMaintenanceReconciler.Asking(asking, Set.of()),
                        machines);
            } catch (KubernetesException e) {
                throw new IllegalStateException(e);
            }
        }
        world.turn(operator);
    }

    private void until(String what, BooleanSupplier reached) {
        for (int i = 0; i < 600; i++) {
            if (reached.getAsBoolean()) {
                return;
            }
            second();
        }
        throw new AssertionError("not reached: " + what + "; "
                + world.kubernetes.names().stream()
                        .map(n -> n + ": " + world.ready(n))
                        .toList());
    }

    private List<String> on(String machine) {
        return world.pods.all().stream()
                .filter(p -> p.kubernetesNode().filter(machine::equals).isPresent())
                .map(PodFacts::name)
                .toList();
    }

    private boolean drainable(String pod) {
        return world.pods
                .find(pod)
                .flatMap(PodFacts::mark)
                .filter(Mark::drainable)
                .isPresent();
    }

    /**
     * Drains the worker as {@code kubectl drain} does under a PodDisruptionBudget that allows only the eviction of
     * released pods.
     */
    private void drain(String machine) {
        world.pods.cordon(machine);
        until("drained " + machine, () -> {
            on(machine).stream().filter(this::drainable).forEach(world.pods.scheduler()::evictUnneeded);
            return on(machine).isEmpty();
        });
    }

    @Test
    void two_forgotten_cordons_get_ever_longer_turns() {
        world.pods.cordon("worker-0");
        world.pods.cordon("worker-1");
        List<Long> lengths = new ArrayList<>();
        for (int turn = 0; turn < 3; turn++) {
            until("its turn", () -> world.ready("worker-0").startsWith("True"));
            long start = world.clock().instant().getEpochSecond();
            until("its end", () -> !world.ready("worker-0").startsWith("True"));
            lengths.add(Math.round((world.clock().instant().getEpochSecond() - start) / 30.0));
        }
        assertEquals(List.of(1L, 2L, 4L), lengths);
    }

    @Test
    void a_plain_drain_finds_pods_that_serve_nothing_and_all_is_as_before_when_the_machine_is_back() {
        String before = world.state();
        for (String machine : MACHINES) {
            drain(machine);
            world.pods.uncordon(machine);
            until("restored", () -> world.kubernetes.names().isEmpty());
        }
        assertEquals(before, world.state());
    }

    @Test
    void all_machines_are_cordoned_first_and_drained_in_the_order_that_is_not_ours() {
        MACHINES.forEach(world.pods::cordon);
        String before = world.cluster.placement();
        for (String machine : List.of("worker-2", "worker-0", "worker-1")) {
            drain(machine);
            world.pods.uncordon(machine);
            until(
                    "back",
                    () -> world.kubernetes.names().stream().noneMatch(machine::equals)
                            && world.pods.all().stream().allMatch(PodFacts::ready));
        }
        until("restored", () -> world.kubernetes.names().isEmpty());
        assertEquals(before, world.cluster.placement());
    }

    @Test
    void a_cordon_that_is_taken_back_soon_has_no_effect() {
        String before = world.state();
        world.pods.cordon("worker-0");
        for (int i = 0; i < 4; i++) {
            second();
        }
        world.pods.uncordon("worker-0");
        for (int i = 0; i < 10; i++) {
            second();
        }
        assertEquals(before, world.state());
    }

    @Test
    void a_cordon_that_is_taken_back_later_is_undone_completely() {
        String before = world.state();
        world.pods.cordon("worker-0");
        until(
                "in maintenance",
                () -> world.kubernetes.names().contains("worker-0")
                        && world.ready("worker-0").startsWith("True"));
        world.pods.uncordon("worker-0");
        until("over", () -> world.kubernetes.names().isEmpty());
        assertEquals(before, world.state());
    }

    @Test
    void without_the_annotation_nothing_begins() {
        asking = Set.of();
        world.pods.cordon("worker-0");
        removed.add("worker-1");
        for (int i = 0; i < 20; i++) {
            second();
        }
        assertEquals(List.of(), world.kubernetes.names());
    }

    @Test
    void a_person_who_deletes_it_is_not_asked_again_during_the_same_cordon() {
        world.pods.cordon("worker-0");
        until(
                "in maintenance",
                () -> world.kubernetes.names().contains("worker-0")
                        && world.ready("worker-0").startsWith("True"));
        world.kubernetes.delete("worker-0");
        until("over", () -> world.kubernetes.names().isEmpty());
        for (int i = 0; i < 20; i++) {
            second();
        }
        assertEquals(List.of(), world.kubernetes.names());
        world.pods.uncordon("worker-0");
        second();
        world.pods.cordon("worker-0");
        until("it begins for the next cordon", () -> world.kubernetes.names().contains("worker-0"));
    }

    @Test
    void one_that_was_refused_and_that_a_person_deletes_is_not_made_again_either() {
        world.cluster.kill("cache-1");
        world.cluster.kill("cache-4");
        world.pods.cordon("worker-0");
        until("refused", () -> world.kubernetes.names().contains("worker-0") && world.stalled("worker-0"));
        world.kubernetes.delete("worker-0");
        for (int i = 0; i < 20; i++) {
            second();
        }
        assertEquals(List.of(), world.kubernetes.names());
    }

    @Test
    void one_that_a_person_deletes_after_the_rights_for_it_were_taken_away_ends_all_the_same() {
        world.pods.cordon("worker-0");
        until(
                "in maintenance",
                () -> world.kubernetes.names().contains("worker-0")
                        && world.ready("worker-0").startsWith("True"));
        MaintenanceLoop without = world.operator(
                new CallCounter(0),
                FaultyKubernetes.of(
                        world.kubernetes,
                        name -> name.equals("noteDeclined")
                                ? FaultyKubernetes.Fault.FORBIDDEN
                                : FaultyKubernetes.Fault.NONE));
        world.kubernetes.delete("worker-0");
        world.until(without, "gone", () -> world.kubernetes.names().isEmpty());
    }

    @Test
    void machines_that_do_not_come_back_are_drained_one_after_the_other_and_no_slot_has_to_move() {
        MACHINES.forEach(old -> world.pods.scheduler().add(old.replace("worker", "new")));
        MACHINES.forEach(world.pods::cordon);
        world.eachSecond(() -> assertTrue(world.kubernetes.names().stream()
                .noneMatch(name -> world.ready(name).endsWith("MovingSlots"))));
        for (String machine : List.of("worker-1", "worker-2", "worker-0")) {
            drain(machine);
        }
        assertTrue(MACHINES.stream().allMatch(machine -> on(machine).isEmpty()));
        until("no pod is in maintenance", () -> world.pods.closed().isEmpty());
        assertTrue(List.of("cache-1", "cache-5", "cache-2", "cache-3").stream().noneMatch(this::drainable));
    }

    @Test
    void an_old_maintenance_that_a_person_keeps_does_not_stand_in_the_way() {
        world.kubernetes.apply("worker-0", null, spec -> {
            spec.setNodeName("worker-0");
            spec.setMode(Mode.Off);
        });
        world.pods.cordon("worker-0");
        until(
                "in maintenance",
                () -> world.kubernetes.names().contains("worker-0-automatic")
                        && world.ready("worker-0-automatic").startsWith("True"));
        world.pods.uncordon("worker-0");
        until("over", () -> world.kubernetes.names().equals(List.of("worker-0")));
    }

    @Test
    void a_maintenance_that_a_person_wants_for_the_machine_is_enough() {
        world.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-0"));
        world.pods.cordon("worker-0");
        for (int i = 0; i < 20; i++) {
            second();
        }
        assertEquals(List.of("patch", "patch-cache-0", "patch-cache-4"), world.kubernetes.names());
    }

    @Test
    void a_machine_that_a_person_puts_into_maintenance_in_another_namespace_is_about_to_go_for_this_one_as_well() {
        // This inactive maintenance only makes the operator look at the namespace. The manual maintenance in the other
        // namespace is faked by heldForShop, because the in-memory API server has only one namespace.
        world.kubernetes.apply("patch", "cache-1", spec -> spec.setMode(Mode.Off));
        heldForShop.add("worker-0");
        until(
                "in maintenance",
                () -> world.kubernetes.names().contains("worker-0")
                        && world.ready("worker-0").startsWith("True"));
        heldForShop.clear();
        until("over", () -> world.kubernetes.names().equals(List.of("patch")));
    }

    @Test
    void pods_that_do_not_ask_for_it_serve_on() {
        asking = Set.of("cache-0");
        world.kubernetes.unasked(Set.of("cache-4"));
        world.pods.cordon("worker-0");
        until(
                "in maintenance",
                () -> world.kubernetes.names().contains("worker-0")
                        && world.ready("worker-0").startsWith("True"));
        assertEquals(List.of("worker-0", "worker-0-cache-0"), world.kubernetes.names());
        assertTrue(
                world.message("worker-0").contains("protected pod cache-0 is in maintenance"),
                world.message("worker-0"));
    }

    @Test
    void it_is_told_how_long_a_drain_waits_until_its_pods_may_go() {
        world.pods.cordon("worker-0");
        for (int i = 0; i < 5; i++) {
            second();
        }
        assertEquals(
                Map.of(
                        new AutomaticMaintenanceReconciler.Place(InMemoryKubernetes.NAMESPACE, "worker-0"),
                        Duration.ofSeconds(4)),
                drains.waiting());
        until("may go", () -> drainable("cache-0") && drainable("cache-4"));
        second();
        assertEquals(Map.of(), drains.waiting());
    }

    @Test
    void another_process_of_the_operator_knows_whose_turn_it_is() {
        MACHINES.forEach(world.pods::cordon);
        AutomaticMaintenanceReconciler other = loop(world.operator());
        List<String> begun = new ArrayList<>();
        for (int i = 0; i < 300 && begun.size() < 4; i++) {
            second(begun.size() % 2 == 0 ? drains : other, begun.size() % 2 == 0 ? other : drains);
            String last = begun.isEmpty() ? "" : begun.get(begun.size() - 1);
            world.kubernetes.names().stream()
                    .filter(name -> MACHINES.contains(name)
                            && !name.equals(last)
                            && world.ready(name).equals("True InMaintenance"))
                    .forEach(begun::add);
        }
        assertEquals(List.of("worker-0", "worker-1", "worker-2", "worker-0"), begun);
    }

    @Test
    void a_taint_of_an_autoscaler_begins_one_at_once_and_the_pods_leave_for_good() {
        removed.add("worker-0");
        second();
        assertTrue(world.kubernetes.names().contains("worker-0"));
        assertEquals(
                "worker worker-0 has the taint of an autoscaler",
                world.kubernetes.get("worker-0").orElseThrow().getSpec().getReason());
        drain("worker-0");
        until("all pods serve elsewhere", () -> world.kubernetes.names().isEmpty());
        assertEquals(List.of(), on("worker-0"));
        assertFalse(drainable("cache-0"));
    }

    @Test
    void a_pod_that_has_the_only_copy_left_of_its_shard_may_not_be_evicted_any_more() {
        world.pods.cordon("worker-0");
        until(
                "in maintenance",
                () -> world.kubernetes.names().contains("worker-0")
                        && world.ready("worker-0").startsWith("True"));
        assertTrue(drainable("cache-0"));
        world.cluster.kill("cache-3");
        until("kept", () -> !drainable("cache-0"));
        world.cluster.restart("cache-3");
        until("free to go again", () -> drainable("cache-0"));
    }

    @Test
    void a_pod_may_be_evicted_only_while_it_serves_nothing() {
        world.pods.cordon("worker-0");
        until("in maintenance", () -> {
            assertTrue(ALL.stream()
                    .filter(this::drainable)
                    .allMatch(pod -> world.cluster.slots(pod).isEmpty()));
            return world.kubernetes.names().contains("worker-0")
                    && world.ready("worker-0").startsWith("True");
        });
        assertTrue(drainable("cache-0") && drainable("cache-4"));
        world.pods.uncordon("worker-0");
        until("over", () -> world.kubernetes.names().isEmpty());
        assertTrue(ALL.stream().noneMatch(this::drainable));
    }
}
