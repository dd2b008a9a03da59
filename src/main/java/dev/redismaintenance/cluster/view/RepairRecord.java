package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds the stored progress of the repair of a cluster's placement. The operator writes the record before each step, so
 * that any operator pod can continue the repair.
 *
 * @param change the change of replicas that is under way
 * @param attempts the recent failovers and changes of replicas, the oldest first
 */
public record RepairRecord(Optional<Change> change, List<Attempt> attempts) {
    public static final RepairRecord NONE = new RepairRecord(Optional.empty(), List.of());

    /**
     * How long a failover may still be under way. The servers give a failover up after 5 seconds, and the primary
     * pauses writes for twice as long.
     */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(10);

    private static final Duration REMEMBERED = Duration.ofDays(1);
    private static final int MOST_ATTEMPTS = 100;

    public RepairRecord {
        attempts = List.copyOf(attempts);
    }

    /**
     * The move of a node into a shard, as a replica. A shard is identified by one of its slots, because its primary can
     * change.
     *
     * @param slot a slot of the shard that the node joins
     * @param home a slot of the node's former shard; empty for a spare
     */
    public record Move(NodeId node, int slot, Optional<Integer> home) {}

    /** The progress of a change of replicas. */
    public enum Phase {
        /** No node has received {@code CLUSTER REPLICATE} yet. */
        PREPARED,
        FIRST_SENT,
        SECOND_SENT,
        /** The first node returns to its former shard. */
        CANCELLED
    }

    /**
     * A change of replicas, which consists of one or two moves. The second node moves out of the shard that the first
     * node joins, and it moves only when the first node is in sync.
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
     * One failover or change of replicas that the repair has tried.
     *
     * @param run the run ID of the node. An attempt after a restart is not counted as a repetition, because the restart
     *     has taken the node's role, and nobody has undone the repair on purpose
     */
    public record Attempt(boolean failover, NodeId node, String run, Instant at) {
        public boolean repeats(Attempt other) {
            return failover == other.failover && node.equals(other.node) && run.equals(other.run);
        }
    }

    public RepairRecord with(Optional<Change> other) {
        return new RepairRecord(other, attempts);
    }

    public RepairRecord plus(Attempt attempt) {
        Stream<Attempt> kept = attempts.stream().skip(Math.max(0, attempts.size() - MOST_ATTEMPTS + 1));
        return new RepairRecord(change, Stream.concat(kept, Stream.of(attempt)).toList());
    }

    /** Returns the record without the attempt of its present change. */
    public RepairRecord withoutLastAttempt() {
        return new RepairRecord(change, attempts.subList(0, Math.max(0, attempts.size() - 1)));
    }

    public RepairRecord withoutOldAttempts(Instant now) {
        return new RepairRecord(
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
