package dev.redismaintenance.kubernetes.scheduling;

import static dev.redismaintenance.kubernetes.scheduling.Selectors.labels;

import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts whether the scheduler would place a pod on a Kubernetes Node. It checks the required rules: labels, taints, volumes, and
 * anti-affinity and spread within the namespace. Other limits, such as free memory, exclude no Node.
 */
public final class SchedulingPredicates {
    private static final Set<String> ENDED = Set.of("Succeeded", "Failed");

    private final Pod pod;
    private final List<Node> nodes;
    private final List<Neighbour> neighbours;
    private final Collection<PersistentVolume> volumes;
    /**
     * The number of pods in each topology domain. It is cached, because it is the same for each of thousands of Nodes.
     */
    private final Map<TopologySpreadConstraint, Map<String, Long>> domains = new HashMap<>();

    /** Another pod that runs or will run, with its Node. */
    private record Neighbour(Pod pod, Node node) {}

    /**
     * @param nodes   all Kubernetes Nodes
     * @param pods    the pods of the namespace that can affect the placement
     * @param volumes the volumes of the pod
     */
    SchedulingPredicates(Pod pod, List<Node> nodes, List<Pod> pods, Collection<PersistentVolume> volumes) {
        this.pod = pod;
        this.nodes = nodes;
        this.volumes = volumes;
        Map<String, Node> byName =
                nodes.stream().collect(Collectors.toMap(n -> n.getMetadata().getName(), n -> n));
        this.neighbours = pods.stream()
                .filter(p -> !p.getMetadata().getName().equals(pod.getMetadata().getName()) && active(p))
                .flatMap(p -> PodReader.machine(p).map(byName::get).map(node -> new Neighbour(p, node)).stream())
                .toList();
    }

    private static boolean active(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null
                && Optional.ofNullable(pod.getStatus())
                        .map(s -> s.getPhase())
                        .filter(ENDED::contains)
                        .isEmpty();
    }

    /** Returns the first rule that keeps the pod off the Node, or empty. */
    Optional<SchedulingObstacle> obstacle(Node node) {
        return Stream.of(SchedulingObstacle.values())
                .filter(o -> !passes(o, node))
                .findFirst();
    }

    /**
     * Returns whether the Node is cordoned, and would fit the pod after its maintenance. Readiness and taints are not
     * checked, because a rebooting Node is not ready and has the taints that say so.
     */
    boolean fitsAfterMaintenance(Node node) {
        return !passes(SchedulingObstacle.CORDONED, node)
                && Stream.of(SchedulingObstacle.LABELS, SchedulingObstacle.VOLUME, SchedulingObstacle.ANTI_AFFINITY)
                        .allMatch(rule -> passes(rule, node));
    }

    private boolean passes(SchedulingObstacle obstacle, Node node) {
        return switch (obstacle) {
            case NOT_READY -> Readiness.isNodeReady(node);
            case LABELS -> matchesNodeRules(node);
            case TAINT -> Tolerations.ofTaints(pod, node);
            case VOLUME -> volumes.stream().allMatch(v -> reaches(v, node));
            case ANTI_AFFINITY -> neighbours.stream().noneMatch(other -> conflicts(other, node));
            case SPREAD -> pod.getSpec().getTopologySpreadConstraints().stream().allMatch(c -> keepsSpread(c, node));
            case CORDONED -> Tolerations.ofCordon(pod, node);
        };
    }

    private boolean matchesNodeRules(Node node) {
        Map<String, String> wanted =
                Optional.ofNullable(pod.getSpec().getNodeSelector()).orElse(Map.of());
        return labels(node).entrySet().containsAll(wanted.entrySet())
                && Optional.ofNullable(pod.getSpec().getAffinity())
                        .map(a -> a.getNodeAffinity())
                        .map(a -> a.getRequiredDuringSchedulingIgnoredDuringExecution())
                        .filter(required -> !Selectors.matches(required, node))
                        .isEmpty();
    }

    static boolean reaches(PersistentVolume volume, Node node) {
        return Optional.ofNullable(volume.getSpec().getNodeAffinity())
                .map(a -> a.getRequired())
                .filter(required -> !Selectors.matches(required, node))
                .isEmpty();
    }

    /** Returns whether the anti-affinity of either pod keeps this pod off the Node. */
    private boolean conflicts(Neighbour other, Node node) {
        return Stream.concat(excluding(pod, other.pod()), excluding(other.pod(), pod))
                .map(PodAffinityTerm::getTopologyKey)
                .anyMatch(key -> labels(node).containsKey(key)
                        && labels(node).get(key).equals(labels(other.node()).get(key)));
    }

    /** Returns the terms of the pod's required anti-affinity. */
    public static Stream<PodAffinityTerm> antiAffinity(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getAffinity()).map(a -> a.getPodAntiAffinity()).stream()
                .flatMap(a -> a.getRequiredDuringSchedulingIgnoredDuringExecution().stream());
    }

    public static boolean required(TopologySpreadConstraint constraint) {
        return "DoNotSchedule".equals(constraint.getWhenUnsatisfiable());
    }

    private static Stream<PodAffinityTerm> excluding(Pod one, Pod other) {
        return antiAffinity(one)
                .filter(term -> ofOwnNamespace(term, one) && Selectors.matches(term.getLabelSelector(), labels(other)));
    }

    /**
     * Returns whether the term covers the pod's own namespace. A namespace selector that has requirements counts as not
     * matching, because this check does not read the labels of Namespaces.
     */
    private static boolean ofOwnNamespace(PodAffinityTerm term, Pod pod) {
        LabelSelector selector = term.getNamespaceSelector();
        boolean all =
                selector != null && selector.getMatchExpressions().isEmpty() && Selectors.matches(selector, Map.of());
        return all
                || (selector == null && term.getNamespaces().isEmpty())
                || term.getNamespaces().contains(pod.getMetadata().getNamespace());
    }

    /** Returns whether the Node's domain, with the pod, would have at most maxSkew pods more than the emptiest domain. */
    private boolean keepsSpread(TopologySpreadConstraint constraint, Node node) {
        if (!required(constraint)) {
            return true;
        }
        Map<String, Long> counts = domains.computeIfAbsent(constraint, this::podsByDomain);
        boolean tooFewDomains = constraint.getMinDomains() != null && counts.size() < constraint.getMinDomains();
        long fewest = tooFewDomains
                ? 0
                : counts.values().stream().mapToLong(Long::longValue).min().orElse(0);
        long limit = fewest + constraint.getMaxSkew() - (matchesSelector(constraint, pod) ? 1 : 0);
        Optional<String> domain = Optional.ofNullable(labels(node).get(constraint.getTopologyKey()));
        return domain.filter(d -> counts.getOrDefault(d, 0L) <= limit).isPresent();
    }

    private Map<String, Long> podsByDomain(TopologySpreadConstraint constraint) {
        Map<String, Long> counts = new HashMap<>();
        nodes.stream()
                .filter(n -> countsForSpread(constraint, n))
                .forEach(n -> counts.put(labels(n).get(constraint.getTopologyKey()), 0L));
        neighbours.stream()
                .filter(other -> countsForSpread(constraint, other.node()) && matchesSelector(constraint, other.pod()))
                .forEach(other -> counts.merge(labels(other.node()).get(constraint.getTopologyKey()), 1L, Long::sum));
        return counts;
    }

    /**
     * Returns whether the scheduler includes the Node when it computes the skew of the spread constraint. By default it
     * includes cordoned Nodes. So a cordoned zone without pods can keep the pod out of all other zones.
     */
    private boolean countsForSpread(TopologySpreadConstraint constraint, Node node) {
        return labels(node).containsKey(constraint.getTopologyKey())
                && ("Ignore".equals(constraint.getNodeAffinityPolicy()) || matchesNodeRules(node))
                && (!"Honor".equals(constraint.getNodeTaintsPolicy())
                        || (Tolerations.ofTaints(pod, node) && Tolerations.ofCordon(pod, node)));
    }

    private boolean matchesSelector(TopologySpreadConstraint constraint, Pod other) {
        return Selectors.matches(constraint.getLabelSelector(), labels(other))
                && constraint.getMatchLabelKeys().stream()
                        .allMatch(key -> !labels(pod).containsKey(key)
                                || labels(pod).get(key).equals(labels(other).get(key)));
    }
}
