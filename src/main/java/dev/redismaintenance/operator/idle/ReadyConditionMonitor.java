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
 * Checks cheaply every second whether the {@code Ready} condition of a maintenance may be outdated, because people rely
 * on that condition to shut workers down.
 *
 * <p>A full reconciliation pass asks every server a dozen questions. A pass would find nothing new as long as the few
 * relevant servers report the same topology, and no Kubernetes object of the cluster has changed. This class compares
 * only these two things, and asks for a pass when one of them changes.
 */
public final class ReadyConditionMonitor {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * A full pass runs at least this often. It finds the changes that the cheap check cannot see, such as a changed
     * Secret or Redis user.
     */
    private static final Duration FULL_CHECK = Duration.ofSeconds(60);

    private static final int MOST_SERVERS = 8;

    private final Kubernetes kubernetes;
    private final TopologyProbes probes;
    private final Map<WorkItem, Monitored> monitored = new ConcurrentHashMap<>();

    /**
     * The servers and pods that the cheap check watches.
     *
     * @param pods the names of the pods whose changes count. An empty set stands for all pods of the namespace
     */
    public record Scope(Set<Endpoint> servers, Set<String> pods) {
        /**
         * The scope for the maintenance of a worker. It has no servers, because the maintenances of the worker's pods
         * already watch them.
         */
        public static final Scope WORKER = new Scope(Set.of(), Set.of());

        /**
         * Returns the scope for the maintenance of a pod. All pods of the namespace are watched while a node does not
         * answer, because that node may return in a pod with any name.
         */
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

    /**
     * The result of one cheap check.
     *
     * @param version a value that stays the same while nothing about the watched pods changes; empty if the informers
     *     cannot tell
     */
    private record Reading(Optional<Object> version, Map<Endpoint, String> answers) {}

    private record Monitored(Scope scope, AtomicReference<Optional<Reading>> last) {}

    public ReadyConditionMonitor(Kubernetes kubernetes, Servers servers, Executor executor) {
        this.kubernetes = kubernetes;
        this.probes = new TopologyProbes(servers, executor);
    }

    /**
     * Returns how long the next full reconciliation can wait, given that this class checks for changes every second.
     * Returns empty if these checks could miss a change, so that the caller keeps its usual, shorter interval.
     */
    public Optional<Duration> rest(String namespace, Scope scope) {
        // The set of pods is empty for the maintenance of a worker, and for a cluster with an unreachable server. Both
        // need frequent full reconciliations, to notice that the worker has a new pod, or that the server is back.
        return kubernetes
                .version(namespace)
                .filter(known -> !scope.pods().isEmpty())
                .map(known -> FULL_CHECK);
    }

    /** Sets which servers and pods are watched for the cluster or worker from now on. An empty scope ends the watch. */
    public void monitor(WorkItem item, Optional<Scope> scope) {
        monitored.compute(
                item,
                (key, before) -> scope.map(wanted -> Optional.ofNullable(before)
                                .filter(known -> known.scope().equals(wanted))
                                .orElseGet(() -> new Monitored(wanted, new AtomicReference<>(Optional.empty()))))
                        .orElse(null));
    }

    /**
     * Runs the cheap check for each watched cluster or worker. It reports each one whose result is its first, or
     * differs from its previous result, so that a full pass follows every change. The method does not wait for the
     * servers, so a server that does not answer delays no other cluster.
     *
     * @param outdated receives each cluster or worker that needs a pass. It may be called on any thread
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

    /**
     * Returns the node in maintenance, the primaries that now own the slots of its shard, and their replicas. Each of
     * these nodes notices when slots change their owner, or when a node fails.
     */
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
