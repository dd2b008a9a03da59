package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.NodeMaintenance;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PodStopsTest {
    private static final List<String> STOPPED = List.of("the held pod cache-0 has stopped");
    private static final Pod RUNNING = new PodBuilder()
            .withNewMetadata()
            .withName("cache-0")
            .withUid("first")
            .endMetadata()
            .withNewStatus()
            .addNewContainerStatus()
            .withNewState()
            .withNewRunning()
            .endRunning()
            .endState()
            .endContainerStatus()
            .endStatus()
            .build();

    private final PodStops stops = new PodStops();

    @Test
    void a_running_pod_without_the_label_is_reported_once() {
        stops.onUpdate(RUNNING, terminating(RUNNING));
        stops.onDelete(terminating(RUNNING), false);
        assertEquals(STOPPED, stops.whileHeld());
    }

    @Test
    void a_pod_that_vanishes_is_reported() {
        stops.onDelete(RUNNING, true);
        assertEquals(STOPPED, stops.whileHeld());
    }

    @Test
    void a_pod_that_is_replaced_between_two_lists_is_reported() {
        stops.onUpdate(
                RUNNING,
                RUNNING.edit().editMetadata().withUid("second").endMetadata().build());
        assertEquals(STOPPED, stops.whileHeld());
    }

    @Test
    void a_released_pod_may_stop_and_lose_its_label_afterwards() {
        Pod released = RUNNING.edit()
                .editMetadata()
                .addToLabels(ClusterWatch.DRAINABLE, "true")
                .endMetadata()
                .build();
        stops.onUpdate(released, terminating(released));
        stops.onUpdate(terminating(released), terminating(RUNNING));
        stops.onDelete(terminating(RUNNING), false);
        assertEquals(List.of(), stops.whileHeld());
    }

    @Test
    void a_pod_that_does_not_run_may_stop() {
        Pod pending = RUNNING.edit().withNewStatus().endStatus().build();
        stops.onUpdate(pending, terminating(pending));
        assertEquals(List.of(), stops.whileHeld());
    }

    @Test
    void an_eviction_by_the_operator_excuses_only_the_pod_with_that_uid() {
        stops.onUpdate(RUNNING, terminating(RUNNING));
        stops.noteEvictionsOf(maintenanceThatEvicted("earlier"));
        assertEquals(STOPPED, stops.whileHeld());
        stops.noteEvictionsOf(maintenanceThatEvicted("first"));
        assertEquals(List.of(), stops.whileHeld());
    }

    private static NodeMaintenance maintenanceThatEvicted(String uid) {
        NodeMaintenance maintenance = new NodeMaintenance();
        maintenance
                .getMetadata()
                .setAnnotations(
                        Map.of("redis-maintenance.dev/evicted", "RETURN/cache-0/" + uid + "/2026-01-02T04:57:40Z"));
        return maintenance;
    }

    private static Pod terminating(Pod pod) {
        return pod.edit()
                .editMetadata()
                .withDeletionTimestamp("2026-01-02T04:57:40Z")
                .endMetadata()
                .build();
    }
}
