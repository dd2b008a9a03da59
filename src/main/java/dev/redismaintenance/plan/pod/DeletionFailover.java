package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.Candidates;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the replica to which a primary can hand over before a deletion. The failover waits for no other maintenance and
 * skips the safety checks, because it leaves the shard with all its copies. It only has to be able to succeed.
 */
record DeletionFailover(Situation s, PendingDeletion deletion) {

    /**
     * Returns whether the node owns slots. The server's report about itself counts too, because the other nodes learn
     * of a failover later.
     */
    static boolean isPrimary(Situation s) {
        return s.target()
                .filter(node -> node.voter()
                        || node.report().filter(r -> !r.own().slots().isEmpty()).isPresent())
                .isPresent();
    }

    static boolean hasMajority(ClusterView view) {
        return view.voters().filter(voter -> !voter.failing()).count() >= view.quorum();
    }

    /**
     * Returns the replica that can take over now. A failover during an atomic slot migration of the shard may lose the
     * keys of the migrating slots (valkey#2724).
     */
    Optional<Member> target() {
        return replica()
                .filter(any ->
                        hasMajority(s.view()) && !s.view().movesSlots(s.node().orElseThrow()));
    }

    /**
     * Returns the replica that is in sync and stays. As a last resort, this can be a replica whose own maintenance has
     * begun. Once that replica is the primary, the webhook refuses its eviction again.
     */
    Optional<Member> replica() {
        Set<NodeId> gone = new HashSet<>(s.released());
        gone.addAll(deletion.removed());
        return s.target()
                .filter(node -> node.voter() && node.reachable())
                .flatMap(primary -> new Candidates(s, primary, gone, true)
                        .best(replica -> true)
                        .filter(Member::inSync)
                        .or(() -> new Candidates(s, primary, deletion.removed(), true).lastResort(this::staysForNow)));
    }

    /**
     * A pod that a rolling update is waiting to replace outlives a scale-down, because the StatefulSet controller
     * updates no pod before its scale-down is over ({@code updateStatefulSet}).
     */
    private boolean staysForNow(PodFacts pod) {
        boolean awaitsUpdate = pod.leave()
                .request()
                .filter(request -> request.kind() == StopRequest.Kind.Update)
                .isPresent();
        return !pod.leave().drainable() || (deletion.isScaleDown() && awaitsUpdate);
    }
}
