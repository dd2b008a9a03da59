package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Situation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Observes the deletions, resizes and scale-downs of a cluster, as one request sees them.
 *
 * @param all the requests of the namespace
 * @param pods the pods that were read, by name
 */
record PendingDeletionObserver(
        Kubernetes kubernetes,
        MaintenanceRequest self,
        List<MaintenanceRequest> all,
        LiveSnapshotIndex records,
        Map<String, PodFacts> pods,
        Instant now) {

    /**
     * Shows each other pod whose deletion has begun as terminating. The webhook can let that deletion pass at any
     * moment, so no request may count on the pod.
     */
    ClusterView withStoppingPods(ClusterView view) {
        ClusterView shown = view;
        for (MaintenanceRequest other : all) {
            if (isAboutToStop(other) && !other.pod().equals(self.pod())) {
                Optional<Member> node = view.ofPod(other.pod());
                shown = node.isPresent() ? shown.with(node.get().id(), PodFacts::asTerminating) : shown;
            }
        }
        return shown;
    }

    private boolean isAboutToStop(MaintenanceRequest other) {
        return other.deletion()
                .filter(deletion -> deletion.phase(podOf(other), now) == PendingDeletion.Phase.WAITING && other.wants())
                .filter(deletion -> records.hasBegun(other))
                .isPresent();
    }

    /** Returns empty unless the request itself is for a deletion, a resize or a scale-down. */
    Optional<PendingDeletion> of(Situation s) throws KubernetesException {
        if (self.deletion().isEmpty()) {
            return Optional.empty();
        }
        DeletionRequest request = self.deletion().get();
        return Optional.of(new PendingDeletion(
                request.kind(),
                request.phase(s.pod(), now),
                request.isOverdue(now),
                scaledAway(s.view()),
                absences(s)));
    }

    /** Leaves out a node whose slots have moved: it takes them back, and gives no primary a copy. */
    private List<PendingDeletion.Absence> absences(Situation s) {
        Set<String> ofCluster =
                s.peers().stream().filter(Peer::begun).map(Peer::name).collect(Collectors.toSet());
        return all.stream()
                .filter(other -> !other.isOfWorker() && ofCluster.contains(other.name()))
                .filter(other -> !other.requestedBy().equals(Optional.of(StopRequest.Kind.ScaleDown)))
                .filter(other -> podOf(other).filter(PodFacts::hasCrashed).isEmpty() && !records.movedSlots(other))
                .flatMap(other -> records
                        .of(other)
                        .flatMap(live -> live.snapshot().placement())
                        .map(recorded -> new PendingDeletion.Absence(
                                other.pod(), other.name(), recorded.shardSlots(recorded.node()), restarts(other)))
                        .stream())
                .toList();
    }

    private boolean restarts(MaintenanceRequest other) {
        boolean runs =
                podOf(other).filter(pod -> pod.ready() && !pod.terminating()).isPresent();
        return other.deletion().isPresent() && (!runs || isAboutToStop(other));
    }

    private Optional<PodFacts> podOf(MaintenanceRequest request) {
        return Optional.ofNullable(pods.get(request.pod()));
    }

    /**
     * Returns the nodes whose pods a scale-down removes. A node without a known pod is matched by its address, because
     * an observation of a single shard knows only the addresses of the other shards' nodes.
     */
    private Set<NodeId> scaledAway(ClusterView view) throws KubernetesException {
        List<PodFacts> removed = new ArrayList<>();
        for (PodFacts pod : kubernetes.pods(self.namespace())) {
            Optional<String> set = pod.reach().statefulSet();
            if (set.isPresent()
                    && kubernetes
                            .updateOf(self.namespace(), set.get())
                            .filter(plan -> plan.removes(pod))
                            .isPresent()) {
                removed.add(pod);
            }
        }
        return view.all().stream()
                .filter(node -> removed.stream()
                        .anyMatch(pod -> node.pod().isPresent()
                                ? node.name().equals(pod.name())
                                : pod.at(node.address().host())))
                .map(Member::id)
                .collect(Collectors.toSet());
    }
}
