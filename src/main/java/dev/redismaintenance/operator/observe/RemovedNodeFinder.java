package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the nodes without slots whose pods a scale-down has removed, so that nothing waits for their return. The
 * cluster lists such a node until somebody runs {@code CLUSTER FORGET}.
 *
 * <p>The result follows from the present StatefulSets and pods alone. So it survives a restart of the operator, and a
 * scale-up ends it. In doubt, a node counts as one that may return. Use one instance for one observation.
 */
public final class RemovedNodeFinder {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final ClusterView view;
    private final Collection<PodFacts> pods;
    private final Map<String, Optional<UpdatePlan>> plans = new HashMap<>();

    RemovedNodeFinder(Kubernetes kubernetes, String namespace, ClusterView view, Collection<PodFacts> pods) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.view = view;
        this.pods = pods;
    }

    /** Returns the cluster as it would be if its owner had run {@code CLUSTER FORGET} after the scale-down. */
    public static ClusterView withoutRemoved(Kubernetes kubernetes, String namespace, ClusterView view)
            throws KubernetesException {
        if (view.all().stream().noneMatch(RemovedNodeFinder::isMissed)) {
            return view;
        }
        ClusterView remaining = view;
        for (NodeId node :
                new RemovedNodeFinder(kubernetes, namespace, view, kubernetes.pods(namespace)).find(List.of())) {
            remaining = remaining.without(node);
        }
        return remaining;
    }

    /** @param snapshots those of the running maintenances, which tell the pod of a node that has none any more */
    Set<NodeId> find(List<Placement> snapshots) throws KubernetesException {
        if (view.blind()) {
            return Set.of();
        }
        Set<NodeId> removed = new HashSet<>();
        for (Member node : view.all()) {
            if (isMissed(node) && isRemoved(node, snapshots)) {
                removed.add(node.id());
            }
        }
        // The owner may have run del-node before the scale-down, so that only the snapshot still knows the node.
        for (Placement snapshot : snapshots) {
            if (view.member(snapshot.node()).isEmpty() && isScaledAway(snapshot.podName())) {
                removed.add(snapshot.node());
            }
        }
        return Set.copyOf(removed);
    }

    private static boolean isMissed(Member node) {
        return !node.voter()
                && (!node.reachable()
                        || node.pod().filter(PodFacts::terminating).isPresent());
    }

    private boolean isRemoved(Member node, List<Placement> snapshots) throws KubernetesException {
        if (node.pod().isPresent()) {
            return isScaledAway(node.pod().get());
        }
        Optional<String> recordedPod = snapshots.stream()
                .flatMap(snapshot -> Optional.ofNullable(snapshot.positions().get(node.id())).stream())
                .map(Position::podName)
                .filter(name -> !name.isEmpty())
                .findFirst();
        if (recordedPod.isPresent() && planOfPod(recordedPod.get()).isPresent()) {
            return isScaledAway(recordedPod.get());
        }
        return areAllPodsAccountedFor();
    }

    /**
     * Returns whether every pod that the cluster's StatefulSets keep is known as another node. No pod is then left to
     * bring a node back. This also covers a StatefulSet that was deleted or scaled to zero.
     */
    private boolean areAllPodsAccountedFor() throws KubernetesException {
        List<PodFacts> members = view.pods().toList();
        if (members.stream().anyMatch(pod -> pod.reach().statefulSet().isEmpty())) {
            return false;
        }
        for (PodFacts pod : pods) {
            boolean mayBeStarting = view.ofPod(pod.name()).isEmpty() && (!pod.ready() || pod.terminating());
            if (mayBeStarting && !isScaledAway(pod)) {
                return false;
            }
        }
        for (String set : statefulSetsLike(members)) {
            Optional<UpdatePlan> plan = plan(set);
            if (plan.isEmpty()) {
                return false;
            }
            long known = members.stream()
                    .filter(pod -> pod.reach().statefulSet().equals(Optional.of(set))
                            && !plan.get().removes(pod))
                    .count();
            if (known < plan.get().replicas()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the StatefulSets of these pods, and those with similar names. valkey-operator has a StatefulSet for each
     * server, and no pod leads to it while its only pod is being recreated.
     */
    private Set<String> statefulSetsLike(List<PodFacts> members) {
        Set<Reach.Controller> own = members.stream()
                .flatMap(pod -> pod.reach().controller().stream())
                .collect(Collectors.toSet());
        Stream<String> ofPods =
                Stream.concat(members.stream(), pods.stream()).flatMap(pod -> pod.reach().statefulSet().stream());
        return Stream.concat(ofPods, kubernetes.statefulSets(namespace).stream())
                .filter(name -> own.stream().anyMatch(new Reach.Controller("StatefulSet", name, true)::like))
                .collect(Collectors.toSet());
    }

    private boolean isScaledAway(PodFacts pod) throws KubernetesException {
        return pod.reach().statefulSet().isPresent()
                && isScaledAway(pod.name(), pod.reach().statefulSet().get());
    }

    private boolean isScaledAway(String pod) throws KubernetesException {
        return planOfPod(pod).filter(plan -> plan.removes(pod)).isPresent();
    }

    private boolean isScaledAway(String pod, String set) throws KubernetesException {
        return plan(set).filter(plan -> plan.removes(pod)).isPresent();
    }

    /** A StatefulSet names each pod after itself and the pod's ordinal. */
    private Optional<UpdatePlan> planOfPod(String pod) throws KubernetesException {
        int dash = pod.lastIndexOf('-');
        return dash > 0 && UpdatePlan.ordinal(pod).isPresent() ? plan(pod.substring(0, dash)) : Optional.empty();
    }

    /** Returns empty also if the operator lacks the optional permission to read StatefulSets. */
    private Optional<UpdatePlan> plan(String set) throws KubernetesException {
        if (!plans.containsKey(set)) {
            try {
                plans.put(set, kubernetes.updateOf(namespace, set));
            } catch (KubernetesException e) {
                e.unlessForbidden();
                plans.put(set, Optional.empty());
            }
        }
        return plans.get(set);
    }
}
