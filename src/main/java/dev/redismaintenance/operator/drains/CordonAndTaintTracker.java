package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks which Kubernetes Nodes are cordoned or marked for removal, and since when this process has seen that. */
final class CordonAndTaintTracker {
    private final Kubernetes kubernetes;
    private final Set<DrainSettings.Trigger> triggers;
    private final Clock clock;
    private final Map<String, Instant> since = new HashMap<>();

    CordonAndTaintTracker(Kubernetes kubernetes, Set<DrainSettings.Trigger> triggers, Clock clock) {
        this.kubernetes = kubernetes;
        this.triggers = triggers;
        this.clock = clock;
    }

    /**
     * Records the present state of the workers, and returns the names of the workers that are cordoned or marked for
     * removal.
     */
    Set<String> see(List<WorkerDrainState> machines) {
        Set<String> leaving = WorkerDrainState.leaving(machines);
        since.keySet().retainAll(leaving);
        leaving.forEach(name -> since.putIfAbsent(name, clock.instant()));
        return leaving;
    }

    Duration since(WorkerDrainState machine) {
        return Duration.between(since.getOrDefault(machine.name(), clock.instant()), clock.instant());
    }

    /**
     * Returns a text that says how the worker is marked for removal. Returns empty if the worker is not marked, or if
     * the settings do not let a removal start a maintenance.
     */
    Optional<String> removal(WorkerDrainState m) {
        return m.removal()
                .filter(r -> triggers.contains(DrainSettings.Trigger.Removal))
                .map(r -> "worker " + m.name() + " " + r);
    }

    /** Returns why the worker needs an automatic maintenance in this namespace, or empty if it needs none. */
    Optional<String> why(WorkerDrainState m, String namespace) throws KubernetesException {
        if (removal(m).isPresent()) {
            return removal(m);
        }
        return triggers.contains(DrainSettings.Trigger.Cordon) && m.cordoned() && cordonedByOthers(m, namespace)
                ? Optional.of("worker " + m.name() + " was cordoned")
                : Optional.empty();
    }

    /**
     * Returns whether the worker's cordon should start an automatic maintenance in this namespace. It should if someone
     * else has cordoned the worker, or if the operator has done so for a manual maintenance in another namespace.
     * Cordons for automatic maintenances are ignored, or those of two namespaces would keep each other running for
     * ever.
     */
    private boolean cordonedByOthers(WorkerDrainState m, String namespace) throws KubernetesException {
        if (m.holders().isEmpty()) {
            return true;
        }
        for (String holder : m.holders()) {
            String[] names = holder.split("/", 2);
            if (names.length == 2 && !names[0].equals(namespace) && isManual(names[0], names[1])) {
                return true;
            }
        }
        return false;
    }

    private boolean isManual(String namespace, String name) throws KubernetesException {
        try {
            return kubernetes.maintenances(namespace).stream()
                    .filter(m -> m.getMetadata().getName().equals(name))
                    .anyMatch(m -> !AutomaticMaintenance.is(m));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            // This operator is forbidden to read the namespace whose maintenance has cordoned the worker, so another
            // installation has set the cordon. Treat it like any other drain.
            return true;
        }
    }
}
