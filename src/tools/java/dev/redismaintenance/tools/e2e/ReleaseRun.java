package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;

/**
 * What the steps of one {@link ReleaseCase} work with.
 *
 * @param cluster the case's cluster, which its steps create
 */
record ReleaseRun(
        KubernetesClient client,
        Options options,
        Installation installation,
        MaintenanceHistory history,
        ReleaseCluster cluster) {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    Evictions evictions() {
        return new Evictions(client);
    }

    void requireHeld(String pod, Duration time, String because) {
        evictions().requireHeld(cluster.pod(pod), time, because);
    }

    /**
     * Evicts the pod after the case has repaired the fault, to show that the hold has ended. Then checks that nothing
     * is lost.
     */
    void evictAndFinish(String pod) {
        evictions().untilGone(List.of(cluster.pod(pod)), TIMEOUT);
        finish();
    }

    /**
     * Fails unless the cluster becomes healthy and has all its keys, with no NodeMaintenance left and no pod still
     * marked as safe to stop.
     */
    void finish() {
        cluster.awaitHealthy();
        Polling.untilNothing("the end of all maintenances", TIMEOUT, () -> history.remaining(cluster.name));
        Polling.untilNothing(
                "the end of all releases",
                TIMEOUT,
                () -> cluster.servers().pods().stream()
                        .filter(PodStops::released)
                        .map(pod -> pod.getMetadata().getName())
                        .findFirst());
        cluster.awaitHealthy();
        cluster.requireAllKeys();
    }

    ReleaseRun on(ReleaseCluster other) {
        return new ReleaseRun(client, options, installation, history, other);
    }
}
