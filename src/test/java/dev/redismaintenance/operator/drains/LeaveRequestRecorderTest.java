package dev.redismaintenance.operator.drains;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.FreshWorkers;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.World;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaveRequestRecorderTest {
    private final World world = new World(Topology.of(3, 1, 0));

    @Test
    void an_eviction_from_a_leaving_worker_is_recorded_as_a_drain() {
        assertEquals(Optional.of(LeaveRequest.Kind.Drain), recordedEviction(worker -> true));
    }

    @Test
    void an_eviction_is_still_recorded_if_its_worker_cannot_be_read() {
        FreshWorkers unreadable = worker -> {
            throw new KubernetesException("the API server does not answer", false, null);
        };
        assertEquals(Optional.of(LeaveRequest.Kind.Eviction), recordedEviction(unreadable));
    }

    private Optional<LeaveRequest.Kind> recordedEviction(FreshWorkers workers) {
        new LeaveRequestRecorder(world.kubernetes, workers, Runnable::run, world.clock())
                .record("cache", pod(), LeaveRequest.Kind.Eviction);
        return pod().leave().request().map(LeaveRequest::kind);
    }

    private PodFacts pod() {
        return world.pods.find("cache-3").orElseThrow();
    }
}
