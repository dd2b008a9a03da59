package dev.redismaintenance.operator.simulation;

import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.Disturbances;
import dev.redismaintenance.operator.simulation.world.SharedNamespace;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A pod stops only when the cluster can do without it. Two operator processes with lagging caches meet random requests, failing calls and
 * disturbances of one shard. {@link SharedNamespace} checks each stop against the servers' true state. All disturbances end, so all
 * requests have to succeed, and nothing may be left behind.
 */
class ReleasePropertyTest {

    /** Seed 39 fails if a lagging cache starts the maintenance of a single pod for a drain. */
    private static final Seeds SEEDS = Seeds.from(1, 120, 39L, 338607679L);

    @Test
    void no_needed_pod_stops_and_every_request_ends_when_the_disturbances_have() {
        SEEDS.forAll(seed -> {
            Run run = new Run(seed);
            try {
                run.namespace.finish(900);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(String.join("\n", run.story) + "\n" + e.getMessage(), e);
            }
        });
    }

    private static final class Run {

        private final List<String> story = new ArrayList<>();
        private final Random random;
        private final SharedNamespace namespace;
        private final Activities activities;
        private final Disturbances disturbances;
        private final String primary;
        private final String replica;

        Run(long seed) {
            // the first numbers of java.util.Random are alike for neighbouring seeds
            random = new Random(new Random(seed).nextLong());
            namespace = new SharedNamespace(
                    random.nextBoolean()
                            ? SharedNamespace.pairs(0, 1, 1, 2, 2, 0)
                            : SharedNamespace.pairs(0, 3, 1, 4, 2, 5));
            namespace.addWorker("worker-9");
            activities = new Activities(namespace);
            disturbances = new Disturbances(namespace);
            WatchedCluster cache = namespace.cluster("cache");
            List<String> shard = cache.topology.shards().get(random.nextInt(3));
            primary = shard.get(0);
            replica = shard.get(1);
            if (oneIn(2)) {
                story.add(primary + " announces its Service");
                cache.servers.announce(primary, "172.30.0.1");
            }
            startOperators();
            request(oneIn(2) ? primary : replica);
            if (oneIn(3)) {
                request(cache.topology.pods().get(random.nextInt(6)));
            }
            disturb();
        }

        private void startOperators() {
            namespace.operators.replicas(2);
            namespace.operators.requestFor(SingleCluster.REQUEST_FOR);
            for (int i = 0; i < 2; i++) {
                int lag = random.nextInt(4);
                story.add("operator " + i + " lags by " + lag + " s");
                namespace.operators.get(i).lag(lag);
            }
            boolean flaky = oneIn(2);
            namespace.operators.failOpen(() -> flaky && oneIn(5));
            if (oneIn(3)) {
                int index = random.nextInt(2);
                start(
                        "operator " + index + " is frozen",
                        random.nextInt(20),
                        disturbances.freezeOperator(index, 15 + random.nextInt(10)));
            }
            if (oneIn(4)) {
                start("operator 0 is killed", random.nextInt(30), Activity.once(() -> namespace.operators.kill(0)));
            }
        }

        private void request(String pod) {
            String worker = namespace.pods.machineOf(pod);
            int delay = 3 + random.nextInt(5);
            switch (random.nextInt(5)) {
                case 0, 1 -> start("drain of " + worker, delay, activities.reboot(worker, random.nextInt(20)));
                case 2 -> start("eviction of " + pod, delay, activities.evict(List.of(pod), Activities.RETRY));
                case 3 -> start("update", delay, activities.update(namespace.cluster("cache")));
                default ->
                    start(
                            "cancelled drain of " + worker + ", a failover to " + pod + " by hand",
                            delay,
                            cancelledDrain(pod, worker));
            }
        }

        private Activity cancelledDrain(String pod, String worker) {
            return activities
                    .cancelledDrain(worker, 5 + random.nextInt(15))
                    .then(Activity.once(() -> namespace.start(disturbances.blockMaintenances(30))))
                    .then(disturbances.failOver(pod))
                    .then(Activity.pause(random.nextInt(3)))
                    .then(activities.evict(List.of(pod), Activities.RETRY));
        }

        private void disturb() {
            int delay = random.nextInt(12);
            int seconds = 15 + random.nextInt(30);
            switch (random.nextInt(6)) {
                case 0 -> start(primary + " is silent", delay, disturbances.silence(primary, seconds));
                case 1 -> start(primary + " cannot save", delay, disturbances.failSave(primary, seconds));
                case 2 -> start(primary + " terminates", delay, disturbances.terminate(primary, 25));
                case 3 -> start(replica + " has no copy", delay, disturbances.delayCopy(replica, seconds));
                case 4 -> start(replica + " is silent", delay, disturbances.silence(replica, seconds));
                default -> story.add("no server is disturbed");
            }
        }

        private void start(String what, int delay, Activity activity) {
            story.add("after " + delay + " s: " + what);
            namespace.start(Activity.pause(delay).then(activity));
        }

        private boolean oneIn(int n) {
            return random.nextInt(n) == 0;
        }
    }
}
