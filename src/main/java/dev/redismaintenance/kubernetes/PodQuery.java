package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects pods of a namespace by name, controller, IP address or worker. The operator normally caches only pods that
 * look like Redis servers, but a query finds other pods too.
 *
 * @param fresh the subset of {@code names} that is read from the API server instead of the informer's cache
 * @param controllers selects the pods of these controllers
 * @param addresses selects the pods with these IPs
 * @param machines selects the pods on these workers
 * @param all selects every pod, which is expensive in a big namespace
 */
public record PodQuery(
        Set<String> names,
        Set<String> fresh,
        Set<Reach.Controller> controllers,
        Set<String> addresses,
        Set<String> machines,
        boolean all) {
    public static final PodQuery NONE = new PodQuery(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), false);
    public static final PodQuery ALL = new PodQuery(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), true);

    public PodQuery {
        names = Set.copyOf(names);
        fresh = Set.copyOf(fresh);
        controllers = Set.copyOf(controllers);
        addresses = Set.copyOf(addresses);
        machines = Set.copyOf(machines);
    }

    public static PodQuery named(Collection<String> names) {
        return new PodQuery(Set.copyOf(names), Set.of(), Set.of(), Set.of(), Set.of(), false);
    }

    /** Returns a query that reads these pods from the API server, at the cost of one request for each name. */
    public static PodQuery fresh(Collection<String> names) {
        return new PodQuery(Set.copyOf(names), Set.copyOf(names), Set.of(), Set.of(), Set.of(), false);
    }

    public static PodQuery ownedBy(Collection<Reach.Controller> controllers) {
        return new PodQuery(Set.of(), Set.of(), Set.copyOf(controllers), Set.of(), Set.of(), false);
    }

    public static PodQuery at(Collection<String> addresses) {
        return new PodQuery(Set.of(), Set.of(), Set.of(), Set.copyOf(addresses), Set.of(), false);
    }

    public static PodQuery on(String machine) {
        return new PodQuery(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(machine), false);
    }

    /** Returns a query for all pods that this query or the other query selects. */
    public PodQuery and(PodQuery other) {
        return new PodQuery(
                union(names, other.names),
                union(fresh, other.fresh),
                union(controllers, other.controllers),
                union(addresses, other.addresses),
                union(machines, other.machines),
                all || other.all);
    }

    public boolean matches(PodFacts pod) {
        return all
                || names.contains(pod.name())
                || pod.reach().controller().filter(controllers::contains).isPresent()
                || addresses.stream().anyMatch(pod::at)
                || pod.kubernetesNode().filter(machines::contains).isPresent();
    }

    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        return Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet());
    }
}
