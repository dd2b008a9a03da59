package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.gate.Takeover;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.server.Endpoint;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of one Redis cluster and its pods, as read in one reconciliation. The operator reads it once, and bases the
 * decisions for all maintenances of that cluster on it.
 *
 * @param first the request at whose pod the search for the cluster began
 * @param recordedIds the node IDs from the snapshots, by pod name. They identify the pods whose servers do not answer
 * @param takeovers the recent failovers that this operator did not start
 */
record ClusterObservation(
        MaintenanceRequest first,
        ClusterDiscovery.Found found,
        LiveSnapshotIndex records,
        Map<String, NodeId> recordedIds,
        ClusterView view,
        Map<NodeId, Endpoint> endpoints,
        ClusterMemory memory,
        List<Takeover> takeovers) {

    static ClusterObservation of(
            MaintenanceRequest first,
            ClusterDiscovery.Found found,
            LiveSnapshotIndex records,
            Map<String, NodeId> ids,
            NamespaceMemory namespace,
            Instant now) {
        ClusterView view = viewOf(found.members(), ids);
        ClusterMemory assumed = namespace.clusterOf(first).orElseGet(namespace.clusters()::unknown);
        ClusterMemory cluster = namespace.clusters().identify(view, records.recordedNodes(first), assumed, now);
        if (cluster.othersAtWork()
                .since(view.all().stream().flatMap(m -> m.pod().stream()).toList())) {
            cluster.foreignFailovers().forget();
        }
        List<Takeover> takeovers = cluster.foreignFailovers().look(view, now);
        return new ClusterObservation(
                first, found, records, ids, view, found.members().endpoints(view), cluster, takeovers);
    }

    private static ClusterView viewOf(MemberSearch members, Map<String, NodeId> ids) {
        ClusterView answered = ViewBuilder.build(members.probes(), ids);
        return CredentialNumbering.addTo(answered, members.endpoints(answered));
    }

    MemberSearch members() {
        return found.members();
    }

    Optional<PodFacts> podOf(MaintenanceRequest request) {
        return records.podOf(request, name -> members().report(name).map(NodeReport::id));
    }

    /**
     * Returns whether this observation can be used for the request, because the request's pod belongs to this cluster.
     * The result is false if the pod's server answers with an error, because that pod may need a search with its own
     * connection settings.
     */
    boolean covers(MaintenanceRequest request) {
        if (view.blind() || found.invalid().isPresent() || !connection(request).equals(connection(first))) {
            return false;
        }
        boolean recorded = records.recordedNodes(request).stream()
                .anyMatch(id -> view.member(id).isPresent());
        Optional<PodFacts> pod = podOf(request);
        if (pod.isEmpty()) {
            return recorded;
        }
        boolean member =
                view.ofPod(pod.get().name()).filter(node -> !node.isolated()).isPresent();
        Optional<NodeReport> answer =
                members().including(pod.get().name()).report(pod.get().name());
        return answer.map(report -> report.alone() ? recorded : member)
                .orElseGet(() -> members().isSilent(pod.get()) && (recorded || member));
    }

    private static Optional<String> connection(MaintenanceRequest request) {
        return Optional.ofNullable(request.spec().getConnection()).map(Serialization::asJson);
    }

    /**
     * Returns this observation with one more pod, which the cluster does not know: the pod has restarted empty, or has
     * a new address and does not answer. No server is queried again. Use the result only for the maintenance of that
     * pod. Other maintenances would mistake the pod for a member, record it, and send it commands when they migrate
     * slots.
     */
    ClusterObservation including(
            MaintenanceRequest request, String pod, Optional<NodeId> node, NamespaceMemory namespace, Instant now) {
        MemberSearch wider = members().including(pod);
        for (String removed : removedWithSetting(request)) {
            wider = wider.including(removed);
        }
        boolean named = node.flatMap(view::member)
                        .filter(member -> member.pod().isEmpty())
                        .isEmpty()
                || wider.probes().stream().noneMatch(probe -> probe.pod().name().equals(pod));
        if (wider == members() && (named || node.equals(Optional.ofNullable(recordedIds.get(pod))))) {
            return this;
        }
        Map<String, NodeId> ids = new HashMap<>(recordedIds);
        node.ifPresent(id -> ids.put(pod, id));
        ClusterView withPod = viewOf(wider, ids);
        // Remember that the pod belongs to this cluster, so that its maintenances are reconciled with the cluster's.
        ClusterMemory cluster = namespace.clusters().identify(withPod, records.recordedNodes(request), memory, now);
        return new ClusterObservation(
                first, found, records, ids, withPod, wider.endpoints(withPod), cluster, takeovers);
    }

    /**
     * Returns the pods that somebody has removed from the cluster, but whose servers still have the operator's value of
     * {@code cluster-allow-replica-migration}. The ending maintenance has to restore that setting there too.
     */
    private List<String> removedWithSetting(MaintenanceRequest request) {
        String name = Setting.ALLOW_REPLICA_MIGRATION;
        Optional<String> pinned = Optional.of(Setting.given(name));
        return records
                .of(request)
                .filter(live -> !request.wants())
                .flatMap(live -> live.snapshot().placement())
                .stream()
                .flatMap(recorded -> members().emptySiblings().stream()
                        .filter(probe -> probe.report()
                                .filter(now -> now.setting(name).equals(pinned))
                                .flatMap(now -> recorded.setting(now.id(), name))
                                .filter(was -> !Setting.isOurs(name, was))
                                .isPresent()))
                .map(probe -> probe.pod().name())
                .toList();
    }
}
