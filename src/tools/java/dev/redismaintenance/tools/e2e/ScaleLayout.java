package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The clusters of a {@link ScaleTrial}. Each shard has a primary and one replica, and each worker has the same share of
 * both.
 */
enum ScaleLayout {
    SAMPLE(1, 6, 3),
    FOUR_CLUSTERS(4, 6, 3),
    FIVE_CLUSTERS(5, 6, 3),
    LARGE(1, 30, 3),
    SIX_WORKERS(1, 12, 6);

    private final int clusters;
    private final int podsPerCluster;
    private final int workers;

    ScaleLayout(int clusters, int podsPerCluster, int workers) {
        this.clusters = clusters;
        this.podsPerCluster = podsPerCluster;
        this.workers = workers;
    }

    List<String> clusterNames() {
        return IntStream.range(0, clusters)
                .mapToObj(i -> "cache-" + (char) ('a' + i))
                .toList();
    }

    int podsPerCluster() {
        return podsPerCluster;
    }

    int pods() {
        return clusters * podsPerCluster;
    }

    int workers() {
        return workers;
    }
}
