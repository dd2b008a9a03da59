package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An update of an owner's pods that is under way: they have two revisions, and one of them is just being replaced or is not ready yet. Where
 * all are ready, it is under way when the owner says that it replaces more of them by itself ({@link UpdatePlan}): it pauses between two pods,
 * for {@code minReadySeconds} or less. Else it stands still (strategy OnDelete, a partition).
 *
 * <p>An owner that waits for a pod in maintenance, which is not ready or out of service, replaces none: were it waited for then, each
 * would wait for the other for ever.
 *
 * @param owner     whose pods they are
 * @param revisions the pods of each revision
 * @param away      the pods that are being replaced or are not ready
 * @param toCome    the pods that are ready and will be replaced
 * @param paced     the webhook holds each deletion until its pod is in maintenance; {@code toCome} then has all outdated pods
 */
public record Rollout(String owner, Map<String, List<String>> revisions, List<String> away, List<String> toCome, boolean paced) {
    public Rollout(String owner, Map<String, List<String>> revisions, List<String> away, List<String> toCome) {
        this(owner, revisions, away, toCome, false);
    }

    public Rollout {
        revisions = new TreeMap<>(revisions);
        away = List.copyOf(away);
        toCome = List.copyOf(toCome);
    }

    /**
     * The updates of this cluster's pods, including of those that are not members yet or just now.
     *
     * @param serviced pods in maintenance: that one of them is away is what maintenance is for
     * @param plans    by owner, where it tells
     */
    public static List<Rollout> of(ClusterView view, Collection<PodFacts> pods, Set<String> serviced, Map<String, UpdatePlan> plans) {
        return owned(view, pods).entrySet().stream().map(e -> of(e.getKey(), e.getValue(), serviced, Optional.ofNullable(plans.get(e.getKey())))).flatMap(Optional::stream).toList();
    }

    /** Returns the updates as a maintenance sees them that the webhook has started: they wait for it, so it must not wait for them. */
    public static List<Rollout> paced(ClusterView view, Collection<PodFacts> pods, Map<String, UpdatePlan> plans) {
        return owned(view, pods).entrySet().stream().filter(e -> plans.containsKey(e.getKey()))
                .map(e -> new Rollout(e.getKey(), revisions(e.getValue()), List.of(),
                        e.getValue().stream().filter(plans.get(e.getKey())::outdated).map(PodFacts::name).toList(), true))
                .filter(rollout -> !rollout.toCome().isEmpty()).toList();
    }

    /** Returns the owners of the cluster's pods. */
    public static Set<String> owners(ClusterView view, Collection<PodFacts> pods) {
        return owned(view, pods).keySet();
    }

    /** Owners that are to be asked: of two revisions, or of a pod that is just away, since it may be the first that is replaced. */
    public static Set<String> doubtful(ClusterView view, Collection<PodFacts> pods, Set<String> serviced) {
        return owned(view, pods).entrySet().stream().filter(e -> revisions(e.getValue()).size() > 1 || e.getValue().stream().anyMatch(p -> away(p) && !serviced.contains(p.name())))
                .map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    private static Map<String, List<PodFacts>> owned(ClusterView view, Collection<PodFacts> pods) {
        Set<String> owners = view.all().stream().flatMap(m -> m.pod().stream()).flatMap(p -> p.revision().stream()).map(Revision::owner)
                .collect(Collectors.toSet());
        return pods.stream().filter(p -> p.revision().filter(r -> owners.contains(r.owner())).isPresent())
                .collect(Collectors.groupingBy(p -> p.revision().orElseThrow().owner(), TreeMap::new, Collectors.toList()));
    }

    private static Optional<Rollout> of(String owner, List<PodFacts> pods, Set<String> serviced, Optional<UpdatePlan> plan) {
        Map<String, List<String>> revisions = revisions(pods);
        // below the partition, and with one revision only unless another is to come, it is an accident; with OnDelete whoever updates
        // the pods deletes them
        List<String> away = pods.stream().filter(p -> away(p) && !serviced.contains(p.name())).filter(p -> plan.filter(u -> !u.concerns(p)
                        && (u.rolling() || !p.terminating() || u.removes(p))).isEmpty())
                .map(PodFacts::name).toList();
        boolean held = pods.stream().anyMatch(p -> serviced.contains(p.name()) && (away(p) || p.inService().declared() && p.inService() != InServiceGate.IN_SERVICE));
        List<PodFacts> outdated = pods.stream().filter(p -> plan.filter(u -> u.outdated(p)).isPresent()).toList();
        List<String> toCome = held ? List.of() : outdated.stream().filter(p -> !away(p)).map(PodFacts::name).toList();
        boolean replacing = !away.isEmpty() && (revisions.size() > 1 || !outdated.isEmpty());
        return replacing || !toCome.isEmpty() ? Optional.of(new Rollout(owner, revisions, away, toCome)) : Optional.empty();
    }

    /** Its owner waits for all of its containers. */
    private static boolean away(PodFacts pod) {
        return pod.terminating() || !pod.ready() || !pod.sideCars().isEmpty();
    }

    private static Map<String, List<String>> revisions(List<PodFacts> pods) {
        return pods.stream().collect(Collectors.groupingBy(p -> p.revision().orElseThrow().hash(), TreeMap::new, Collectors.mapping(PodFacts::name, Collectors.toList())));
    }
}
