package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the facts that only an automatic maintenance needs. No person is there to choose between a failover and a slot
 * migration. An automatic maintenance therefore waits for absent servers, but only for a limited time.
 *
 * @param kind the kind of request that would stop the pod; empty without the webhook
 * @param awaited the servers that are restarting or cannot replicate, and may soon be replicas in sync
 * @param overdue the absent servers for which the operator has waited long enough, or that a scale-down has removed
 * @param failedShards the primaries that stay down without a successor, while a majority can still vote
 * @param moving the replicas of the pod's shard that share their primary's worker, and that the drain is about to move
 *     to another worker
 * @param unjoined the empty servers that run outside the cluster, while the cluster lacks a copy of the pod's shard
 * @param copy the facts that decide whether copying the shard is needed and worthwhile before the pod's eviction
 * @param deletion present for a deletion, a resize or a scale-down, for which no data is copied
 * @param stalled whether the maintenance was stalled at its last reconciliation
 */
public record AutomaticRequest(
        Optional<StopRequest.Kind> kind,
        Set<NodeId> awaited,
        Set<NodeId> overdue,
        Set<NodeId> failedShards,
        Set<NodeId> moving,
        List<Member> unjoined,
        EvictionConstraints copy,
        Optional<PendingDeletion> deletion,
        boolean stalled) {

    public boolean isUpdate() {
        return kind.equals(Optional.of(StopRequest.Kind.Update));
    }
}
