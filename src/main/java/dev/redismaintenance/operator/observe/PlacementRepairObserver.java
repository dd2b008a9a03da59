package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.OtherOperations;
import dev.redismaintenance.gate.Overrides;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Permissions;
import dev.redismaintenance.plan.RememberedFacts;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.TargetNode;
import dev.redismaintenance.plan.repair.PlacementRepairSearch;
import dev.redismaintenance.plan.repair.RepairSituation;
import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads a cluster to decide how to spread its primaries and replicas over the workers. The code that makes these
 * changes and the code that reports them in the ProtectedCluster both use this class, so they see the same steps.
 */
public record PlacementRepairObserver(Kubernetes kubernetes, ClusterDiscovery discovery) {

    public record Seen(RepairSituation situation, Map<NodeId, Endpoint> endpoints) {}

    /** @param answers the answers that the servers have already given */
    public Seen look(
            String namespace,
            PlacementRepairRequest request,
            Optional<String> busy,
            ServerAnswerCache answers,
            Instant now)
            throws KubernetesException {
        Set<String> seeds = request.seeds().stream().map(PodFacts::name).collect(Collectors.toSet());
        ClusterOverview.Seen found = new ClusterOverview(kubernetes, discovery)
                .look(namespace, pod -> seeds.contains(pod.name()), PodQuery.named(seeds), answers);
        ClusterView view = RemovedNodeFinder.withoutRemoved(
                kubernetes, namespace, CredentialNumbering.addTo(found.view(), found.endpoints()));
        // Check the Redis user's permissions, and whether another operator manages the cluster, only before the repair
        // begins to change roles. A change that is under way has already passed these checks.
        boolean plans = request.report().repair().change().isEmpty() && PlacementRepairSearch.isNeeded(view);
        Map<NodeId, List<String>> denied = plans ? denied(view, found.endpoints(), answers) : Map.of();
        Situation cluster = new Situation(
                view,
                TargetNode.NOBODY,
                OtherOperations.NONE,
                new Permissions(denied, Map.of(), Overrides.NONE, KeyLoss.NONE),
                SlotsSeen.NOTHING,
                Optional.empty(),
                RememberedFacts.NOTHING);
        return new Seen(
                new RepairSituation(
                        cluster,
                        request.mode(),
                        request.report().repair(),
                        plans ? manager(namespace, view) : Optional.empty(),
                        busy.or(() -> memberWithoutOptIn(request, view)),
                        Duration.ZERO,
                        now),
                found.endpoints());
    }

    /**
     * Returns a clause for messages that names the maintenance, the pending eviction or the update that keeps the
     * repair waiting. This method reads only caches.
     */
    public Optional<String> busy(String namespace, PlacementRepairRequest request, List<MaintenanceRequest> all)
            throws KubernetesException {
        List<PodFacts> pods = request.pods();
        Optional<String> maintenance = maintenance(pods, all);
        Optional<String> asked = pods.stream()
                .filter(pod -> pod.mark().isPresent()
                        || pod.leave().request().isPresent()
                        || pod.leave().drainable())
                .map(pod -> "pod " + pod.name() + " is asked to leave")
                .findFirst();
        return maintenance.isPresent() || asked.isPresent() ? maintenance.or(() -> asked) : update(namespace, pods);
    }

    /** Returns a clause for messages that names a maintenance of these pods. */
    public static Optional<String> maintenance(List<PodFacts> pods, List<MaintenanceRequest> all) {
        return all.stream()
                .filter(one ->
                        !one.dryRun() && !one.givenUp() && (one.wants() || one.stage() != MaintenanceStage.ENDED))
                .filter(one -> pods.stream()
                        .anyMatch(pod -> one.isOfWorker()
                                ? pod.isOn(one.spec().getNodeName())
                                : pod.name().equals(one.pod())))
                .map(one -> "the maintenance " + one.root().name() + " runs")
                .min(Comparator.naturalOrder());
    }

    private Optional<String> update(String namespace, List<PodFacts> pods) throws KubernetesException {
        for (PodFacts pod : pods) {
            Optional<String> set = pod.reach().statefulSet();
            if (set.isPresent()
                    && kubernetes
                            .updateOf(namespace, set.get())
                            .filter(plan -> plan.outdated(pod) || plan.removes(pod))
                            .isPresent()) {
                return Optional.of("the StatefulSet " + set.get() + " is changing its pods");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a message part that names a pod of the cluster for which automatic maintenance is not enabled. The
     * operator then does not spread primaries and replicas, because that pod's owner has not allowed any change.
     */
    private static Optional<String> memberWithoutOptIn(PlacementRepairRequest request, ClusterView view) {
        Set<String> own = request.pods().stream().map(PodFacts::name).collect(Collectors.toSet());
        return view.pods()
                .map(PodFacts::name)
                .filter(pod -> !own.contains(pod))
                .min(Comparator.naturalOrder())
                .map(pod -> "pod " + pod + " belongs to the cluster and has not opted in");
    }

    private Optional<String> manager(String namespace, ClusterView view) throws KubernetesException {
        Optional<PodFacts> owned =
                view.voters().flatMap(voter -> voter.pod().stream()).findFirst();
        return owned.isPresent()
                ? kubernetes.keeper(namespace, owned.get().name()).map(ManagingOperator::name)
                : Optional.empty();
    }

    private Map<NodeId, List<String>> denied(
            ClusterView view, Map<NodeId, Endpoint> endpoints, ServerAnswerCache answers) {
        Map<NodeId, Endpoint> reachable = view.all().stream()
                .filter(Member::reachable)
                .collect(Collectors.toMap(Member::id, node -> endpoints.get(node.id())));
        return discovery.denied(reachable, answers).entrySet().stream()
                .filter(node -> !node.getValue().always().isEmpty())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, node -> node.getValue().always()));
    }
}
