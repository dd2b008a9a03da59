package dev.redismaintenance.kubernetes;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes whether a worker (a Kubernetes Node) is about to be drained or removed.
 *
 * @param cordoned whether anybody has cordoned the worker
 * @param holders the maintenances, as {@code namespace/name}, for which this operator has cordoned the worker; empty if
 *     somebody else has cordoned it
 * @param removal describes what announces the removal of the worker, such as a taint of an autoscaler
 * @param declined the namespaces in which a person has ended the automatic maintenance for the present cordon
 * @param deadline whether the program that removes the worker waits only minutes for the pods to be evicted
 * @param forced whether the worker goes down after that deadline even if it still has pods, as a spot instance does
 */
public record WorkerDrainState(
        String name,
        boolean cordoned,
        Set<String> holders,
        Optional<String> removal,
        Set<String> declined,
        boolean deadline,
        boolean forced) {
    public WorkerDrainState {
        holders = Set.copyOf(holders);
        declined = Set.copyOf(declined);
    }

    public WorkerDrainState(
            String name, boolean cordoned, Set<String> holders, Optional<String> removal, Set<String> declined) {
        this(name, cordoned, holders, removal, declined, false, false);
    }

    /**
     * Returns whether the Node is cordoned or marked for removal. The operator treats an eviction from it as a drain.
     */
    public boolean isLeaving() {
        return cordoned || removal.isPresent();
    }

    /** Returns the names of the Nodes that are cordoned or marked for removal. */
    public static Set<String> leaving(List<WorkerDrainState> machines) {
        return machines.stream()
                .filter(WorkerDrainState::isLeaving)
                .map(WorkerDrainState::name)
                .collect(Collectors.toSet());
    }
}
