package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;

/** Finds the nodes that have or had a copy of a primary's shard. */
public final class ShardCopies {
    private ShardCopies() {}

    /**
     * Returns whether the node is a replica on the same worker as its primary, and the shard has no working copy on
     * another worker.
     */
    public static boolean isOnlyBesidePrimary(ClusterView view, Member node) {
        return !node.voter()
                && view.primaryOf(node.id())
                        .filter(primary ->
                                primary.voter() && node.onMachineOf(primary) && !worksElsewhere(view, primary))
                        .isPresent();
    }

    /**
     * Returns the primary's replicas, and the unreachable nodes whose shard is unknown, because these nodes may be
     * copies too.
     */
    public static List<Member> of(ClusterView view, Member primary) {
        return view.all().stream()
                .filter(m -> m.replicaOf(primary.id()) || (!m.reachable() && hasNoShard(view, m)))
                .toList();
    }

    /**
     * Returns whether the cluster no longer knows the node's shard. The other nodes remember a failed and replaced
     * primary without its slots. They remember a failed replica with the primary that it had when it went down, even if
     * that primary has lost its ID or its slots since.
     */
    public static boolean hasNoShard(ClusterView view, Member node) {
        return view.primaryOf(node.id()).filter(Member::voter).isEmpty();
    }

    /** Returns whether the primary has a working replica on another worker. */
    public static boolean worksElsewhere(ClusterView view, Member primary) {
        return view.replicasOf(primary.id()).stream().anyMatch(m -> m.available() && !m.onMachineOf(primary));
    }

    /**
     * Returns whether the primary is making a full copy for the replica, or will make the copy after its running save
     * ({@code wait_bgsave}).
     */
    public static boolean isCopying(Member primary, Member replica) {
        return primary.report().stream()
                .flatMap(report -> report.replication().replicas().stream())
                .anyMatch(link -> !link.online() && leadsTo(link, replica));
    }

    /**
     * Returns whether a node that the operator has borrowed as a temporary replica is replicating this primary, or
     * loading its first copy. The list of loans alone does not tell, because a loan stays recorded after it has ended.
     */
    public static boolean hasBorrowed(ClusterView view, Member primary, List<Loan> loans) {
        return loans.stream()
                .flatMap(loan -> view.member(loan.spare()).stream())
                .anyMatch(spare -> spare.replicaOf(primary.id()) || isCopying(primary, spare));
    }

    /**
     * Returns whether this entry of the primary's {@code INFO replication} has one of the replica's known addresses.
     */
    static boolean leadsTo(ReplicaLink link, Member replica) {
        String host = link.address().host();
        return replica.pod().filter(p -> p.at(host)).isPresent()
                || replica.address().host().equals(host)
                || replica.report()
                        .map(NodeReport::own)
                        .filter(own -> own.address().host().equals(host))
                        .isPresent();
    }
}
