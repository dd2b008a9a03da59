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
 * In which pod is the node that a snapshot recorded? Mostly in the one of the recorded name. Those of a Deployment, and of many custom
 * controllers, are made anew under another one, with their volume or without; then it is, in this order:
 * <ol>
 * <li>the one in which the recorded node id answers;</li>
 * <li>the one that carries the mark of this maintenance, so that who was found once stays it;</li>
 * <li>the one with the recorded volume claims;</li>
 * <li>one that the same controller has made and that is nobody else of the recorded cluster. Where there are several, nothing tells them
 *     apart, and the first by name is as good as any.</li>
 * </ol>
 */
public final class NodeLocator {
    /** As a StatefulSet numbers its pods; what a ReplicaSet appends is longer. */
    private static final Pattern ORDINAL = Pattern.compile("(.*)-\\d{1,4}");

    private final Snapshot snapshot;
    private final Placement was;
    private final Function<String, Optional<NodeId>> answers;

    private NodeLocator(Snapshot snapshot, Function<String, Optional<NodeId>> answers) {
        this.snapshot = snapshot;
        this.was = snapshot.placement().orElseThrow();
        this.answers = answers;
    }

    /**
     * @param snapshot one that can be read
     * @param answers  by pod, the id that its server gives; empty while it has not been asked
     */
    public static Optional<PodFacts> of(
            Snapshot snapshot, Collection<PodFacts> pods, Function<String, Optional<NodeId>> answers) {
        List<PodFacts> all = pods.stream()
                .sorted(Comparator.comparing(PodFacts::terminating).thenComparing(PodFacts::name))
                .toList();
        return new NodeLocator(snapshot, answers).in(all);
    }

    private Optional<PodFacts> in(List<PodFacts> pods) {
        Predicate<PodFacts> named = p -> p.name().equals(was.podName());
        return first(
                        pods,
                        p -> answers.apply(p.name()).filter(was.node()::equals).isPresent())
                // an evicted pod may stay there for long after it has ended, beside the one that was made for it
                .or(() -> first(pods, p -> named.test(p) && p.running() && !p.terminating()))
                .or(() -> first(pods, p -> marked(p) && !p.terminating()))
                .or(() -> first(pods, p -> hasClaims(p) && free(p)))
                .or(() -> first(pods, p -> named.negate().test(p) && hasController(p) && free(p)))
                .or(() -> first(pods, named));
    }

    /** Without a look at the others: could the node be in this pod, which has another name? */
    public static boolean mayBeIn(Snapshot snapshot, PodFacts pod) {
        NodeLocator one = new NodeLocator(snapshot, name -> Optional.empty());
        return one.free(pod) && (one.hasClaims(pod) || one.hasController(pod));
    }

    private static Optional<PodFacts> first(List<PodFacts> pods, Predicate<PodFacts> which) {
        return pods.stream().filter(which).findFirst();
    }

    private boolean marked(PodFacts pod) {
        return pod.mark().map(Mark::snapshot).filter(snapshot.name()::equals).isPresent();
    }

    private boolean hasClaims(PodFacts pod) {
        return !was.volumes().isEmpty() && pod.volumes().containsAll(was.volumes());
    }

    /** With a volume of its own it would have come back with that. */
    private boolean hasController(PodFacts pod) {
        return was.volumes().isEmpty()
                && !inOneSeries(pod.name(), was.podName())
                && pod.reach()
                        .controller()
                        .filter(c ->
                                was.controller().filter(c.toString()::equals).isPresent())
                        .isPresent();
    }

    /** Numbered pods have names that stay: another number is another pod. */
    private static boolean inOneSeries(String one, String other) {
        Matcher a = ORDINAL.matcher(one);
        Matcher b = ORDINAL.matcher(other);
        return a.matches() && b.matches() && a.group(1).equals(b.group(1));
    }

    /** No other node of the recorded cluster is in it, and no other maintenance has to do with it. */
    private boolean free(PodFacts pod) {
        List<Position> others = was.positions().values().stream()
                .filter(p -> !p.id().equals(was.node()))
                .toList();
        Optional<NodeId> id = answers.apply(pod.name());
        return !pod.terminating()
                && (pod.mark().isEmpty() || marked(pod))
                && others.stream()
                        .noneMatch(p -> p.podName().equals(pod.name())
                                || id.filter(p.id()::equals).isPresent());
    }
}
