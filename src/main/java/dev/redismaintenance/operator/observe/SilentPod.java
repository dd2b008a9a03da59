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

/** Finds the cluster node of a pod whose server cannot tell its own node ID. */
final class SilentPod {
    private SilentPod() {}

    /** Returns whether a line of {@code CLUSTER NODES} has the address or the hostname of the pod. */
    static boolean names(NodeRow row, PodFacts pod) {
        return !row.myself()
                && !row.handshake()
                && (pod.at(row.address().host()) || row.podByHostname().equals(Optional.of(pod.name())));
    }

    static Optional<NodeId> nodeOf(PodFacts pod, ClusterView view, List<Probe> probes) {
        return listed(pod, view).or(() -> onlyMissing(pod, view, probes)).map(Member::id);
    }

    /** Returns whether the answers of its siblings show that a pod without a known node has nothing that their cluster needs. */
    static boolean isRuledOut(Situation s) {
        boolean allFound = !s.view().blind()
                && s.view().all().stream().allMatch(node -> node.pod().isPresent());
        return allFound || DeletionCost.of(s).isHarmless();
    }

    /** The address of a failed node may belong to another program by now, or to a node that is alive. */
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
     * A pod that was recreated and has crashed ever since has an address that the cluster never learned. It is recognised only if no other
     * node lacks a pod, and no other pod of its controller lacks a node.
     */
    private static Optional<Member> onlyMissing(PodFacts pod, ClusterView view, List<Probe> probes) {
        List<Member> homeless =
                view.all().stream().filter(m -> m.pod().isEmpty()).toList();
        long unexplained = probes.stream()
                .map(Probe::pod)
                .filter(p -> p.hasControllerOf(pod) && view.ofPod(p.name()).isEmpty())
                .count();
        boolean failsOnWorker = !pod.ready() && pod.kubernetesNode().isPresent();
        return failsOnWorker && hasSiblingIn(view, pod) && homeless.size() == 1 && unexplained == 1
                ? Optional.of(homeless.get(0)).filter(view::down)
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
