package dev.redismaintenance.plan.machine;

import java.util.Set;

/**
 * Holds the simulated maintenance steps for the pods that one cluster has on a worker.
 *
 * @param pods all pods of the cluster, on any worker
 */
public record ClusterRehearsal(Set<String> pods, WorkerRehearsal rehearsal) {
    public ClusterRehearsal {
        pods = Set.copyOf(pods);
    }
}
