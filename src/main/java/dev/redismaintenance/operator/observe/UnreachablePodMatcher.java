package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.DeletionCost;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds out which cluster node belongs to a pod whose server cannot be asked for its own node ID. */
final class UnreachablePodMatcher {
    private UnreachablePodMatcher() {}

    /** Returns whether a line of {@code CLUSTER NODES} has the address or the hostname of the pod. */
    static boolean names(NodeRow row, PodFacts pod) {
        return !row.myself()
                && !row.handshake()
                && (pod.at(row.address().host()) || row.podByHostname().equals(Optional.of(pod.name())));
    }

    static Optional<NodeId> nodeOf(PodFacts pod, ClusterView view, List<Probe> probes) {
        return listed(pod, view).or(() -> onlyMissing(pod, view, probes)).map(Member::id);
    }

    /**
     * Returns whether the other servers' answers show that the cluster needs nothing from a pod whose node is unknown.
     * That is the case if every node has another pod, or if losing this pod is harmless.
     */
    static boolean isRuledOut(Situation s) {
        boolean allFound = !s.view().blind()
                && s.view().all().stream().allMatch(node -> node.pod().isPresent());
        return allFound || DeletionCost.of(s).isHarmless();
    }

    /**
     * Returns the node that the cluster lists at the pod's address or hostname. The address of a failed node may have
     * been reused since. A failed node is therefore not matched by address to a pod that runs another program, and a
     * working node at the same address is preferred.
     */
    private static Optional<Member> listed(PodFacts pod, ClusterView view) {
        boolean otherProgram =
                pod.reach().controller().isPresent() && !pod.reach().listening().server() && !hasSiblingIn(view, pod);
        return view.all().stream()
                .filter(m -> isIn(m, pod) && !(otherProgram && m.failing() && !announces(view, m, pod)))
                .min(Comparator.comparing(Member::failing));
    }

    private static boolean announces(ClusterView view, Member node, PodFacts pod) {
        return view.all().stream()
                .flatMap(m -> m.row(node.id()).stream())
                .anyMatch(row -> row.podByHostname().equals(Optional.of(pod.name())));
    }

    /**
     * Finds the pod's node by elimination. A pod that was recreated and has been crashing ever since has an address
     * that the cluster never learned. The pod is matched only if exactly one node lacks a pod, and no other pod of the
     * same controller lacks a node.
     */
    private static Optional<Member> onlyMissing(PodFacts pod, ClusterView view, List<Probe> probes) {
        List<Member> nodesWithoutPod =
                view.all().stream().filter(m -> m.pod().isEmpty()).toList();
        long unexplained = probes.stream()
                .map(Probe::pod)
                .filter(p -> p.hasControllerOf(pod) && view.ofPod(p.name()).isEmpty())
                .count();
        boolean failsOnWorker = !pod.ready() && pod.kubernetesNode().isPresent();
        return failsOnWorker && hasSiblingIn(view, pod) && nodesWithoutPod.size() == 1 && unexplained == 1
                ? Optional.of(nodesWithoutPod.get(0)).filter(view::down)
                : Optional.empty();
    }

    private static boolean isIn(Member node, PodFacts pod) {
        return node.pod().filter(p -> p.name().equals(pod.name())).isPresent();
    }

    private static boolean hasSiblingIn(ClusterView view, PodFacts pod) {
        return view.all().stream()
                .filter(Member::reachable)
                .flatMap(m -> m.pod().stream())
                .anyMatch(pod::hasControllerOf);
    }
}
