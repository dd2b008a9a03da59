package dev.redismaintenance.plan.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Views;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.tier.Seeds;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests the plans for the repair of a placement, and compares them with a search through all layouts. */
class PlacementRepairSearchTest {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementRepairSearchTest.class);

    private static ClusterView view(Topology topology, Consumer<InMemoryCluster> change) {
        InMemoryCluster servers = new InMemoryCluster(topology);
        change.accept(servers);
        servers.tick();
        return Views.of(topology, servers);
    }

    private static List<String> steps(Topology topology, Consumer<InMemoryCluster> change) {
        return PlacementRepairSearch.plan(view(topology, change), true).steps();
    }

    @ParameterizedTest
    @CsvSource({"cluster-replica-no-failover, yes", "cluster-replica-priority, 10"})
    void a_replica_that_its_owner_keeps_from_promotion_is_not_promoted(String setting, String value) {
        Topology crowded = SimulatedNamespace.pairs(0, 2, 0, 2, 1, 2);
        ClusterView barred = view(crowded, servers -> servers.configure("cache-3", setting, value));

        assertEquals(List.of("Fail over from cache-0 to cache-3"), steps(crowded, servers -> {}));
        assertEquals(
                List.of("Fail over from cache-1 to cache-4"),
                PlacementRepairSearch.plan(barred, false).steps());
    }

    @Test
    void a_shard_that_needs_its_replica_for_writes_is_not_left_without() {
        Topology swapped = SimulatedNamespace.pairs(0, 0, 1, 1, 2, 3);

        assertEquals(
                List.of(),
                steps(
                        swapped,
                        servers -> swapped.pods()
                                .forEach(pod -> servers.configure(pod, Setting.MIN_REPLICAS_TO_WRITE, "1"))));
    }

    @Test
    void no_replica_copies_a_shard_that_it_cannot_hold() {
        List<String> steps = steps(
                SimulatedNamespace.pairs(0, 0, 1, 2, 2, 1), servers -> servers.memory("cache-4", 1 << 20, 2 << 20));

        assertEquals("Attach cache-5 to the shard of cache-0", steps.get(1));
    }

    @Test
    void no_swap_begins_while_the_servers_could_move_a_replica_to_a_shard_without_one() {
        Topology orphan = Topology.of(List.of(1, 1, 0), 0)
                .onMachine("worker-0", "cache-3")
                .onMachine("worker-1", "cache-4");

        assertEquals(List.of(), steps(orphan, servers -> {}));
    }

    @Test
    void a_spare_is_not_used_up_for_a_part_of_the_repair() {
        assertEquals(List.of(), steps(Topology.of(3, 0, 1), servers -> {}));
    }

    @Test
    void shards_are_spread_over_two_workers_although_the_majority_cannot_be() {
        RepairPlan plan =
                PlacementRepairSearch.plan(view(SimulatedNamespace.pairs(0, 0, 1, 1, 0, 1), servers -> {}), true);

        assertEquals(2, plan.attachments().size());
        assertFalse(plan.complete());
    }

    /**
     * The planner must find a way to a layout that survives the loss of any one worker whenever an exhaustive search
     * through all safe steps finds one.
     */
    @Test
    void the_plan_is_complete_whenever_safe_steps_lead_to_a_resilient_layout_and_copies_little_more_than_the_best() {
        Map<String, Integer> tally = new ConcurrentSkipListMap<>();
        Seeds.from(1, 1000).forAllReaching(0.2, seed -> {
            Topology topology = draw(new Random(new Random(seed).nextLong()));
            AllLayouts all = new AllLayouts(topology);
            RepairPlan plan = PlacementRepairSearch.plan(view(topology, servers -> {}), true);
            OptionalInt best = all.fewestCopies();

            assertEquals(plan.complete(), all.isResilient(all.follow(plan)), () -> topology + " " + plan.steps());
            int extra = plan.attachments().size() - best.orElse(0);
            if (plan.complete()) {
                assertTrue(extra <= (best.orElseThrow() == 0 ? 0 : 2), () -> topology + " " + plan.steps());
            } else if (best.isPresent()) {
                assertFalse(all.isReachableSafely(), () -> topology + " " + plan.steps());
            }
            String missed = best.isPresent() ? "only by an unsafe step" : "impossible";
            String reached = plan.attachments().isEmpty() ? "without a copy" : extra + " more copies than the best";
            tally.merge(plan.complete() ? reached : missed, 1, Integer::sum);
            return plan.complete() && !plan.attachments().isEmpty();
        });
        LOG.warn("repairs of random layouts: {}", tally);
    }

    private static Topology draw(Random random) {
        int shards = random.nextInt(4) == 0 ? 4 : 3;
        List<Integer> replicas = IntStream.range(0, shards)
                .mapToObj(shard -> shard == 0 && shards == 3 ? random.nextInt(3) : 1)
                .toList();
        Topology topology = Topology.of(replicas, shards == 3 && random.nextInt(4) == 0 ? 1 : 0);
        int workers = 3 + random.nextInt(2);
        for (String pod : topology.pods()) {
            topology = topology.onMachine("worker-" + random.nextInt(workers), pod);
        }
        return topology;
    }
}
