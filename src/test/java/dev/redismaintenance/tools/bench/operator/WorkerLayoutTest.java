package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkerLayoutTest {
    @Test
    void half_of_the_pods_on_the_worker_are_primaries() {
        assertEquals(List.of(1, 1), primariesAndReplicas(WorkerLayout.SMALL));
        assertEquals(List.of(5, 5), primariesAndReplicas(new WorkerLayout(1, 120, 10)));
        assertEquals(List.of(10, 10), primariesAndReplicas(new WorkerLayout(20, 6, 1)));
    }

    @Test
    void the_copies_of_a_shard_are_on_different_workers() {
        List<String> workers = new WorkerLayout(1, 120, 10).workers(0);
        IntStream.range(0, 60).forEach(shard -> assertNotEquals(workers.get(shard), workers.get(60 + shard)));
    }

    @Test
    void a_size_that_cannot_be_laid_out_is_refused() {
        assertThrows(IllegalArgumentException.class, () -> new WorkerLayout(1, 7, 1));
        assertThrows(IllegalArgumentException.class, () -> new WorkerLayout(1, 6, 4));
        assertThrows(IllegalArgumentException.class, () -> new WorkerLayout(0, 6, 1));
    }

    private static List<Integer> primariesAndReplicas(WorkerLayout layout) {
        return List.of(onTheWorker(layout, 0), onTheWorker(layout, layout.shards()));
    }

    private static int onTheWorker(WorkerLayout layout, int first) {
        return IntStream.range(0, layout.clusters())
                .map(cluster -> Collections.frequency(
                        layout.workers(cluster).subList(first, first + layout.shards()), WorkerLayout.WORKER))
                .sum();
    }
}
