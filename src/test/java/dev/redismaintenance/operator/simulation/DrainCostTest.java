package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.tier.Variants;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests how many calls the operator pods make during a drain. */
class DrainCostTest {

    private final List<CallCounter> processes = new ArrayList<>();
    private SimulatedNamespace namespace;

    private void start(int shards) {
        int[] workers = IntStream.range(0, 2 * shards)
                .map(pod -> (pod / 2 + pod % 2) % 3)
                .toArray();
        namespace = new SimulatedNamespace(SimulatedNamespace.pairs(workers));
        namespace.lives(() -> {
            processes.add(new CallCounter(0));
            return processes.get(processes.size() - 1);
        });
        namespace.operators.replicas(2);
    }

    private long calls(int process, String name) {
        return processes.get(process).calls().stream()
                .filter(call -> call.split(" ")[0].equals(name))
                .count();
    }

    @ParameterizedTest
    @Variants({"3", "24"})
    void a_pod_that_leaves_and_returns_costs_a_dozen_statuses_in_a_cluster_of_any_size(int shards) {
        start(shards);
        int pods = namespace.on("worker-0").size();

        namespace.start(new Activities(namespace).reboot("worker-0", 10));
        namespace.finish(300);

        long statuses = calls(0, "writeStatus") + calls(1, "writeStatus");
        assertTrue(statuses <= 12L * (pods + 1), statuses + " statuses for " + pods + " pods and their worker");
        long records = calls(0, "recordProgress") + calls(1, "recordProgress");
        assertTrue(
                records <= 10L * (pods + 1), records + " records of progress for " + pods + " pods and their worker");
    }

    @Test
    void the_notes_on_the_return_of_sixteen_pods_take_fewer_writes_than_there_are_pods() {
        start(24);
        int pods = namespace.on("worker-0").size();
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.finishActivities(60);
        namespace.seconds(10);
        long before = calls(0, "annotateMaintenance") + calls(1, "annotateMaintenance");

        namespace.pods.uncordon("worker-0");
        namespace.finish(300);

        long notes = calls(0, "annotateMaintenance") + calls(1, "annotateMaintenance") - before;
        assertEquals(pods, namespace.on("worker-0").size());
        assertTrue(notes < pods, notes + " writes for " + pods + " pods");
    }

    @Test
    void a_step_that_does_not_pass_is_in_the_status_after_ten_seconds() {
        start(3);
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.finishActivities(30);
        namespace.pods.scheduler().startsIn("cache-0", 1000);
        namespace.seconds(10);

        namespace.pods.uncordon("worker-0");
        namespace.within(30, "its eviction", () -> !namespace.pods.exists("cache-0"));

        namespace.within(
                12,
                "the status names the wait",
                () -> namespace
                        .condition("worker-0", ConditionType.Ready)
                        .filter(ready -> ready.getMessage().contains("cache-0 was evicted"))
                        .isPresent());
    }

    @Test
    void the_second_operator_pod_asks_no_server_while_the_first_one_renews_the_lease() {
        start(3);
        holdReleasedPods();
        long before = calls(1, "report");

        namespace.seconds(30);

        assertEquals(before, calls(1, "report"));
    }

    @Test
    void the_second_operator_pod_withdraws_a_release_before_the_lease_of_a_frozen_one_has_expired() {
        start(3);
        holdReleasedPods();

        namespace.operators.get(0).freeze(true);
        namespace.cluster("cache").fail("cache-3");

        namespace.within(10, "the label is gone", () -> !namespace.isDrainable("cache-0"));
    }

    /**
     * Cordons worker-0, requests each eviction once, and waits until the operator allows the worker's pods to stop. The
     * pods stay, because nobody repeats the evictions.
     */
    private void holdReleasedPods() {
        namespace.pods.cordon("worker-0");
        namespace.on("worker-0").forEach(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
        namespace.within(30, "the release", () -> namespace.isReleased("worker-0"));
    }
}
