package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests which pods are kept from stopping when no operator pod answers the webhook call. The operator runs against a
 * simulated cluster.
 */
class FailClosedTest {
    private static final Set<FailClosedWorkload> CACHE =
            Set.of(new FailClosedWorkload(InMemoryKubernetes.NAMESPACE, "cache", true));

    private final SimulatedNamespace namespace = new SimulatedNamespace(
            SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0), SimulatedNamespace.pairs(3, 4, 4, 5, 5, 3));

    FailClosedTest() {
        namespace.operators.failOpen(() -> false);
        namespace.cluster("cache").topology.machines().forEach(namespace.pods.scheduler()::bind);
    }

    @Test
    void the_cluster_of_a_drained_worker_fails_closed_until_the_maintenance_of_a_person_has_ended() {
        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-0"));
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        assertEquals(CACHE, namespace.operators.failingClosed());

        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.finishActivities(30);
        namespace.operators.kill(0);
        for (int second = 0; second < 30; second++) {
            namespace.second();
            assertEquals(CACHE, namespace.operators.failingClosed());
        }

        namespace.kubernetes.delete("patch");
        namespace.finish(120);
    }

    @Test
    void a_maintenance_that_is_switched_off_and_restored_keeps_no_pod() {
        namespace.kubernetes.apply("patch", "cache-0", spec -> {});
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        assertEquals(CACHE, namespace.operators.failingClosed());

        namespace.kubernetes.apply("patch", "cache-0", spec -> spec.setMode(Mode.Off));

        namespace.within(
                60,
                "no pod fails closed",
                () -> namespace.operators.failingClosed().isEmpty());
        assertEquals(Map.of(), namespace.pods.marks());
    }

    @Test
    void a_dry_run_keeps_no_pod() {
        namespace.kubernetes.apply("preview", "cache-0", spec -> spec.setDryRun(true));

        namespace.seconds(10);

        assertEquals(Set.of(), namespace.operators.failingClosed());
    }
}
