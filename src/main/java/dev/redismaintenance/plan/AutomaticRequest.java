package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What only an automatic maintenance knows. Nobody is there to choose its way, so it waits for absent servers, and for a limited time.
 *
 * @param kind what has asked the pod to leave; empty without the webhook
 * @param awaited the servers that are restarting or cannot replicate, and may soon be a replica in sync
 * @param overdue those that were awaited for long enough
 * @param failedShards the primaries that stay down without a successor, while a majority can still vote
 * @param moving the replicas of the pod's shard that share their primary's worker, and that the drain is about to move to another one
 * @param unjoined the empty servers that run outside the cluster, while it misses a copy of the pod's shard
 * @param copy whether the pod's eviction needs and justifies a copy
 * @param deletion present if the request waits only for a failover
 * @param stalled the maintenance was stalled at its last look
 */
public record AutomaticRequest(
        Optional<LeaveRequest.Kind> kind,
        Set<NodeId> awaited,
        Set<NodeId> overdue,
        Set<NodeId> failedShards,
        Set<NodeId> moving,
        List<Member> unjoined,
        CopyNeed copy,
        Optional<PendingDeletion> deletion,
        boolean stalled) {

    public boolean isUpdate() {
        return kind.equals(Optional.of(LeaveRequest.Kind.Update));
    }
}
