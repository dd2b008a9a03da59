package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.simulation.world.Administrator;
import dev.redismaintenance.operator.simulation.world.RandomDisruptions;
import dev.redismaintenance.operator.simulation.world.SharedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.tier.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Every hold protects something, and has a way out. Each case runs twice: with the operator, and as a control without it.
 *
 * <ul>
 * <li>If the control finishes without harm and with all running replicas in sync, the operator needs no person either.</li>
 * <li>Otherwise it finishes or holds. A person then does what the refusal names, and nothing else.</li>
 * <li>No pod stops while its shard needs it, which {@link SharedNamespace} checks, and the failovers come to an end.</li>
 * </ul>
 */
class HoldsPropertyTest {
    /**
     * Three seeds fail if any container counts as the server, if the last copy's deletion is advised, or if no replica is awaited. The
     * first one fails if a drain that has paused always gives way. The last one fails if no maintenance releases a pod that two drains
     * have sent back and forth.
     */
    private static final Seeds SEEDS = Seeds.from(
            20261230L, 60, 20261235L, 20261246L, 20261248L, 20261261L, 20261391L, 500011L, 500037L, 338607704L);
    /** cluster-autoscaler begins an attempt every five minutes, and no wait of the operator takes longer. */
    private static final int STANDSTILL = 330;
    /** cluster-autoscaler asks again within this time. */
    private static final int ASKED_AGAIN = 200;

    private static final int MOST_ACTIONS = 6;

    @Test
    void the_operator_holds_only_what_would_do_harm_and_each_hold_names_what_ends_it() {
        SEEDS.forAllReaching(0.1, seed -> {
            RandomDisruptions ours = new RandomDisruptions(seed);
            try {
                boolean harmless = isHarmless(new RandomDisruptions(seed));
                return run(ours, harmless) && harmless;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        e.getMessage() + "\n" + String.join("\n", ours.story) + "\n" + ours.namespace, e);
            }
        });
    }

    private static boolean isHarmless(RandomDisruptions control) {
        control.namespace.removeOperator();
        boolean finished = runToStandstill(control);
        control.namespace.seconds(30);
        return finished
                && !control.hasLateCrash()
                && control.namespace.harm().isEmpty()
                && control.namespace.clusters().stream().allMatch(HoldsPropertyTest::replicates);
    }

    private static boolean replicates(WatchedCluster cluster) {
        return cluster.topology.pods().stream()
                .filter(pod -> cluster.servers.up(pod)
                        && cluster.servers
                                .primaryOf(pod)
                                .filter(cluster.servers::up)
                                .isPresent())
                .allMatch(cluster.servers::inSync);
    }

    /** Returns whether a pod was stopped. */
    private static boolean run(RandomDisruptions ours, boolean harmless) {
        SharedNamespace namespace = ours.namespace;
        for (int actions = 0; !runToStandstill(ours); actions++) {
            int failovers = failovers(namespace);
            namespace.takeRefusals();
            int evictions = namespace.pods.scheduler().evictions().size();
            namespace.seconds(ASKED_AGAIN);
            Map<String, String> held = namespace.takeRefusals();
            assertFalse(harmless, () -> "the control has finished without harm, but " + held);
            assertTrue(actions < MOST_ACTIONS, () -> "still held: " + held);
            assertTrue(
                    failovers == failovers(namespace)
                            || evictions
                                    < namespace.pods.scheduler().evictions().size(),
                    () -> "no rest while " + held);
            endHold(ours, held);
        }
        ours.workloads.repairAll();
        namespace.clusters().forEach(HoldsPropertyTest::reconnect);
        namespace.clusters().stream()
                .filter(ours::hasNewPassword)
                .forEach(cluster -> ours.workloads.acceptNewPassword(cluster.name + "-0"));
        namespace.within(
                1200,
                "all maintenances end",
                () -> ours.finished() && namespace.kubernetes.names().isEmpty());
        int failovers = failovers(namespace);
        namespace.seconds(60);
        assertEquals(failovers, failovers(namespace));
        assertEquals(List.of(), namespace.harm());
        assertEquals(Map.of(), namespace.pods.marks());
        for (WatchedCluster cluster : namespace.clusters()) {
            assertFalse(
                    !ours.hasShortDrains() && cluster.alwaysHadReplicasElsewhere() && cluster.slotsMoved(),
                    "slots of " + cluster.name + " have moved");
        }
        return stopped(namespace) > 0;
    }

    /** A server that was down while all others got new addresses finds none of them, also in the control. */
    private static void reconnect(WatchedCluster cluster) {
        List<String> up =
                cluster.topology.pods().stream().filter(cluster.servers::up).toList();
        up.forEach(pod -> cluster.servers.personMeets(up.get(0), cluster.servers.ip(pod)));
    }

    private static void endHold(RandomDisruptions ours, Map<String, String> held) {
        if (held.isEmpty()) {
            ours.story.add("Kubernetes itself waits for a crashing pod, which is repaired");
            ours.workloads.repairAll();
            return;
        }
        Administrator person = new Administrator(ours.namespace, ours.workloads);
        ours.story.add(held.entrySet().stream()
                .flatMap(hold -> person.follow(hold.getKey(), hold.getValue()).stream())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no refusal names a way out: " + held)));
    }

    /** Returns true when all programs have finished, and false when no pod has stopped for long. */
    private static boolean runToStandstill(RandomDisruptions run) {
        int idle = 0;
        while (!run.finished() && idle < STANDSTILL) {
            int before = stopped(run.namespace);
            run.namespace.second();
            idle = stopped(run.namespace) == before ? idle + 1 : 0;
        }
        return run.finished();
    }

    /** A tool that uncordons between its attempts may evict the same pod for ever, which is no progress. */
    private static int stopped(SharedNamespace namespace) {
        List<String> all = namespace.pods.scheduler().evictions();
        return all.stream()
                .distinct()
                .mapToInt(pod -> Math.min(4, Collections.frequency(all, pod)))
                .sum();
    }

    private static int failovers(SharedNamespace namespace) {
        return namespace.clusters().stream()
                .mapToInt(cluster -> cluster.handovers().size())
                .sum();
    }
}
