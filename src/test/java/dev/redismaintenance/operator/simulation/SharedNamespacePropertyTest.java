package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.SharedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random clusters share a namespace and its workers. Drains, manual maintenances and rolling updates overlap, the operator dies at any
 * call, and sometimes a server crashes. {@link SharedNamespace} checks the invariants of each cluster after every step.
 */
class SharedNamespacePropertyTest {
    private static final Seeds SEEDS = Seeds.from(20261229L, 120, 20261264L, 20261288L, 20261290L, 500040L, 500091L);
    private static final int LONGEST_RUN = 1500;
    private static final int LONGEST_LIFE = 1000;

    @Test
    void overlapping_drains_maintenances_and_updates_keep_every_cluster_safe_and_leave_nothing_behind() {
        SEEDS.forAllReaching(0.5, seed -> new Case(seed).run());
    }

    private static final class Case {
        private final Random random;
        private final List<String> workers;
        private final SharedNamespace namespace;
        private final Activities activities;
        private final List<String> story = new ArrayList<>();
        private int deathsLeft;
        private boolean manual;

        Case(long seed) {
            // the first numbers of java.util.Random are alike for neighbouring seeds
            random = new Random(new Random(seed).nextLong());
            workers = IntStream.range(0, 3 + random.nextInt(4))
                    .mapToObj(i -> "worker-" + i)
                    .toList();
            List<Topology> topologies =
                    Stream.generate(this::topology).limit(1 + random.nextInt(3)).toList();
            Flavour flavour = any(List.of(Flavour.values()));
            Timing timing = oneIn(3) ? Timing.SLOW : Timing.PROMPT;
            namespace = new SharedNamespace(topologies, flavour, timing);
            activities = new Activities(namespace);
            workers.forEach(namespace::addWorker);
            deathsLeft = oneIn(2) ? random.nextInt(6) : 0;
            story.add(flavour + ", " + timing + ", " + deathsLeft + " deaths, " + topologies);
            namespace.lives(() -> new CallCounter(deathsLeft-- > 0 ? 1 + random.nextInt(LONGEST_LIFE) : 0));
        }

        /** Most clusters have a replica on another worker for each shard. */
        private Topology topology() {
            boolean regular = !oneIn(4);
            List<Integer> replicas = Stream.generate(() -> replicas(regular))
                    .limit(3 + random.nextInt(2))
                    .toList();
            Topology topology = Topology.of(replicas, !regular && oneIn(2) ? 1 : 0);
            List<String> primaries = shuffled(workers);
            for (int i = 0; i < replicas.size(); i++) {
                List<String> shard = topology.shards().get(i);
                List<String> places = shuffled(workers);
                Collections.swap(places, 0, places.indexOf(primaries.get(i % primaries.size())));
                for (int copy = 0; copy < shard.size(); copy++) {
                    topology = topology.onMachine(places.get(copy), shard.get(copy));
                }
            }
            return topology.onMachine(any(workers), topology.spares().toArray(String[]::new));
        }

        private int replicas(boolean regular) {
            if (regular) {
                return oneIn(5) ? 2 : 1;
            }
            return random.nextInt(2);
        }

        /** Returns whether a shard was handed over. */
        boolean run() {
            // one worker stays open for the evicted pods
            shuffled(workers).stream()
                    .limit(1 + random.nextInt(Math.min(3, workers.size() - 1)))
                    .forEach(this::service);
            List<WatchedCluster> updated =
                    namespace.clusters().stream().filter(cluster -> oneIn(4)).toList();
            updated.forEach(cluster -> start("update of " + cluster.name, activities.update(cluster)));
            if (oneIn(4)) {
                WatchedCluster cluster = any(namespace.clusters());
                String pod = any(cluster.topology.pods());
                start(
                        "crash of " + pod,
                        Activity.pause(5).then(activities.crash(cluster, pod, 2 + random.nextInt(20))));
            }
            try {
                namespace.finish(LONGEST_RUN);
                for (WatchedCluster cluster : namespace.clusters()) {
                    // an update does not wait for a person's maintenance, which may hold the only other copy of a shard
                    boolean mayMove = manual && updated.contains(cluster);
                    assertFalse(
                            !mayMove && cluster.alwaysHadReplicasElsewhere() && cluster.slotsMoved(),
                            "slots of " + cluster.name + " have moved");
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e.getMessage() + "\n" + String.join("\n", story) + "\n" + namespace, e);
            }
            return namespace.clusters().stream()
                    .anyMatch(cluster -> !cluster.handovers().isEmpty());
        }

        private void service(String worker) {
            int seconds = random.nextInt(20);
            if (oneIn(3)) {
                boolean drain = oneIn(2);
                manual = true;
                start(
                        "maintenance of " + worker + (drain ? " with a drain" : ""),
                        activities.maintain(worker, drain, seconds));
            } else {
                start("drain of " + worker, activities.reboot(worker, seconds));
            }
        }

        private void start(String what, Activity activity) {
            int delay = oneIn(2) ? 0 : random.nextInt(20);
            story.add("after " + delay + " s: " + what);
            namespace.start(Activity.pause(delay).then(activity));
        }

        private boolean oneIn(int n) {
            return random.nextInt(n) == 0;
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private List<String> shuffled(List<String> all) {
            List<String> copy = new ArrayList<>(all);
            Collections.shuffle(copy, random);
            return copy;
        }
    }
}
