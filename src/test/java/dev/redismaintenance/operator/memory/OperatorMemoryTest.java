package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.ElectionPause;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Tier;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Tests what an operator process keeps in memory. The test finds the retained data by following the object references
 * of the process.
 */
class OperatorMemoryTest {
    private static final String NAMESPACE = InMemoryKubernetes.NAMESPACE;
    private static final String NODE = "n1";

    private final World world = new World(Topology.of(3, 1, 0).onMachine(NODE, "cache-0", "cache-4"));
    private final MaintenanceLoop operator = world.operator();

    @Test
    void a_thousand_maintenances_leave_nothing_in_memory() {
        Map<String, Integer> unused = retained();
        int count = Math.max(50, Tier.current().share(1000));
        for (int i = 0; i < count; i++) {
            runAndEnd("patch-" + i, i);
            NamespaceMemory namespace = operator.memory().of(NAMESPACE);
            assertEquals(Map.of(), namespace.resources());
            assertFalse(namespace.lease().holds());
        }
        // The operator remembers recent elections and slot owners after a maintenance has ended, but with at most one
        // entry for each node.
        retained()
                .forEach((field, entries) ->
                        assertTrue(entries <= world.topology.pods().size(), field + " has " + entries));
        passHours(2);
        assertEquals(unused, retained());
    }

    /** Starts a maintenance and ends it. The number selects one of five ways in which the maintenance goes. */
    private void runAndEnd(String name, int number) {
        switch (number % 5) {
            case 0 -> world.kubernetes.apply(name, "cache-1", spec -> {});
            case 1 -> world.kubernetes.apply(name, "cache-5", spec -> {});
            case 2 -> MachineScene.applyNode(world, name, NODE, spec -> {});
            case 3 -> world.kubernetes.apply(name, "missing-" + number, spec -> {});
            default -> world.kubernetes.apply(name, "cache-2", spec -> spec.setDryRun(true));
        }
        Reason reached = List.of(
                        Reason.InMaintenance,
                        Reason.InMaintenance,
                        Reason.InMaintenance,
                        Reason.PodNotFound,
                        Reason.Planned)
                .get(number % 5);
        world.until(operator, name + " " + reached, () -> world.ready(name).endsWith(reached.name()));
        assertTrue(operator.memory().of(NAMESPACE).find(name).isPresent());
        Set<String> deleted = new HashSet<>(world.kubernetes.names());
        if (reached == Reason.Planned) {
            // a person removes the finalizer
            world.kubernetes.released(name);
        } else {
            world.kubernetes.delete(name);
        }
        world.until(
                operator, "the end of " + name, () -> world.kubernetes.names().isEmpty());
        // In production, the Java Operator SDK tells the operator about each deleted NodeMaintenance.
        deleted.forEach(gone -> operator.gone(NAMESPACE, gone));
    }

    @Test
    void an_automatic_drain_leaves_nothing_in_memory() throws KubernetesException {
        Map<String, Integer> unused = retained();
        AutomaticMaintenanceReconciler drains = drains(world.kubernetes);
        check(drains, true);
        world.untilReady(operator, NODE, Reason.InMaintenance);
        Set<String> created = Set.copyOf(world.kubernetes.names());
        check(drains, false);
        world.until(operator, "the end", () -> world.kubernetes.names().isEmpty());
        created.forEach(name -> operator.gone(NAMESPACE, name));
        check(drains, false);
        assertTrue(operator.memory().of(NAMESPACE).drains().isEmpty());
        passHours(2);
        assertEquals(unused, retained());
    }

    @Test
    void a_drain_whose_write_is_refused_leaves_the_lease_alone_for_ten_seconds() throws KubernetesException {
        AutomaticMaintenanceReconciler drains = drains(FaultyKubernetes.of(
                world.kubernetes,
                call -> call.equals("createMaintenance")
                        ? FaultyKubernetes.Fault.FORBIDDEN
                        : FaultyKubernetes.Fault.NONE));
        assertThrows(KubernetesException.class, () -> check(drains, true));
        LeaseState released =
                world.kubernetes.lease(NAMESPACE, NamespaceLease.NAME).orElseThrow();
        assertEquals("", released.holder());
        world.skip(Duration.ofSeconds(9));
        check(drains, true);
        assertEquals(Optional.of(released), world.kubernetes.lease(NAMESPACE, NamespaceLease.NAME));
        world.skip(Duration.ofSeconds(1));
        assertThrows(KubernetesException.class, () -> check(drains, true));
    }

    private AutomaticMaintenanceReconciler drains(Kubernetes kubernetes) {
        DrainSettings settings =
                new DrainSettings(Set.of(DrainSettings.Trigger.Cordon), Duration.ZERO, Optional.empty());
        return new AutomaticMaintenanceReconciler(kubernetes, operator.memory(), settings, world.clock());
    }

    private static void check(AutomaticMaintenanceReconciler drains, boolean cordoned) throws KubernetesException {
        List<WorkerDrainState> machines =
                List.of(new WorkerDrainState(NODE, cordoned, Set.of(), Optional.empty(), Set.of()));
        drains.see(machines);
        drains.reconcile(
                NAMESPACE, new AutomaticMaintenanceReconciler.Asking(Set.of("cache-0", "cache-4"), Set.of()), machines);
    }

    @Test
    void a_namespace_is_kept_as_long_as_it_has_a_resource() {
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        passHours(2);
        assertTrue(operator.memory().of(NAMESPACE).find("patch").isPresent());
    }

    @Test
    void an_election_is_remembered_after_its_maintenance_and_only_in_its_namespace() {
        runAndEnd("patch", 0);
        operator.memory().expire();
        assertNotEquals(
                ElectionPause.NONE,
                operator.memory()
                        .of(NAMESPACE)
                        .clusters()
                        .ofPod("cache-1")
                        .orElseThrow()
                        .failovers()
                        .elections());
        assertEquals(Optional.empty(), operator.memory().of("copy").clusters().ofPod("cache-1"));
    }

    @Test
    void a_namespace_that_is_first_used_while_the_process_ends_takes_no_lease() throws KubernetesException {
        operator.end(Duration.ZERO);
        assertTrue(operator.memory().of(NAMESPACE).lease().take("patch").isPresent());
    }

    private void passHours(int hours) {
        world.skip(Duration.ofHours(hours));
        operator.memory().expire();
    }

    /** Returns the size of each map or collection that is reachable from the operator's reconcile loop, by field. */
    private Map<String, Integer> retained() {
        Map<String, Integer> entries = new TreeMap<>();
        follow("loop", operator, Collections.newSetFromMap(new IdentityHashMap<>()), entries);
        return entries;
    }

    private static void follow(String field, Object value, Set<Object> visited, Map<String, Integer> entries) {
        if (value == null || !visited.add(value)) {
            return;
        }
        if (value instanceof Map<?, ?> map) {
            follow(field, new ArrayList<>(map.values()), visited, entries);
        } else if (value instanceof Collection<?> collection) {
            entries.merge(field, collection.size(), Math::max);
            collection.forEach(element -> follow(field + "[]", element, visited, entries));
        } else if (value instanceof Optional<?> optional) {
            follow(field, optional.orElse(null), visited, entries);
        } else if (isProduct(value.getClass())) {
            for (Field part : value.getClass().getDeclaredFields()) {
                follow(value.getClass().getSimpleName() + "." + part.getName(), read(part, value), visited, entries);
            }
        }
    }

    private static boolean isProduct(Class<?> type) {
        return !type.isEnum() && type.getProtectionDomain().equals(MaintenanceLoop.class.getProtectionDomain());
    }

    private static Object read(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return Modifier.isStatic(field.getModifiers()) ? null : field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
