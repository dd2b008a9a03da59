package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the condition {@code Drainable} of a ProtectedCluster predicts whether the drain of a worker finishes. The
 * clusters have random faults, PodDisruptionBudgets, volumes and zones.
 */
class DrainablePropertyTest {
    /**
     * The seeds after the first two arguments always run, because they reproduce past bugs in the prediction. For
     * example, the operator took a broken replica for a spare node that it could borrow.
     */
    private static final Seeds SEEDS = Seeds.from(20261231L, 100, 20261474L, 20261441L, 20261255L, 500094L, 222924468L);

    /** The operator waits two minutes for an absent replica, and then needs time to copy the data. */
    private static final int DRAIN_SECONDS = 420;

    @Test
    void a_drain_succeeds_after_true_and_is_held_after_false() {
        SEEDS.forAllReaching(0.2, seed -> new Case(seed).isHeld());
    }

    private static final class Case {
        private final Random random;
        private final List<String> workers;
        private final SimulatedNamespace namespace;
        private final SimulatedStatefulSets workloads;
        private final List<String> story = new ArrayList<>();

        Case(long seed) {
            // the first numbers of java.util.Random are alike for neighbouring seeds
            random = new Random(new Random(seed).nextLong());
            workers = IntStream.range(0, 3 + random.nextInt(3))
                    .mapToObj(i -> "worker-" + i)
                    .toList();
            List<Topology> topologies =
                    Stream.generate(this::topology).limit(oneIn(4) ? 2 : 1).toList();
            namespace = new SimulatedNamespace(
                    topologies, any(List.of(Flavour.values())), oneIn(3) ? Timing.SLOW : Timing.PROMPT);
            workers.forEach(namespace::addWorker);
            workloads = new SimulatedStatefulSets(namespace);
            namespace.clusters().forEach(cluster -> workloads.add(cluster, SimulatedStatefulSets.Template.PLAIN));
            addSurroundings(new Random(new Random(~seed).nextLong()));
        }

        /**
         * Adds zones and other surroundings from a separate random generator, so that the seeds that once found a bug
         * still generate the same clusters and faults.
         */
        private void addSurroundings(Random other) {
            if (other.nextBoolean()) {
                IntStream.range(0, workers.size()).forEach(i -> namespace.pods.zone(workers.get(i), "zone-" + i % 3));
            }
            for (WatchedCluster cluster : namespace.clusters()) {
                List<String> pods = cluster.topology.pods();
                int budgets = List.of(0, 0, 0, 1, 1, 1, 1, 2).get(other.nextInt(8));
                for (int i = 0; i < budgets; i++) {
                    int unavailable = List.of(0, 1, 1, 1, 2, 3).get(other.nextInt(6));
                    namespace.pods.scheduler().addBudget(cluster.name + "-" + i, pods, unavailable);
                    story.add("a budget of " + unavailable + " for " + cluster.name);
                }
                if (budgets > 0 && other.nextBoolean()) {
                    pods.forEach(one -> namespace.pods.scheduler().bind(one, namespace.pods.machineOf(one)));
                    story.add("local volumes for " + cluster.name);
                }
            }
        }

        private Topology topology() {
            List<Integer> replicas = Stream.generate(() -> any(List.of(0, 1, 1, 1, 2)))
                    .limit(3 + random.nextInt(2))
                    .toList();
            Topology topology = Topology.of(replicas, oneIn(5) ? 1 : 0);
            boolean spread = !oneIn(3);
            for (String pod : topology.spares()) {
                topology = topology.onMachine(any(workers), pod);
            }
            for (int shard = 0; shard < replicas.size(); shard++) {
                for (int copy = 0; copy <= replicas.get(shard); copy++) {
                    String worker = spread ? workers.get((shard + copy) % workers.size()) : any(workers);
                    topology = topology.onMachine(
                            worker, topology.shards().get(shard).get(copy));
                }
            }
            return topology;
        }

        private void addFault(WatchedCluster cluster) {
            List<String> pods = cluster.topology.pods();
            List<String> shard = any(cluster.topology.shards());
            String pod = any(pods);
            int kind = random.nextInt(9);
            story.add("fault " + kind + " of " + pod + " or " + shard);
            switch (kind) {
                case 0, 1 -> pods.forEach(one -> cluster.servers.memory(one, 64 << 20, 65 << 20));
                case 2 -> workloads.crash(pod, SimulatedStatefulSets.Crash.CONTAINER_ENDS);
                case 3 -> shard.forEach(one -> workloads.crash(one, SimulatedStatefulSets.Crash.CONTAINER_ENDS));
                case 4 -> pods.forEach(one -> cluster.servers.requirePassword(one, "unknown"));
                case 5 -> pods.forEach(one -> namespace.pods.scheduler().bind(one, namespace.pods.machineOf(one)));
                case 6 ->
                    cluster.servers.configure(
                            shard.get(0), Setting.MIN_REPLICAS_TO_WRITE, String.valueOf(shard.size() - 1));
                case 7 ->
                    cluster.servers.bigKey(
                            shard.get(0),
                            cluster.servers.slots(shard.get(0)).stream()
                                    .findFirst()
                                    .orElse(0),
                            60_000);
                default -> cluster.servers.cutLink(shard.get(shard.size() - 1), shard.size() > 1);
            }
        }

        boolean isHeld() {
            namespace.seconds(5);
            namespace
                    .clusters()
                    .forEach(cluster -> IntStream.range(0, random.nextInt(3)).forEach(i -> addFault(cluster)));
            namespace.seconds(60);
            List<Integer> changes = changes();
            ProtectionReports reports = new ProtectionReports(namespace).monitor(true);
            namespace.seconds(45);
            assertEquals(changes, changes());
            assertEquals(List.of(), namespace.kubernetes.names());

            String worker = any(
                    workers.stream().filter(one -> !namespace.on(one).isEmpty()).toList());
            List<ProtectedClusterStatus.Worker> held = namespace.clusters().stream()
                    .flatMap(cluster -> reports.status(cluster.name).workers().stream())
                    .filter(one -> one.name().equals(worker) && one.drainable() != ConditionStatus.True)
                    .toList();
            List<StoredProtectedCluster> verdicts = reports.reports("cache");
            // A drain may finish although the operator predicted that it would not. That happens if the drain moves a
            // spare node to another worker, where the spare can take over a shard.
            boolean movesSpare = namespace.clusters().stream()
                    .flatMap(cluster -> cluster.topology.spares().stream())
                    .anyMatch(namespace.on(worker)::contains);
            namespace.start(new Activities(namespace).drain(worker));
            for (int i = 0; i < DRAIN_SECONDS && !namespace.on(worker).isEmpty(); i++) {
                namespace.second();
            }
            String details = worker + ": " + verdicts + "\n" + story
                    + namespace.clusters().stream().map(one -> one.topology).toList() + "\n" + namespace;
            assertTrue(held.stream().allMatch(one -> one.drainable() == ConditionStatus.False), details);
            boolean drained = namespace.on(worker).isEmpty();
            assertTrue(held.isEmpty() ? drained : !drained || movesSpare, details);
            return !held.isEmpty();
        }

        private List<Integer> changes() {
            return namespace.clusters().stream()
                    .map(cluster -> cluster.servers.changeCount())
                    .toList();
        }

        private boolean oneIn(int n) {
            return random.nextInt(n) == 0;
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }
    }
}
