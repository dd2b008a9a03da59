package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.plan.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that workers are drained in parallel unless they have a shard in common. Only a real eviction request makes
 * another worker wait.
 */
class WorkersTogetherTest {
    private static final Topology SAMPLE = SimulatedNamespace.pairs(0, 2, 1, 0, 2, 1);

    /** worker-0 and worker-1 each have a copy of the first shard, and have no other shard in common. */
    private static final Topology COMMON_SHARD = SimulatedNamespace.pairs(0, 1, 2, 3, 3, 2);

    @Test
    void two_workers_without_a_common_shard_are_released_at_the_same_time() {
        SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 2, 1, 3, 2, 0, 3, 1, 4, 5));
        Activities activities = new Activities(namespace);

        namespace.start(activities.drainAgainstBudget("worker-0"));
        namespace.start(activities.drainAgainstBudget("worker-1"));

        namespace.within(
                25,
                "both workers are released",
                () -> Stream.of("worker-0", "worker-1")
                        .allMatch(worker -> namespace.isReleased(worker)
                                && namespace.on(worker).stream().allMatch(namespace::isDrainable)));
        assertFalse(namespace.cluster("cache").slotsMoved());
    }

    @Test
    void the_second_of_two_workers_with_a_common_shard_waits_and_names_the_shard() {
        SimulatedNamespace namespace = new SimulatedNamespace(COMMON_SHARD);
        Activities activities = new Activities(namespace);
        Activity held = activities.drainAgainstBudget("worker-0");
        namespace.start(held);
        namespace.within(20, "the first worker is released", () -> namespace.isReleased("worker-0"));

        namespace.start(activities.drain("worker-1"));
        namespace.seconds(10);

        Condition ready = namespace
                .condition("worker-1", ConditionType.Ready)
                .orElseThrow(() -> new AssertionError("the second worker has no maintenance\n" + namespace));
        assertEquals(Reason.WaitingForTurn.name(), ready.getReason(), ready.getMessage());
        assertTrue(ready.getMessage().contains("the shard of cache-3 too few copies"), ready.getMessage());

        namespace.cancel(held);
        namespace.start(activities.drain("worker-0"));
        finishWithoutMigration(namespace);
    }

    @Test
    void two_drains_with_a_common_shard_that_begin_together_both_finish() {
        SimulatedNamespace namespace = new SimulatedNamespace(COMMON_SHARD);
        Activities activities = new Activities(namespace);

        namespace.start(activities.drain("worker-0"));
        namespace.start(activities.drain("worker-1"));

        finishWithoutMigration(namespace);
    }

    /**
     * Provokes a deadlock of two drains. In the cluster {@code cache}, the drain of worker-0 asks first, so worker-1
     * has to wait. In the cluster {@code queue}, it is the other way round.
     */
    @Test
    void two_drains_finish_when_each_came_first_in_one_of_two_clusters() {
        SimulatedNamespace namespace = new SimulatedNamespace(COMMON_SHARD, SimulatedNamespace.pairs(1, 0, 2, 3, 3, 2));
        Activities activities = new Activities(namespace);
        namespace.pods.cordon("worker-0");
        namespace.pods.cordon("worker-1");
        assertFalse(namespace.stop("cache-0", Disruption.Kind.EVICTION));
        assertFalse(namespace.stop("queue-0", Disruption.Kind.EVICTION));
        namespace.seconds(10);

        namespace.start(activities.drain("worker-0"));
        namespace.start(activities.drain("worker-1"));

        finishWithoutMigration(namespace);
    }

    private static void finishWithoutMigration(SimulatedNamespace namespace) {
        namespace.finishActivities(90);
        namespace.pods.uncordon("worker-0");
        namespace.pods.uncordon("worker-1");
        namespace.finish(200);
        namespace
                .clusters()
                .forEach(cluster -> assertFalse(cluster.slotsMoved(), "slots of " + cluster.name + " have moved"));
    }

    @Test
    void two_workers_with_a_removal_taint_and_no_eviction_cause_no_failover_after_the_first_ones() {
        SimulatedNamespace namespace = new SimulatedNamespace(SAMPLE);
        WatchedCluster cluster = namespace.cluster("cache");
        namespace.taint("worker-0");
        namespace.taint("worker-1");
        namespace.seconds(25);
        List<WatchedCluster.Handover> first = cluster.handovers();
        assertFalse(first.isEmpty());

        namespace.seconds(400);

        assertEquals(first, cluster.handovers());
        assertFalse(cluster.slotsMoved());
    }

    /** The Vertical Pod Autoscaler asks for all outdated pods once a minute. */
    @Test
    void evictions_of_all_pods_once_a_minute_cause_no_handover_that_is_undone_before_its_pod_is_evicted() {
        SimulatedNamespace namespace = new SimulatedNamespace(SAMPLE);
        WatchedCluster cluster = namespace.cluster("cache");

        namespace.start(new Activities(namespace).evict(cluster.topology.pods(), 60));
        namespace.finish(1800);

        Set<String> demoted = new HashSet<>();
        for (WatchedCluster.Handover handover : cluster.handovers()) {
            assertFalse(
                    demoted.contains(handover.toUid()),
                    () -> handover.to() + " got its role back unused: " + cluster.handovers());
            demoted.add(handover.fromUid());
        }
        assertFalse(cluster.slotsMoved());
    }
}
