package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.SharedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The events of {@code make soak} on a healthy cluster. Each begins as soon as the command before it returns, while pods still stop. */
class SoakPropertyTest {
    private static final Seeds SEEDS = Seeds.from(
            20270201L, 30, 20270211L, 20270247L, 20270276L, 20270277L, 20270633L, 20270863L, 20270938L, 20271162L,
            20273099L, 20273106L, 20273181L, 20273373L, 20274071L);
    private static final Topology SAMPLE = SharedNamespace.pairs(0, 1, 1, 2, 2, 0);
    private static final int EVENTS = 8;
    /** Each step takes a second here, and an event may have to wait for the two before it. */
    private static final int LONGEST_EVENT = 180;

    private static final int LONGEST_UPDATE = 400;
    /** The request of a cancelled drain counts for six minutes. */
    private static final int LONGEST_END = 600;

    @Test
    void events_without_a_pause_between_them_all_end_and_leave_nothing_behind() {
        SEEDS.forAll(seed -> new Case(seed).run());
    }

    private static final class Case {
        private final Random random;
        private final SharedNamespace namespace;
        private final WatchedCluster cluster;
        private final Activities activities;
        private final List<String> story = new ArrayList<>();
        private Optional<String> cordoned = Optional.empty();
        private boolean anyCancelled;

        Case(long seed) {
            // the first numbers of java.util.Random are alike for neighbouring seeds
            random = new Random(new Random(seed).nextLong());
            namespace =
                    new SharedNamespace(List.of(SAMPLE), Flavour.VALKEY_9, any(List.of(Timing.PROMPT, Timing.SLOW)));
            cluster = namespace.cluster("cache");
            activities = new Activities(namespace);
            namespace.operators.replicas(2);
            namespace.pods.scheduler().gracePeriod(1 + random.nextInt(12));
            namespace.pods.scheduler().readyAfter(random.nextInt(6));
            namespace.pods.scheduler().placeAtRandom(random);
            namespace.pods.known().forEach(pod -> namespace.pods.scheduler().startsIn(pod, 1 + random.nextInt(3)));
        }

        void run() {
            try {
                for (int event = 0; event < EVENTS; event++) {
                    next(event);
                }
                cordoned.ifPresent(namespace.pods::uncordon);
                namespace.finish(LONGEST_END);
                assertFalse(cluster.slotsMoved(), "slots have moved");
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e.getMessage() + "\n" + String.join("\n", story), e);
            }
        }

        private void next(int event) {
            int kind = random.nextInt(12);
            if (kind == 0) {
                await("update", activities.update(cluster, "v" + (event + 2)), LONGEST_UPDATE);
            } else if (kind < 3) {
                List<String> shard = any(SAMPLE.shards());
                namespace.start(
                        Activity.pause(random.nextInt(10)).then(Activity.once(() -> namespace.operators.kill(0))));
                await(
                        "eviction of " + shard + ", and a killed operator",
                        activities.evict(shard, Activities.RETRY),
                        LONGEST_EVENT);
            } else if (kind < 7) {
                String pod = any(SAMPLE.pods());
                await("eviction of " + pod, activities.evict(List.of(pod), Activities.RETRY), LONGEST_EVENT);
            } else if (cordoned.isPresent()) {
                story.add("uncordon of " + cordoned.get());
                namespace.pods.uncordon(cordoned.get());
                cordoned = Optional.empty();
            } else {
                drain("worker-" + random.nextInt(3), kind == 7);
            }
        }

        private void drain(String worker, boolean cancelled) {
            cordoned = Optional.of(worker);
            anyCancelled |= cancelled;
            namespace.pods.cordon(worker);
            Activity evictions = activities
                    .evictByName(namespace.on(worker))
                    .then(() -> namespace.on(worker).isEmpty());
            Activity timeout = cancelled ? Activity.pause(1 + random.nextInt(15)) : () -> false;
            await(
                    (cancelled ? "cancelled drain of " : "drain of ") + worker,
                    () -> timeout.act() || evictions.act(),
                    LONGEST_EVENT);
        }

        private void await(String what, Activity activity, int seconds) {
            story.add(what);
            namespace.start(() -> {
                assertTrue(anyCancelled || !hasLostTurn(), namespace::toString);
                return activity.act();
            });
            namespace.finishActivities(seconds);
        }

        /** Only silence shows that a drain was cancelled. Any other maintenance has to end before its turn runs out. */
        private boolean hasLostTurn() {
            return namespace.kubernetes.names().stream()
                    .flatMap(name -> namespace.kubernetes.get(name).stream())
                    .map(m -> m.getMetadata().getAnnotations().getOrDefault(Automatic.ENDED, ""))
                    .anyMatch(why -> why.startsWith("no pod was evicted"));
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }
    }
}
