package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is stored about the repair of a cluster's placement. It is written before each step, so any operator pod can continue.
 *
 * @param change the replicas that are changing their shards
 * @param attempts the recent failovers and changes, the oldest first
 */
public record RepairRecord(Optional<Change> change, List<Attempt> attempts) {
    public static final RepairRecord NONE = new RepairRecord(Optional.empty(), List.of());

    /** A server gives a failover up after 5 seconds, and holds back the writes for twice as long. */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(10);

    private static final Duration REMEMBERED = Duration.ofDays(1);
    private static final int MOST_ATTEMPTS = 100;

    public RepairRecord {
        attempts = List.copyOf(attempts);
    }

    /**
     * A node becomes the replica of a shard. A slot names a shard, because its primary can change.
     *
     * @param home a slot of the node's former shard; empty for a spare
     */
    public record Move(NodeId node, int slot, Optional<Integer> home) {}

    /** How far a change is. */
    public enum Phase {
        /** No node has got {@code CLUSTER REPLICATE} yet. */
        PREPARED,
        FIRST_SENT,
        SECOND_SENT,
        /** The first node returns to its former shard. */
        CANCELLED
    }

    /**
     * One move, or two. The second node leaves the shard that the first node joins, and only when the first node is in sync.
     *
     * @param pinned the nodes that have to get {@code cluster-allow-replica-migration yes} back
     * @param since when the phase began
     * @param written when the last step was about to be taken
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

    /** @param run the run ID of the node. A server that restarts loses its role without anybody's wish */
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
