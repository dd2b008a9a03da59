package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.operator.resource.Automatic;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Which Kubernetes Nodes are about to go, as a namespace sees it, and since when? A new process begins to count anew. */
final class DrainSignals {
    private final Kubernetes kubernetes;
    private final Set<DrainSettings.Trigger> triggers;
    private final Clock clock;
    private final Map<String, Instant> since = new HashMap<>();

    DrainSignals(Kubernetes kubernetes, Set<DrainSettings.Trigger> triggers, Clock clock) {
        this.kubernetes = kubernetes;
        this.triggers = triggers;
        this.clock = clock;
    }

    /** @return the names of those that may be about to go */
    Set<String> see(List<Machine> machines) {
        Set<String> leaving = machines.stream()
                .filter(m -> m.cordoned() || m.removal().isPresent())
                .map(Machine::name)
                .collect(Collectors.toSet());
        since.keySet().retainAll(leaving);
        leaving.forEach(name -> since.putIfAbsent(name, clock.instant()));
        return leaving;
    }

    Duration since(Machine machine) {
        return Duration.between(since.getOrDefault(machine.name(), clock.instant()), clock.instant());
    }

    /** In words; empty where it stays. */
    Optional<String> why(Machine m, String namespace) throws KubernetesException {
        if (m.removal().isPresent() && triggers.contains(DrainSettings.Trigger.Removal)) {
            return m.removal().map(r -> "Kubernetes Node " + m.name() + " " + r);
        }
        return triggers.contains(DrainSettings.Trigger.Cordon) && m.cordoned() && byOthers(m, namespace)
                ? Optional.of("Kubernetes Node " + m.name() + " was cordoned")
                : Optional.empty();
    }

    /**
     * A machine that this operator has cordoned for a maintenance that a person wants in another namespace will go as well. Automatic
     * ones do not count, or those of two namespaces would keep each other going.
     */
    private boolean byOthers(Machine m, String namespace) throws KubernetesException {
        if (m.holders().isEmpty()) {
            return true;
        }
        for (String holder : m.holders()) {
            String[] names = holder.split("/", 2);
            if (names.length == 2 && !names[0].equals(namespace) && wanted(names[0], names[1])) {
                return true;
            }
        }
        return false;
    }

    private boolean wanted(String namespace, String name) throws KubernetesException {
        try {
            return kubernetes.maintenances(namespace).stream()
                    .filter(m -> m.getMetadata().getName().equals(name))
                    .anyMatch(m -> !Automatic.is(m));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            // of a namespace that another installation of this operator serves
            return true;
        }
    }
}
