package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells which commands and settings a node needs when a repair moves it to another shard. */
final class ShardChangeRequirements {
    private ShardChangeRequirements() {}

    /**
     * Returns whether the node needs {@code CLUSTER RESET}. A replica has to become an empty primary before it joins
     * another shard, and some servers can do that only by a reset.
     */
    static boolean needsReset(Member node) {
        return node.role() == Role.REPLICA
                && node.report().filter(NodeReport::letsGoAsMember).isEmpty();
    }

    /**
     * Returns whether automatic replica migration has to be switched off on the node, because the node could otherwise
     * abandon its new shard. After a reset, the node learns from gossip that its former primary has had a replica and
     * now has none. The node would then return to that primary after five seconds
     * ({@code clusterHandleSlaveMigration}).
     */
    static boolean needsPin(Member node) {
        return needsReset(node) && mayMigrate(node);
    }

    static boolean mayMigrate(Member node) {
        return node.setting(Setting.ALLOW_REPLICA_MIGRATION).equals(Optional.of("yes"));
    }

    /**
     * Returns the nodes on which the operator switches {@code cluster-allow-replica-migration} off while it moves
     * replicas, so that Redis does not move these nodes elsewhere meanwhile.
     */
    static List<Member> toPin(PlacementChange.Copies copies) {
        Stream<Member> first =
                Stream.of(copies.first().node()).filter(node -> copies.second().isPresent() && needsPin(node));
        return Stream.concat(first, copies.migrating().stream().filter(ShardChangeRequirements::mayMigrate))
                .distinct()
                .toList();
    }

    /** Returns the commands that the move needs and that the operator's Redis user may not run. */
    static List<String> lacking(Situation cluster, Member node) {
        Set<String> needed = needsReset(node)
                ? Set.of("cluster|replicate", "cluster|reset", "cluster|meet")
                : Set.of("cluster|replicate");
        return cluster.denied().getOrDefault(node.id(), List.of()).stream()
                .filter(needed::contains)
                .toList();
    }

    static int slotOf(Member primary) {
        return primary.slots().stream().findFirst().orElseThrow();
    }
}
