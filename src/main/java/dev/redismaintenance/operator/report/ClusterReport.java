package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.ClusterStatus;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.MemberStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeRole;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the status of a NodeMaintenance with {@code reportCluster}, which lists the nodes of the cluster. The status
 * contains no value that changes while the cluster stays the same, so it is rarely written.
 */
public record ClusterReport(NodeMaintenance resource, String now) {

    /**
     * Returns the status for the observed cluster.
     *
     * @param released the pods that are allowed to stop, because their NodeMaintenance was Ready before the servers
     *     were queried
     */
    public NodeMaintenanceStatus of(ClusterOverview.Seen seen, Set<String> released) {
        if (seen.problem().isPresent()) {
            return failed(seen.problem().get());
        }
        ConditionList conditions = new ConditionList(resource, now);
        String message = "status.cluster lists the nodes of the cluster. This resource starts no maintenance";
        conditions.add(ConditionType.Ready, ConditionStatus.True, Reason.ClusterReported, message);
        List<MemberStatus> members = seen.view().all().stream()
                .sorted(Comparator.comparing(Member::name))
                .map(member -> member(member, released))
                .toList();
        NodeMaintenanceStatus status = status(conditions);
        status.setCluster(new ClusterStatus(seen.healthy(), members));
        return status;
    }

    /** Returns a status that reports the problem and lists no nodes, because the earlier list may be outdated. */
    public NodeMaintenanceStatus failed(Trouble trouble) {
        ConditionList conditions = new ConditionList(resource, now);
        conditions.add(ConditionType.Ready, ConditionStatus.False, trouble.reason(), trouble.message());
        conditions.add(ConditionType.Stalled, ConditionStatus.True, trouble.reason(), trouble.message());
        return status(conditions);
    }

    private NodeMaintenanceStatus status(ConditionList conditions) {
        NodeMaintenanceStatus status = new NodeMaintenanceStatus();
        status.setObservedGeneration(resource.getMetadata().getGeneration());
        status.setTarget("pod/" + resource.getSpec().getPodName());
        status.setConditions(conditions.list());
        return status;
    }

    /**
     * Uses null instead of an empty string, because an empty string is not stored. The status that is read back would
     * otherwise always differ from the computed status.
     */
    private static MemberStatus member(Member member, Set<String> released) {
        Optional<PodFacts> pod = member.pod();
        return new MemberStatus(
                member.id().value(),
                pod.map(PodFacts::name).orElse(null),
                pod.map(PodFacts::uid).orElse(null),
                member.address().host().isEmpty() ? null : member.address().host(),
                member.role() == Role.PRIMARY ? NodeRole.PRIMARY : NodeRole.REPLICA,
                member.primary().map(NodeId::value).orElse(null),
                member.slots().isEmpty() ? null : member.slots().toString().replace(' ', ','),
                member.reachable() && !member.failing(),
                // Whether the pod has the maintenance label, which stays until the roles are restored. kubectl rladmin
                // compares this field with the pod's real label to detect an outdated report.
                pod.flatMap(PodFacts::mark).isPresent(),
                pod.map(PodFacts::name).filter(released::contains).isPresent());
    }
}
