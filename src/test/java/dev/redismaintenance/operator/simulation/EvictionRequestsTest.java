package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.machine.DrainPlanner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an eviction request starts a maintenance. The operator and its webhook run against a simulated cluster.
 */
class EvictionRequestsTest {
    private static final List<String> MACHINES = List.of("worker-0", "worker-1", "worker-2");

    private final SingleCluster k = SingleCluster.ofThreeWorkers();
    private final World world = k.world;

    @Test
    void three_drains_in_turn_stop_only_pods_that_serve_nothing_and_the_roles_return() {
        String before = world.state();
        for (String machine : MACHINES) {
            k.drain(machine);
            world.pods.uncordon(machine);
            k.untilRestored();
        }
        assertEquals(before, world.state());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_eviction_that_arrives_before_the_watch_shows_the_cordon_or_taint_belongs_to_the_drain(boolean tainted) {
        k.namespace.operators.get(0).lag(2);
        if (tainted) {
            k.namespace.taint("worker-0");
        } else {
            world.pods.cordon("worker-0");
        }

        assertTrue(k.evict("cache-0").isPresent());
        k.seconds(10);

        assertEquals(
                List.of("worker-0", "worker-0-cache-0", "worker-0-cache-4"),
                world.kubernetes.names().stream().sorted().toList());
    }

    @Test
    void cordons_without_a_drain_change_nothing() {
        MACHINES.forEach(world.pods::cordon);
        int writes = world.kubernetes.writes();
        k.seconds(200);
        assertEquals(writes, world.kubernetes.writes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"012", "210", "102"})
    void cordoned_workers_are_drained_in_the_order_that_the_drains_choose(String order) {
        world.pods.scheduler().add("new-0");
        world.pods.scheduler().add("new-1");
        world.pods.scheduler().add("new-2");
        MACHINES.forEach(world.pods::cordon);
        k.drain("worker-" + order.charAt(0));
        assertEquals(
                List.of("worker-" + order.charAt(0)),
                world.kubernetes.names().stream().filter(MACHINES::contains).toList());
        k.drain("worker-" + order.charAt(1));
        k.drain("worker-" + order.charAt(2));
        k.seconds(10);
        world.skip(DrainPlanner.AWAY);
        k.untilRestored();
        assertEquals(3, k.primaries().size());
    }

    @Test
    void a_repeated_eviction_without_a_cordon_hands_over_only_its_pod() {
        String before = world.state();
        k.until("evicted", () -> k.evict("cache-0").isEmpty());
        assertEquals(List.of("cache-0"), world.kubernetes.names());
        assertFalse(world.pods.cordoned("worker-0"));
        k.untilRestored();
        assertEquals(before, world.state());
        assertEquals(List.of("cache-3", "cache-0"), k.promotions);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_eviction_that_is_never_repeated_expires_and_all_is_restored(boolean cordoned) {
        String before = world.state();
        if (cordoned) {
            world.pods.cordon("worker-0");
        }
        assertTrue(k.evict("cache-0").isPresent());
        k.seconds((int) SingleCluster.REQUEST_FOR.toSeconds() - 5);
        assertFalse(k.primaries().contains("cache-0"));
        k.untilRestored();
        k.seconds(100);
        assertEquals(before, world.state());
        assertEquals(List.of("cache-3", "cache-0"), k.promotions);
    }

    @Test
    void a_cancelled_drain_ends_when_its_request_expires_and_the_next_cordon_starts_nothing() {
        world.pods.cordon("worker-0");
        k.evict("cache-0");
        k.seconds(15);
        world.pods.uncordon("worker-0");
        k.seconds((int) SingleCluster.REQUEST_FOR.toSeconds() + 10);
        world.pods.cordon("worker-0");
        k.seconds(10);
        assertEquals(List.of(), world.kubernetes.names());
        assertEquals(List.of("cache-3", "cache-0"), k.promotions);
    }

    @Test
    void a_cancelled_drain_makes_way_for_another_and_gets_no_further_turn() {
        world.pods.cordon("worker-0");
        k.evict("cache-0");
        k.seconds(5);
        k.drain("worker-1");
        world.pods.uncordon("worker-1");
        k.untilRestored();
        assertEquals(1, k.promotions.stream().filter("cache-3"::equals).count());
    }

    @Test
    void a_dry_run_passes_unless_the_drain_would_be_held_and_starts_nothing() {
        int writes = world.kubernetes.writes();
        k.namespace.notDrainable.put("worker-1", "no node has room");

        assertEquals(Optional.empty(), k.ask("cache-0", Disruption.Kind.EVICTION, true));
        assertEquals(
                Optional.of("pod cache-1 would be held: no node has room"),
                k.ask("cache-1", Disruption.Kind.EVICTION, true));
        k.seconds(10);

        assertEquals(writes, world.kubernetes.writes());
    }

    @Test
    void the_probe_of_the_operator_is_refused_and_starts_nothing() {
        int writes = world.kubernetes.writes();
        assertTrue(k.ask("cache-0", Disruption.Kind.PROBE, true)
                .orElseThrow()
                .contains("A dry run starts no maintenance"));
        k.seconds(10);
        assertEquals(writes, world.kubernetes.writes());
    }

    @Test
    void a_drained_pod_is_protected_again_when_it_is_ready_on_another_worker() {
        k.drain("worker-0");
        k.until("ready elsewhere", () -> world.pods.all().stream().allMatch(PodFacts::ready));
        k.seconds(15);
        assertTrue(k.evict("cache-0").isPresent());
        k.until("evicted again", () -> k.evict("cache-0").isEmpty());
        world.pods.uncordon("worker-0");
        k.untilRestored();
    }

    @Test
    void a_worker_with_both_copies_of_a_shard_is_drained() {
        SingleCluster together = new SingleCluster(Topology.of(3, 1, 0)
                .onMachine("worker-0", "cache-0", "cache-3")
                .onMachine("worker-1", "cache-1", "cache-5")
                .onMachine("worker-2", "cache-2", "cache-4"));
        together.drain("worker-0");
        together.world.pods.uncordon("worker-0");
        together.untilRestored();
        assertEquals(Set.of("cache-0", "cache-1", "cache-2"), together.primaries());
    }

    @Test
    void the_slots_of_a_pod_without_a_replica_move_out_and_back() {
        SingleCluster bare = new SingleCluster(Topology.of(3, 0, 0));
        String before = bare.world.state();
        bare.until("evicted", () -> bare.evict("cache-1").isEmpty());
        bare.untilRestored();
        assertEquals(before, bare.world.state());
    }

    @Test
    void a_refusal_names_its_cause_and_what_the_stop_of_the_only_copy_costs() {
        SingleCluster single = new SingleCluster(Topology.of(1, 0, 0));
        for (int i = 0; i < 30; i++) {
            single.evict("cache-0");
            single.second();
        }
        String refusal = single.evict("cache-0").orElseThrow();
        assertTrue(refusal.contains("it is the only node of its cluster"), refusal);
        assertTrue(
                refusal.contains("its slots are not served until it is back") && !refusal.contains("kubectl delete"),
                refusal);
        AutomaticMaintenanceReconciler.Place place =
                new AutomaticMaintenanceReconciler.Place("cache", single.world.pods.machineOf("cache-0"));
        assertTrue(single.waiting().get(place).compareTo(Duration.ofSeconds(25)) > 0);
        single.world.pods.label("cache-0", true);
        assertEquals(Optional.empty(), single.ask("cache-0", Disruption.Kind.EVICTION, false));
    }

    @Test
    void pods_that_are_terminating_or_not_started_or_unknown_pass_at_once() {
        world.pods.terminating("cache-0");
        world.pods.scheduler().evict("cache-4");
        for (String pod : List.of("cache-0", "cache-4", "web-0")) {
            assertEquals(Optional.empty(), k.ask(pod, Disruption.Kind.EVICTION, false), pod);
        }
    }

    @Test
    void a_pod_with_the_readiness_gate_stays_ready_so_that_the_own_budget_lets_it_go() {
        world.gated("cache-0").keptInService();
        k.evict("cache-0");
        k.until(
                "released",
                () -> world.pods.find("cache-0").orElseThrow().leave().drainable());
        assertEquals(InServiceGate.IN_SERVICE, world.pods.gates().get("cache-0"));
    }
}
