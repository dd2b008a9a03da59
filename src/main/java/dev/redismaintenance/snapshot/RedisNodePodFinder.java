package dev.redismaintenance.snapshot;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the pod that now runs a Redis node in maintenance, from the snapshot that was taken when the maintenance began.
 * Usually the pod still has its name. But Deployments and many custom controllers recreate a pod under another name,
 * with or without its volume. The candidates are then, in this order:
 *
 * <ol>
 * <li>the pod whose server has the recorded node ID;</li>
 * <li>the pod that already has this maintenance's annotation, so that an earlier choice is kept;</li>
 * <li>the pod with the recorded volume claims;</li>
 * <li>the first pod by name that has the same controller and runs no other node of the recorded cluster.</li>
 * </ol>
 */
public final class RedisNodePodFinder {
    /** Matches the name of a StatefulSet's pod. The suffix that a ReplicaSet appends is longer. */
    private static final Pattern ORDINAL = Pattern.compile("(.*)-\\d{1,4}");

    private final Snapshot snapshot;
    private final Placement recorded;
    private final Function<String, Optional<NodeId>> nodeIds;

    private RedisNodePodFinder(Snapshot snapshot, Function<String, Optional<NodeId>> nodeIds) {
        this.snapshot = snapshot;
        this.recorded = snapshot.placement().orElseThrow();
        this.nodeIds = nodeIds;
    }

    /**
     * Returns the pod of the snapshot's node, or empty if no pod fits.
     *
     * @param snapshot a snapshot whose placement is readable
     * @param nodeIds returns the node id of a pod's server, or empty if the operator has not asked that server
     */
    public static Optional<PodFacts> of(
            Snapshot snapshot, Collection<PodFacts> pods, Function<String, Optional<NodeId>> nodeIds) {
        List<PodFacts> all = pods.stream()
                .sorted(Comparator.comparing(PodFacts::terminating).thenComparing(PodFacts::name))
                .toList();
        return new RedisNodePodFinder(snapshot, nodeIds).in(all);
    }

    private Optional<PodFacts> in(List<PodFacts> pods) {
        Predicate<PodFacts> named = p -> p.name().equals(recorded.podName());
        return first(
                        pods,
                        p -> nodeIds.apply(p.name())
                                .filter(recorded.node()::equals)
                                .isPresent())
                // The old name matches only a running pod, because an evicted pod can remain beside its replacement.
                .or(() -> first(pods, p -> named.test(p) && p.running() && !p.terminating()))
                .or(() -> first(pods, p -> marked(p) && !p.terminating()))
                .or(() -> first(pods, p -> hasClaims(p) && available(p)))
                .or(() -> first(pods, p -> named.negate().test(p) && hasController(p) && available(p)))
                .or(() -> first(pods, named));
    }

    /**
     * Returns whether this pod could be the replacement, under another name, of the pod in the snapshot. Another pod
     * might fit better.
     */
    public static boolean mayBeIn(Snapshot snapshot, PodFacts pod) {
        RedisNodePodFinder one = new RedisNodePodFinder(snapshot, name -> Optional.empty());
        return one.available(pod) && (one.hasClaims(pod) || one.hasController(pod));
    }

    private static Optional<PodFacts> first(List<PodFacts> pods, Predicate<PodFacts> which) {
        return pods.stream().filter(which).findFirst();
    }

    private boolean marked(PodFacts pod) {
        return pod.mark().map(Mark::snapshot).filter(snapshot.name()::equals).isPresent();
    }

    private boolean hasClaims(PodFacts pod) {
        return !recorded.volumes().isEmpty() && pod.volumes().containsAll(recorded.volumes());
    }

    /**
     * Returns whether the pod has the same controller, such as a ReplicaSet, as the pod in the snapshot. Returns false
     * if that pod had volumes, because its replacement is then recognized by those volumes.
     */
    private boolean hasController(PodFacts pod) {
        return recorded.volumes().isEmpty()
                && !sameStatefulSet(pod.name(), recorded.podName())
                && pod.reach()
                        .controller()
                        .filter(c -> recorded.controller()
                                .filter(c.toString()::equals)
                                .isPresent())
                        .isPresent();
    }

    /**
     * Returns whether the names differ only in their ordinal, like cache-0 and cache-1. A StatefulSet recreates a pod
     * under the same name, so neither pod can be the replacement of the other.
     */
    private static boolean sameStatefulSet(String one, String other) {
        Matcher a = ORDINAL.matcher(one);
        Matcher b = ORDINAL.matcher(other);
        return a.matches() && b.matches() && a.group(1).equals(b.group(1));
    }

    /** Returns whether the pod holds no other node of the recorded cluster, and belongs to no other maintenance. */
    private boolean available(PodFacts pod) {
        List<Position> others = recorded.positions().values().stream()
                .filter(p -> !p.id().equals(recorded.node()))
                .toList();
        Optional<NodeId> id = nodeIds.apply(pod.name());
        return !pod.terminating()
                && (pod.mark().isEmpty() || marked(pod))
                && others.stream()
                        .noneMatch(p -> p.podName().equals(pod.name())
                                || id.filter(p.id()::equals).isPresent());
    }
}
