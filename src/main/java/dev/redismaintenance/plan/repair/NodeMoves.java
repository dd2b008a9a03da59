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

/** What a node needs when it changes its shard. */
final class NodeMoves {
    private NodeMoves() {}

    /** A replica becomes an empty primary before it joins another shard. Returns whether that takes a reset. */
    static boolean needsReset(Member node) {
        return node.role() == Role.REPLICA
                && node.report().filter(NodeReport::letsGoAsMember).isEmpty();
    }

    /**
     * Returns whether the node could leave its new shard by itself. After a reset it learns from gossip that its former primary has had a
     * replica, and would return to that orphan after five seconds ({@code clusterHandleSlaveMigration}).
     */
    static boolean needsPin(Member node) {
        return needsReset(node) && mayMigrate(node);
    }

    static boolean mayMigrate(Member node) {
        return node.setting(Setting.ALLOW_REPLICA_MIGRATION).equals(Optional.of("yes"));
    }

    /** Returns the nodes that have to be kept in their shards until the last command is sent. */
    static List<Member> toPin(PlacementChange.Copies copies) {
        Stream<Member> first =
                Stream.of(copies.first().node()).filter(node -> copies.second().isPresent() && needsPin(node));
        return Stream.concat(first, copies.migrating().stream().filter(NodeMoves::mayMigrate))
                .distinct()
                .toList();
    }

    /** Returns the Redis user's missing commands for the move. */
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
