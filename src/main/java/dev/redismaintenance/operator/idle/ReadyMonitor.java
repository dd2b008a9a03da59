package dev.redismaintenance.operator.idle;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks every second that {@code Ready} is still true, because people shut workers down on its word. A pass asks every server a dozen
 * questions. It would find the same again as long as the few relevant servers see the same cluster and nothing has changed in Kubernetes
 * about this cluster, so this class compares only that.
 */
public final class ReadyMonitor {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A pass at this interval finds what the readings do not show, such as a changed Secret or account. */
    private static final Duration FULL_CHECK = Duration.ofSeconds(60);

    private static final int MOST_SERVERS = 8;

    private final Kubernetes kubernetes;
    private final TopologyProbes probes;
    private final Map<WorkItem, Monitored> monitored = new ConcurrentHashMap<>();

    /** @param pods those whose changes count; empty if a change of any pod of the namespace does */
    public record Scope(Set<Endpoint> servers, Set<String> pods) {
        /** The NodeMaintenances of a worker's pods monitor the servers. */
        public static final Scope WORKER = new Scope(Set.of(), Set.of());

        /** A member that does not answer may return in a pod of any name. */
        public static Scope ofPod(Observation seen) {
            Situation s = seen.situation();
            Set<Endpoint> servers = relevantNodes(s)
                    .map(seen.endpoints()::get)
                    .filter(Objects::nonNull)
                    .limit(MOST_SERVERS)
                    .collect(Collectors.toSet());
            Stream<String> pods = Stream.concat(
                    s.view().all().stream().map(Member::name),
                    s.recorded().map(recorded -> recorded.placement().podName()).stream());
            boolean allAnswer = s.view().all().stream().allMatch(Member::reachable);
            return new Scope(servers, allAnswer ? pods.collect(Collectors.toSet()) : Set.of());
        }

        public Scope and(Scope other) {
            return new Scope(
                    union(servers, other.servers),
                    pods.isEmpty() || other.pods.isEmpty() ? Set.of() : union(pods, other.pods));
        }
    }

    /** @param version stays the same while nothing changes about the pods; empty if the informers cannot tell */
    private record Reading(Optional<Object> version, Map<Endpoint, String> answers) {}

    private record Monitored(Scope scope, AtomicReference<Optional<Reading>> last) {}

    public ReadyMonitor(Kubernetes kubernetes, Servers servers, Executor executor) {
        this.kubernetes = kubernetes;
        this.probes = new TopologyProbes(servers, executor);
    }

    /** Returns the time until the next pass, if the readings can stand in for more frequent ones. */
    public Optional<Duration> rest(String namespace, Scope scope) {
        // only a pass shows that an unreachable server is back, or that a worker has a new pod
        return kubernetes
                .version(namespace)
                .filter(known -> !scope.pods().isEmpty())
                .map(known -> FULL_CHECK);
    }

    /** Sets what is monitored for the item from now on. */
    public void monitor(WorkItem item, Optional<Scope> scope) {
        monitored.compute(
                item,
                (key, before) -> scope.map(wanted -> Optional.ofNullable(before)
                                .filter(known -> known.scope().equals(wanted))
                                .orElseGet(() -> new Monitored(wanted, new AtomicReference<>(Optional.empty()))))
                        .orElse(null));
    }

    /**
     * Names the items whose reading is their first, or differs from the one before. So a pass follows each change. It does not wait for
     * the servers, so a silent one delays no other cluster.
     *
     * @param outdated is called on any thread
     */
    public void check(Consumer<WorkItem> outdated) {
        monitored.forEach((item, one) -> read(item.namespace(), one.scope())
                .thenApply(Optional::of)
                .thenAccept(present -> {
                    if (!one.last().getAndSet(present).equals(present)) {
                        outdated.accept(item);
                    }
                }));
    }

    private CompletableFuture<Reading> read(String namespace, Scope scope) {
        Optional<Object> version =
                scope.pods().isEmpty() ? kubernetes.version(namespace) : kubernetes.version(namespace, scope.pods());
        return probes.of(scope.servers()).thenApply(answers -> new Reading(version, answers));
    }

    /** Returns the node itself and those that have its shard now. Each of them sees slots change their owner, and nodes fail. */
    private static Stream<NodeId> relevantNodes(Situation s) {
        List<NodeId> owners =
                s.ownersOfShard().stream().map(Member::id).sorted().toList();
        Stream<NodeId> replicas = s.view().all().stream()
                .filter(m -> m.primary().filter(owners::contains).isPresent())
                .map(Member::id)
                .sorted();
        return Stream.of(s.node().stream(), owners.stream(), replicas)
                .flatMap(ids -> ids)
                .distinct();
    }

    private static <T> Set<T> union(Set<T> one, Set<T> other) {
        return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
    }
}
