package dev.redismaintenance.kubernetes;

import java.util.Optional;
import java.util.Set;

/**
 * The signs that a Kubernetes Node is about to be drained or removed.
 *
 * @param cordoned whether anybody has cordoned it
 * @param holders  the maintenances, as {@code namespace/name}, for which this operator has cordoned it; empty for another's cordon
 * @param removal  a description of what announces its removal, such as a taint of an autoscaler
 * @param declined namespaces in which a person has ended the automatic maintenance for the present cordon
 */
public record Machine(
        String name, boolean cordoned, Set<String> holders, Optional<String> removal, Set<String> declined) {
    public Machine {
        holders = Set.copyOf(holders);
        declined = Set.copyOf(declined);
    }
}
