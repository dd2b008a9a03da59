package dev.redismaintenance.operator.drains;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.UncachedWorkerCheck;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.World;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StopRequestRecorderTest {
    private final World world = new World(Topology.of(3, 1, 0));

    @Test
    void an_eviction_from_a_leaving_worker_is_recorded_as_a_drain() {
        assertEquals(Optional.of(StopRequest.Kind.Drain), recordedEviction(worker -> true));
    }

    @Test
    void an_eviction_is_still_recorded_if_its_worker_cannot_be_read() {
        UncachedWorkerCheck unreadable = worker -> {
            throw new KubernetesException("the API server does not answer", false, null);
        };
        assertEquals(Optional.of(StopRequest.Kind.Eviction), recordedEviction(unreadable));
    }

    private Optional<StopRequest.Kind> recordedEviction(UncachedWorkerCheck workers) {
        new StopRequestRecorder(world.kubernetes, workers, Runnable::run, world.clock())
                .record("cache", pod(), StopRequest.Kind.Eviction);
        return pod().leave().request().map(StopRequest::kind);
    }

    private PodFacts pod() {
        return world.pods.find("cache-3").orElseThrow();
    }
}
