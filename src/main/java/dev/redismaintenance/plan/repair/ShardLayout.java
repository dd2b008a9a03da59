package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Models the primary and the replicas of one shard after some planned failovers and replica moves.
 *
 * @param owner the shard's primary before the plan. It identifies the shard, and candidates for the shard are compared
 *     with it
 * @param replicas only the replicas that work and may be promoted
 */
record ShardLayout(Member owner, Member primary, List<Member> replicas) {
    static ShardLayout of(ClusterView view, Member primary) {
        List<Member> replicas = view.replicasOf(primary.id()).stream()
                .filter(replica -> replica.reachable()
                        && !replica.failing()
                        && replica.machine().isPresent())
                .filter(replica -> !TakeoverChecks.promotionDisabled(replica, primary))
                .sorted(Comparator.comparing(Member::name))
                .toList();
        return new ShardLayout(primary, primary, replicas);
    }

    boolean isSameShard(ShardLayout other) {
        return owner.id().equals(other.owner.id());
    }

    Set<String> domains(FailureDomain domain) {
        return Stream.concat(Stream.of(primary), replicas.stream())
                .flatMap(node -> domain.of(node).stream())
                .collect(Collectors.toSet());
    }

    boolean survives(FailureDomain domain) {
        return domains(domain).size() > 1;
    }

    ShardLayout plus(Member replica) {
        return new ShardLayout(
                owner,
                primary,
                Stream.concat(replicas.stream(), Stream.of(replica)).toList());
    }

    ShardLayout minus(Member replica) {
        return new ShardLayout(
                owner,
                primary,
                replicas.stream()
                        .filter(other -> !other.id().equals(replica.id()))
                        .toList());
    }

    ShardLayout afterFailoverTo(Member replica) {
        return new ShardLayout(owner, replica, minus(replica).plus(primary).replicas);
    }
}
