package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;

/** Finds the nodes that have or had a copy of a primary's shard. */
public final class ShardCopies {
    private ShardCopies() {}

    /** A shard without a replica counts the silent nodes that belong to no shard any more. */
    public static List<Member> of(ClusterView view, Member primary) {
        List<Member> replicas = view.replicasOf(primary.id());
        return replicas.isEmpty()
                ? view.all().stream()
                        .filter(m -> !m.reachable() && hasNoShard(view, m))
                        .toList()
                : replicas;
    }

    /** A primary that has failed over is remembered without slots. A replica loses its primary when the others forget that ID. */
    private static boolean hasNoShard(ClusterView view, Member node) {
        return node.role() == Role.PRIMARY
                ? !node.voter()
                : view.primaryOf(node.id()).isEmpty();
    }

    /** Returns whether the primary has a working replica on another worker. */
    public static boolean worksElsewhere(ClusterView view, Member primary) {
        return view.replicasOf(primary.id()).stream().anyMatch(m -> m.available() && !m.onMachineOf(primary));
    }

    /** Returns whether the primary is making a full copy for the replica, or will after its running save ({@code wait_bgsave}). */
    public static boolean isCopying(Member primary, Member replica) {
        return primary.report().stream()
                .flatMap(report -> report.replication().replicas().stream())
                .anyMatch(link -> !link.online() && leadsTo(link, replica));
    }

    /** Returns whether a line of a primary's list of replicas has one of the known addresses of this node. */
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
