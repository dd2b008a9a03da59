package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.server.ServerException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the operator wakes the StatefulSet controller during a held update. The controller pauses for minutes
 * after refusals, and only a change of a pod wakes it.
 */
class UpdateRemindersTest {
    private static final String POD = "cache-0";

    private final SingleCluster cluster = SingleCluster.ofThreeWorkers();

    @BeforeEach
    void holdAnUpdate() {
        cluster.world.cluster.trouble(POD, ServerException.Kind.AuthenticationFailed, "WRONGPASS");
        cluster.world.pods.template("v2");
        assertTrue(cluster.ask(POD, Disruption.Kind.CONTROLLER_DELETION, false).isPresent());
    }

    private Optional<StopRequest> request() {
        return cluster.world.pods.find(POD).orElseThrow().leave().request();
    }

    @Test
    void a_held_pod_changes_twice_a_minute_and_one_event_names_the_present_cause() {
        Set<StopRequest> versions = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            cluster.second();

            versions.add(request().orElseThrow());
        }

        assertEquals(4, versions.size());
        List<Kubernetes.Event> events =
                List.copyOf(cluster.world.kubernetes.controllerEvents().keySet());
        assertEquals(
                List.of("UpdateHeld"),
                events.stream().map(Kubernetes.Event::reason).toList());
        assertTrue(
                events.get(0).message().contains("AuthenticationFailed"),
                events.get(0).message());
    }

    @Test
    void a_pod_that_is_no_longer_protected_changes_at_once() {
        cluster.namespace.protect(false);
        cluster.second();

        assertEquals(Optional.empty(), request());
    }
}
