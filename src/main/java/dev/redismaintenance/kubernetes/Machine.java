package dev.redismaintenance.kubernetes;

import java.util.Optional;
import java.util.Set;

/**
 * A Kubernetes Node, as far as it tells whether it is about to go.
 *
 * @param cordoned by whomsoever
 * @param holders  the maintenances, as {@code namespace/name}, for which this operator keeps it cordoned; none where somebody else does
 * @param removal  what announces its removal, in words, such as a taint of an autoscaler
 * @param declined namespaces in which a person has ended the automatic maintenance for the present cordon
 */
public record Machine(
        String name, boolean cordoned, Set<String> holders, Optional<String> removal, Set<String> declined) {
    public Machine {
        holders = Set.copyOf(holders);
        declined = Set.copyOf(declined);
    }
}
