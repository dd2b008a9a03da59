package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.observe.MaintenanceOrder;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.tier.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a script that patches all workers: it drains a worker, waits, uncordons the worker, and at once drains the next
 * worker.
 */
class DrainLoopTest {
    private static final Seeds SEEDS =
            Seeds.from(20261231L, 100, 20261234L, 20261240L, 20261249L, 20261251L, 20261287L, 20261292L, 20261322L);
    private static final Seeds SLOW_PODS = Seeds.from(
            20270101L, 60, 20270121L, 20270128L, 20270155L, 20270191L, 20270219L, 20270270L, 20270381L, 338607662L);
    /** A primary waits for five seconds before it sends a copy (repl-diskless-sync-delay). */
    private static final Timing DISKLESS_SYNC = new Timing(0, 1, 6, 15, 20);

    private static final Topology SAMPLE = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);
    /**
     * The seconds that a drain may take. Each step takes one simulated second. The operator's shortest timeout is two
     * minutes, so a drain that runs into a timeout exceeds this limit.
     */
    private static final int LONGEST_DRAIN = 90;
    /** Three replicas may have to move one after the other, each with a copy of its shard. */
    private static final int LONGEST_DRAIN_OF_ALL_PODS = 180;

    enum Volumes {
        MOVABLE,
        LOCAL,
        NONE
    }

    static Stream<Arguments> loops() {
        return Stream.of(Volumes.values())
                .flatMap(volumes -> Stream.of(0, 4, 15).map(pause -> Arguments.of(volumes, pause)));
    }

    @ParameterizedTest
    @MethodSource("loops")
    void no_drain_takes_over_four_times_as_long_as_the_first(Volumes volumes, int pause) {
        Loop loop = new Loop(new SimulatedNamespace(SAMPLE), volumes, LONGEST_DRAIN);
        loop.namespace.operators.replicas(2);

        List<Long> seconds = Stream.of(0, 1, 2, 0, 1)
                .map(worker -> loop.patch("worker-" + worker, pause))
                .toList();

        loop.finish();
        assertTrue(Collections.max(seconds) <= 4 * seconds.get(0), seconds::toString);
    }

    @Test
    void
            in_any_order_and_with_any_pauses_no_wait_ends_by_a_timeout_and_no_pod_returns_to_a_worker_that_it_only_visited() {
        SEEDS.forAll(seed -> {
            // the first numbers of java.util.Random are alike for neighbouring seeds
            Random random = new Random(new Random(seed).nextLong());
            int workers = 3 + random.nextInt(2);
            Topology topology = workers == 3 ? SAMPLE : SimulatedNamespace.pairs(0, 1, 1, 2, 2, 3, 3, 0);
            SimulatedNamespace namespace = new SimulatedNamespace(
                    Collections.nCopies(1 + random.nextInt(2), topology),
                    Flavour.values()[random.nextInt(Flavour.values().length)],
                    random.nextBoolean() ? Timing.PROMPT : Timing.SLOW);
            namespace.operators.replicas(1 + random.nextInt(2));
            Loop loop = new Loop(namespace, Volumes.values()[random.nextInt(Volumes.values().length)], LONGEST_DRAIN);
            for (int drain = 0; drain < 5; drain++) {
                loop.patch("worker-" + random.nextInt(workers), random.nextInt(20));
                namespace.seconds(random.nextBoolean() ? 0 : random.nextInt(20));
            }
            loop.finish();
        });
    }

    @Test
    void pods_that_stop_slowly_and_start_anywhere_stall_no_drain_and_move_no_slots() {
        SLOW_PODS.forAll(seed -> {
            Random random = new Random(new Random(seed).nextLong());
            SimulatedNamespace namespace = new SimulatedNamespace(
                    List.of(SAMPLE), Flavour.VALKEY_9, random.nextBoolean() ? Timing.SLOW : DISKLESS_SYNC);
            namespace.pods.scheduler().gracePeriod(3);
            namespace.pods.scheduler().placeAtRandom(random);
            namespace.pods.known().forEach(pod -> namespace.pods.scheduler().startsIn(pod, 1 + random.nextInt(3)));
            namespace.watchedBy((resource, decision) -> assertFalse(
                    decision instanceof Decision.Refuse
                            && MaintenanceIntent.wants(resource)
                            && !ProgressReader.is(resource, ProgressRecord.Fact.LEFT),
                    () -> resource.getMetadata().getName() + ": " + decision.message() + "\n" + namespace));
            Loop loop = new Loop(
                    namespace, Volumes.values()[random.nextInt(Volumes.values().length)], LONGEST_DRAIN_OF_ALL_PODS);

            for (int drain = 0; drain < 5; drain++) {
                loop.patch("worker-" + drain % 3, random.nextBoolean() ? 0 : random.nextInt(20));
                namespace.seconds(random.nextInt(8));
            }

            loop.finish();
        });
    }

    @Test
    void replicas_that_share_the_worker_with_their_primaries_move_away_together() {
        SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 0, 0, 0, 1, 2, 2, 1, 1, 2));
        List<String> replicas = List.of("cache-5", "cache-6");
        replicas.forEach(pod -> namespace.pods.scheduler().startsIn(pod, 20));

        namespace.pods.cordon("worker-0");
        namespace.start(new Activities(namespace).evictByName(namespace.on("worker-0")));

        namespace.within(15, "both have gone", () -> replicas.stream().allMatch(namespace::wasEvicted));
        namespace.finishActivities(LONGEST_DRAIN);
        assertFalse(namespace.cluster("cache").slotsMoved());
    }

    @Test
    void a_drain_that_was_cancelled_and_uncordoned_keeps_its_preparation_only_until_another_drain_asks() {
        SimulatedNamespace namespace = new SimulatedNamespace(SAMPLE);
        namespace.pods.cordon("worker-0");
        namespace.on("worker-0").forEach(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
        namespace.within(30, "the release", () -> namespace.isReleased("worker-0"));
        namespace.pods.uncordon("worker-0");
        namespace.seconds(2);
        assertTrue(namespace.isDrainable("cache-0"), namespace::toString);

        long seconds = new Loop(namespace, Volumes.MOVABLE, LONGEST_DRAIN).patch("worker-1", 0);

        assertTrue(seconds < MaintenanceOrder.TURN.toSeconds(), seconds + " seconds");
    }

    @Test
    void a_worker_that_once_lost_its_turn_gives_way_at_once_again_after_one_of_its_pods_has_left() {
        SimulatedNamespace namespace = new SimulatedNamespace(SAMPLE);
        Activities activities = new Activities(namespace);
        namespace.pods.cordon("worker-0");
        namespace.on("worker-0").forEach(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
        namespace.within(30, "the release", () -> namespace.isReleased("worker-0"));
        namespace.start(activities.evict(List.of("cache-3"), Activities.RETRY));
        namespace.finishActivities(LONGEST_DRAIN);
        namespace.stop("cache-0", Disruption.Kind.EVICTION);
        namespace.start(activities.evict(List.of("cache-5"), Activities.RETRY));
        namespace.finishActivities(LONGEST_DRAIN);
        namespace.within(LONGEST_DRAIN, "the second release", () -> namespace.isDrainable("cache-0"));
        namespace.pods.uncordon("worker-0");

        namespace.start(activities.evict(List.of("cache-3"), Activities.RETRY));

        namespace.finishActivities((int) MaintenanceOrder.TURN.toSeconds());
    }

    private static final class Loop {
        private final SimulatedNamespace namespace;
        private final int longestDrain;
        /** Maps each pod to the worker on which it ran when it was last outside any maintenance. */
        private final Map<String, String> homes = new HashMap<>();

        Loop(SimulatedNamespace namespace, Volumes volumes, int longestDrain) {
            this.longestDrain = longestDrain;
            this.namespace = namespace;
            for (String pod : namespace.pods.known()) {
                if (volumes == Volumes.LOCAL) {
                    namespace.pods.scheduler().bind(pod, namespace.pods.machineOf(pod));
                } else if (volumes == Volumes.NONE) {
                    namespace.pods.withoutVolume(pod);
                }
            }
            namespace.watchedBy((resource, decision) -> {
                // Record the pods' workers right now. The next maintenance of this pod can begin within the same
                // second, so a check once per second would never see the pod outside a maintenance.
                if (decision instanceof Decision.Act act && act.step() instanceof Step.EndPod) {
                    noteHomes();
                }
                if (decision instanceof Decision.Act act
                        && act.step() instanceof Step.EvictPod evict
                        && evict.purpose() == EvictionRecord.Purpose.RETURN) {
                    assertEquals(
                            homes.get(evict.pod()),
                            Children.owner(resource, namespace.kubernetes.maintenances(InMemoryKubernetes.NAMESPACE))
                                    .orElseThrow()
                                    .getSpec()
                                    .getNodeName(),
                            () -> act.message() + "\n" + namespace);
                }
            });
        }

        /** Drains the worker, pauses, and uncordons the worker. Returns how many seconds the drain took. */
        long patch(String worker, int pause) {
            Instant began = namespace.world.clock().instant();
            namespace.pods.cordon(worker);
            namespace.start(new Activities(namespace).evictByName(namespace.on(worker)));
            namespace.within(longestDrain, "the drain of " + worker, () -> {
                noteHomes();
                return namespace.on(worker).isEmpty() && namespace.isIdle();
            });
            long seconds =
                    Duration.between(began, namespace.world.clock().instant()).toSeconds();
            namespace.seconds(pause);
            namespace.pods.uncordon(worker);
            return seconds;
        }

        private void noteHomes() {
            Set<String> wanted = namespace.kubernetes.maintenances(InMemoryKubernetes.NAMESPACE).stream()
                    .filter(m -> MaintenanceIntent.wants(m) && !MaintenanceIntent.hasNodeName(m))
                    .map(m -> m.getSpec().getPodName())
                    .collect(Collectors.toSet());
            namespace.pods.known().stream()
                    .filter(pod -> !wanted.contains(pod))
                    .forEach(pod -> homes.put(pod, namespace.pods.machineOf(pod)));
        }

        void finish() {
            namespace.finish(200);
            namespace
                    .clusters()
                    .forEach(cluster ->
                            assertFalse(cluster.slotsMoved(), () -> "slots of " + cluster.name + " have moved"));
        }
    }
}
