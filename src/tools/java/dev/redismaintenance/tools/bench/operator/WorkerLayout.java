package dev.redismaintenance.tools.bench.operator;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Says which pods run on the maintained worker. These pods belong to different shards, and every second pod is a
 * primary. Each shard has one replica, and never has both copies on one worker.
 *
 * @param servers the number of servers in each cluster
 * @param pods the number of pods that each cluster has on the maintained worker
 */
record WorkerLayout(int clusters, int servers, int pods) {
    static final String WORKER = "worker-1";
    static final int WORKERS = 4;
    static final WorkerLayout SMALL = new WorkerLayout(1, 6, 2);

    WorkerLayout {
        if (clusters < 1 || servers < 6 || servers % 2 != 0 || pods < 1 || pods > servers / 2) {
            throw new IllegalArgumentException(
                    clusters + " clusters of " + servers + " servers, with " + pods + " pods on the worker: "
                            + "a cluster needs an even number of at least 6 servers, and from one to half of them on the worker");
        }
    }

    int shards() {
        return servers / 2;
    }

    int maintainedPods() {
        return clusters * pods;
    }

    /**
     * Returns the worker of each pod of a cluster: first the workers of the primaries, then the workers of their
     * replicas.
     */
    List<String> workers(int cluster) {
        return IntStream.range(0, servers)
                .mapToObj(ordinal -> worker(cluster, ordinal % shards(), ordinal / shards()))
                .toList();
    }

    /** @param copy 0 for the primary, 1 for the replica */
    private String worker(int cluster, int shard, int copy) {
        boolean maintained = shard < pods && (cluster * pods + shard) % 2 == copy;
        return maintained ? WORKER : "worker-" + (2 + (shard + copy) % (WORKERS - 1));
    }

    String description() {
        return (clusters == 1 ? "one cluster" : clusters + " clusters") + " of " + servers + " servers";
    }
}
