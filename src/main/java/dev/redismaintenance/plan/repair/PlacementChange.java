package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One failover or one change of replicas in a {@link RepairPlan}. The {@link Member} values show the roles from before
 * the whole plan.
 */
public sealed interface PlacementChange {
    /** Describes the change for a person: one sentence for each step, without the full stop. */
    List<String> steps();

    /** A replica takes over from its primary. */
    record Failover(Member from, Member to) implements PlacementChange {
        @Override
        public List<String> steps() {
            return List.of("Fail over from " + from.name() + " to " + to.name());
        }
    }

    /** An empty primary, or a replica of another shard, becomes a replica of the primary and copies its data. */
    record Attachment(Member node, Member primary) {
        String text() {
            return "Attach " + node.name() + " to the shard of " + primary.name();
        }
    }

    /**
     * Moves one or two nodes to other shards. With two nodes, the first replaces the second: for example, node a joins
     * the shard of replica b, and once a is in sync, b moves on to another shard.
     *
     * @param withoutReplica whether the first node is the only replica of the shard that the second node joins. That
     *     shard then has no replica between the two attachments
     * @param migrating the nodes that the servers could move by automatic replica migration during the first copy,
     *     because another shard has no replica
     */
    record Copies(Attachment first, Optional<Attachment> second, boolean withoutReplica, List<Member> migrating)
            implements PlacementChange {
        Copies(Attachment only) {
            this(only, Optional.empty(), false, List.of());
        }

        List<Attachment> all() {
            return Stream.concat(Stream.of(first), second.stream()).toList();
        }

        @Override
        public List<String> steps() {
            String gap = second.filter(last -> withoutReplica)
                    .map(last ->
                            ". Until the next step is done, " + last.primary().name() + " has no replica")
                    .orElse("");
            return Stream.concat(Stream.of(first.text() + gap), second.map(Attachment::text).stream())
                    .toList();
        }
    }
}
