package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of a placement repair, which spreads primaries and replicas over the workers. The operator stores this
 * record before each step, so that another operator pod can continue after a crash.
 *
 * @param change the move of replicas to other shards that is under way
 * @param attempts the recent failovers and moves of replicas, the oldest first
 */
public record PlacementRepairProgress(Optional<Change> change, List<Attempt> attempts) {
    public static final PlacementRepairProgress NONE = new PlacementRepairProgress(Optional.empty(), List.of());

    /**
     * How long a failover may still be under way. The servers give a failover up after 5 seconds, and the primary
     * pauses writes for twice as long.
     */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(10);

    private static final Duration REMEMBERED = Duration.ofDays(1);
    private static final int MOST_ATTEMPTS = 100;

    public PlacementRepairProgress {
        attempts = List.copyOf(attempts);
    }

    /**
     * The move of a Redis node into a shard, as a replica. A shard is identified by one of its slots, because its
     * primary can change.
     *
     * @param slot a slot of the shard that the node joins
     * @param home a slot of the node's former shard; empty if the node was in no shard with slots
     */
    public record Move(NodeId node, int slot, Optional<Integer> home) {}

    /** Tells how far the operator has got with moving one or two replicas to other shards. */
    public enum Phase {
        /** No node has received {@code CLUSTER REPLICATE} yet. */
        PREPARED,
        FIRST_SENT,
        SECOND_SENT,
        /** The operator has given the change up, and sends the replica that moved first back to its former shard. */
        CANCELLED
    }

    /**
     * Moves one replica to another shard, or makes two replicas change places. For example, replica A joins the shard
     * of replica B. B leaves only when A is in sync, so that this shard always has a replica in sync.
     *
     * @param pinned the nodes on which the repair sets {@code cluster-allow-replica-migration} to no, and has to set it
     *     back to yes
     * @param since when the present phase began
     * @param written when the record was last stored, which is just before the last step
     */
    public record Change(
            Move first, Optional<Move> second, Phase phase, List<NodeId> pinned, Instant since, Instant written) {
        public Change {
            pinned = List.copyOf(pinned);
        }

        public Change at(Phase next, Instant now) {
            return new Change(first, second, next, pinned, next == phase ? since : now, now);
        }
    }

    /**
     * One failover or move of a replica that the placement repair has tried. The operator remembers its attempts, so
     * that it stops repeating a step that keeps failing or that somebody keeps undoing.
     *
     * @param run the run ID of the Redis process. It changes with a restart, so a step that a restart has undone can be
     *     tried again
     */
    public record Attempt(boolean failover, NodeId node, String run, Instant at) {
        public boolean repeats(Attempt other) {
            return failover == other.failover && node.equals(other.node) && run.equals(other.run);
        }
    }

    public PlacementRepairProgress with(Optional<Change> other) {
        return new PlacementRepairProgress(other, attempts);
    }

    public PlacementRepairProgress plus(Attempt attempt) {
        Stream<Attempt> kept = attempts.stream().skip(Math.max(0, attempts.size() - MOST_ATTEMPTS + 1));
        return new PlacementRepairProgress(
                change, Stream.concat(kept, Stream.of(attempt)).toList());
    }

    /** Forgets the latest attempt, so that a step which a maintenance has interrupted is not counted as a failure. */
    public PlacementRepairProgress withoutLastAttempt() {
        return new PlacementRepairProgress(change, attempts.subList(0, Math.max(0, attempts.size() - 1)));
    }

    public PlacementRepairProgress withoutOldAttempts(Instant now) {
        return new PlacementRepairProgress(
                change,
                attempts.stream()
                        .filter(one -> now.isBefore(one.at().plus(REMEMBERED)))
                        .toList());
    }

    /** Returns the failover that the servers may still be working on. */
    public Optional<Attempt> recentFailover(Instant now) {
        return attempts.reversed().stream()
                .limit(1)
                .filter(last -> last.failover()
                        && Duration.between(last.at(), now).abs().compareTo(FAILOVER_TIME) < 0)
                .findFirst();
    }
}
