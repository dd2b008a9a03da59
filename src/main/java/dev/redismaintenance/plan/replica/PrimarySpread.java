package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds failovers after which no worker or zone has so many primaries that its loss would end the majority.
 *
 * <p>This is a bipartite matching of shards and workers, solved with shortest augmenting paths: an overloaded worker
 * passes a shard to a second worker. If the second worker is full, it passes one of its own shards to a third worker,
 * and so on. The search finds a solution whenever a solution exists. The failovers of a path are carried out from its
 * end, so that no step overloads a worker. Each step lowers the number of excess primaries or shortens the shortest
 * path, so planning again after every step terminates.
 */
public final class PrimarySpread {
    private final int most;
    private final FailureDomain domain;
    private final Function<Member, List<Member>> eligible;
    private final Map<NodeId, List<Member>> candidates = new HashMap<>();
    /**
     * For each worker or zone, the shards whose primary is planned there. A shard is identified by its present primary.
     */
    private final Map<String, List<Member>> shards = new TreeMap<>();

    /** A planned failover from the present primary of a shard to one of its replicas. */
    public record Failover(Member from, Member to) {}

    private record Edge(String source, String target, Failover failover) {}

    private PrimarySpread(List<Member> voters, Function<Member, List<Member>> eligible, FailureDomain domain) {
        this.domain = domain;
        this.most = WorkerLoss.mostPrimaries(voters.size());
        this.eligible = eligible;
        voters.forEach(
                voter -> domain.of(voter).ifPresent(machine -> on(machine).add(voter)));
    }

    /**
     * Returns the next failover, or empty if none is needed or if no choice of roles is enough.
     *
     * @param eligible returns the replicas that may take over from a primary, the preferred replica first
     */
    public static Optional<Failover> next(List<Member> voters, Function<Member, List<Member>> eligible) {
        return next(voters, eligible, FailureDomain.WORKER);
    }

    public static Optional<Failover> next(
            List<Member> voters, Function<Member, List<Member>> eligible, FailureDomain domain) {
        return new PrimarySpread(voters, eligible, domain).solve();
    }

    /**
     * Returns how many primaries too many the workers or zones would still have after the best possible failovers. A
     * worker or zone has too many primaries if its loss would leave no majority.
     */
    public static int excess(List<Member> voters, Function<Member, List<Member>> eligible, FailureDomain domain) {
        PrimarySpread spread = new PrimarySpread(voters, eligible, domain);
        spread.solve();
        return spread.shards.values().stream()
                .mapToInt(there -> Math.max(0, there.size() - spread.most))
                .sum();
    }

    private Optional<Failover> solve() {
        List<Failover> plan = new ArrayList<>();
        while (!overloaded().isEmpty()) {
            List<Edge> path = shortestPath();
            if (path.isEmpty()) {
                return Optional.empty();
            }
            for (Edge edge : path) {
                on(edge.source())
                        .removeIf(shard ->
                                shard.id().equals(edge.failover().from().id()));
                on(edge.target()).add(edge.failover().from());
                plan.add(edge.failover());
            }
        }
        return plan.stream().findFirst();
    }

    /**
     * Returns the edges from a worker with room back to an overloaded worker, or an empty list if there is no such
     * path.
     */
    private List<Edge> shortestPath() {
        Deque<String> open = new ArrayDeque<>(overloaded());
        Set<String> seen = new HashSet<>(open);
        Map<String, Edge> reachedBy = new HashMap<>();
        while (!open.isEmpty()) {
            for (Edge edge : edgesFrom(open.poll())) {
                if (seen.add(edge.target())) {
                    reachedBy.put(edge.target(), edge);
                    open.add(edge.target());
                }
                if (on(edge.target()).size() < most) {
                    return Stream.iterate(edge, e -> e != null, e -> reachedBy.get(e.source()))
                            .toList();
                }
            }
        }
        return List.of();
    }

    private List<Edge> edgesFrom(String machine) {
        return on(machine).stream()
                .flatMap(primary -> candidates.computeIfAbsent(primary.id(), id -> candidatesOf(primary)).stream()
                        .map(to -> new Edge(machine, domain.of(to).orElseThrow(), new Failover(primary, to))))
                .toList();
    }

    /**
     * Returns the nodes that could be the shard's primary. The present primary is among them, because the search can
     * take back a failover that it has planned earlier.
     */
    private List<Member> candidatesOf(Member primary) {
        return Stream.concat(eligible.apply(primary).stream(), Stream.of(primary))
                .filter(m -> m.machine().isPresent())
                .toList();
    }

    private List<String> overloaded() {
        return shards.entrySet().stream()
                .filter(e -> e.getValue().size() > most)
                .map(Map.Entry::getKey)
                .toList();
    }

    private List<Member> on(String machine) {
        return shards.computeIfAbsent(machine, m -> new ArrayList<>());
    }
}
