package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One part of a {@link RepairPlan}. The members have their roles from before the whole plan. */
public sealed interface PlacementChange {
    /** Returns a sentence without a full stop for each command. */
    List<String> steps();

    /** A replica takes over from its primary. */
    record Failover(Member from, Member to) implements PlacementChange {
        @Override
        public List<String> steps() {
            return List.of("Fail over from " + from.name() + " to " + to.name());
        }
    }

    /** A spare, or the replica of another shard, copies the primary. */
    record Attachment(Member node, Member primary) {
        String text() {
            return "Attach " + node.name() + " to the shard of " + primary.name();
        }
    }

    /**
     * One attachment, or two. The second node leaves the shard that the first node has joined, when the first node is in sync.
     *
     * @param withoutReplica the first node is the only replica of the shard that gets the second node
     * @param migrating the nodes that the servers could move during the first copy, because another shard has never had a replica or has
     *     lost it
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
