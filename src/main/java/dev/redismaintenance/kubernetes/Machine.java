package dev.redismaintenance.kubernetes;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The signs that a Kubernetes Node is about to be drained or removed.
 *
 * @param cordoned whether anybody has cordoned it
 * @param holders  the maintenances, as {@code namespace/name}, for which this operator has cordoned it; empty for another's cordon
 * @param removal  a description of what announces its removal, such as a taint of an autoscaler
 * @param declined namespaces in which a person has ended the automatic maintenance for the present cordon
 * @param deadline whoever removes it waits only for minutes
 * @param forced   it then goes down whether or not its pods have left, as after the notice of a spot instance
 */
public record Machine(
        String name,
        boolean cordoned,
        Set<String> holders,
        Optional<String> removal,
        Set<String> declined,
        boolean deadline,
        boolean forced) {
    public Machine {
        holders = Set.copyOf(holders);
        declined = Set.copyOf(declined);
    }

    public Machine(String name, boolean cordoned, Set<String> holders, Optional<String> removal, Set<String> declined) {
        this(name, cordoned, holders, removal, declined, false, false);
    }

    /** Returns whether an eviction from this Node counts as a drain. */
    public boolean isLeaving() {
        return cordoned || removal.isPresent();
    }

    /** Returns the names of the Nodes that are cordoned or marked for removal. */
    public static Set<String> leaving(List<Machine> machines) {
        return machines.stream().filter(Machine::isLeaving).map(Machine::name).collect(Collectors.toSet());
    }
}
