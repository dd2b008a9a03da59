package dev.redismaintenance.operator.idle;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.operator.memory.IdleState;
import dev.redismaintenance.operator.memory.IdleState.Baseline;
import dev.redismaintenance.operator.memory.IdleState.Reading;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks every second that {@code Ready} is still true, because people shut workers down on its word. A full observation asks every server
 * a dozen questions. It would find the same again as long as the few relevant servers see the same cluster and nothing has changed in
 * Kubernetes about this cluster, so this class compares only that.
 */
public final class ReadyMonitor {
    /** A full observation at this interval finds what the readings do not show, such as a changed Secret or account. */
    private static final Duration FULL_CHECK = Duration.ofSeconds(60);
    /** Only a full observation shows that an unreachable server is back, or that a Kubernetes Node has a new pod. */
    private static final Duration FREQUENT_FULL_CHECK = Duration.ofSeconds(10);

    private static final int MOST_SERVERS = 8;

    private final Kubernetes kubernetes;
    private final TopologyProbes probes;

    public ReadyMonitor(Kubernetes kubernetes, Servers servers, Executor executor) {
        this.kubernetes = kubernetes;
        this.probes = new TopologyProbes(servers, executor);
    }

    /**
     * Names the resources whose {@code Ready} may be outdated. It does not wait for the servers, so a silent one delays no other cluster.
     *
     * @param outdated receives the namespace and the name, on any thread
     */
    public void check(List<NamespaceMemory> namespaces, BiConsumer<String, String> outdated) {
        for (NamespaceMemory namespace : namespaces) {
            namespace
                    .resources()
                    .forEach((name, memory) -> memory.idle()
                            .baseline()
                            .ifPresent(baseline -> read(namespace.name(), baseline)
                                    .thenAccept(present -> {
                                        if (!stands(baseline, present)) {
                                            outdated.accept(namespace.name(), name);
                                        }
                                    })));
        }
    }

    /** Takes the reading that precedes a reconciliation. Whatever changes after it causes another one. */
    public Reading read(String namespace, IdleState idle) {
        return idle.baseline()
                .map(baseline -> read(namespace, baseline).join())
                .orElseGet(() -> new Reading(kubernetes.version(namespace), Set.of(), Map.of(), Optional.empty()));
    }

    private CompletableFuture<Reading> read(String namespace, Baseline baseline) {
        Set<String> pods = baseline.pods();
        Optional<Object> version = pods.isEmpty() ? kubernetes.version(namespace) : kubernetes.version(namespace, pods);
        return probes.of(baseline.servers())
                .thenApply(answers -> new Reading(
                        version,
                        pods,
                        answers.entrySet().stream()
                                .collect(Collectors.toMap(
                                        Map.Entry::getKey, e -> e.getValue().text())),
                        answers.values().stream().map(TopologyProbes.Answer::at).max(Comparator.naturalOrder())));
    }

    /** Returns the time until the next full observation, or empty if one is needed now. */
    public static Optional<Duration> remainingRest(IdleState idle, Reading reading, Instant now) {
        idle.setBaseline(idle.baseline().filter(b -> idle.isIdle() && stands(b, reading) && now.isBefore(b.until())));
        return idle.baseline().map(b -> Duration.between(now, b.until()));
    }

    /** A baseline whose reading lacks a relevant server never stands. The next reconciliation reads that server first. */
    private static boolean stands(Baseline baseline, Reading present) {
        Map<Endpoint, String> before = baseline.reading().answers();
        return present.version().equals(baseline.reading().version())
                && baseline.reading().pods().equals(baseline.pods())
                && before.keySet().equals(baseline.servers())
                && present.answers().entrySet().containsAll(before.entrySet());
    }

    /** Monitors a pod in maintenance. Returns the time until its next full observation, or empty if changes cannot be noticed. */
    public static Optional<Duration> monitorPod(
            IdleState idle, Reading before, Observation seen, Optional<Instant> clientCheck, Instant now) {
        Set<Endpoint> servers = relevantNodes(seen.situation())
                .map(seen.endpoints()::get)
                .filter(Objects::nonNull)
                .limit(MOST_SERVERS)
                .collect(Collectors.toSet());
        boolean allAnswer = seen.situation().view().all().stream().allMatch(Member::reachable);
        Duration usual = allAnswer ? FULL_CHECK : FREQUENT_FULL_CHECK;
        Duration interval = clientCheck
                .map(due -> Duration.between(now, due))
                .filter(left -> left.compareTo(usual) < 0)
                .orElse(usual);
        // a member that is away may return in a pod of any name
        Set<String> pods = allAnswer
                ? seen.situation().view().all().stream()
                        .map(Member::name)
                        .collect(Collectors.toCollection(HashSet::new))
                : Set.of();
        seen.situation()
                .recorded()
                .filter(recorded -> allAnswer)
                .ifPresent(recorded -> pods.add(recorded.placement().podName()));
        return monitor(idle, before, servers, pods, interval, now);
    }

    /** Monitors a Kubernetes Node in the same way. The NodeMaintenances of its pods monitor the servers. */
    public static Optional<Duration> monitorWorker(IdleState idle, Reading before, Instant now) {
        return monitor(idle, before, Set.of(), Set.of(), FREQUENT_FULL_CHECK, now);
    }

    private static Optional<Duration> monitor(
            IdleState idle, Reading before, Set<Endpoint> servers, Set<String> pods, Duration interval, Instant now) {
        idle.setBaseline(before.version().map(known -> new Baseline(before, servers, pods, now.plus(interval))));
        return idle.baseline().map(baseline -> interval);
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
}
