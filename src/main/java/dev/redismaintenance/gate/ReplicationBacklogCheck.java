package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.view.Member;
import java.util.Optional;

/**
 * Checks whether a primary has enough memory for a replication backlog.
 *
 * <p>A primary creates the backlog when it gets its first replica. Redis also creates the backlog when it sends slots
 * atomically ({@code createReplicationBacklogIfNeeded}). The backlog fills under writes and counts against
 * {@code maxmemory} ({@code freeMemoryGetNotCountedMemory}), so a nearly full primary evicts keys for the backlog or
 * refuses writes (measured, Valkey 9.1 and Redis 8.8).
 */
public final class ReplicationBacklogCheck {
    private ReplicationBacklogCheck() {}

    /** Returns why the primary has no room for a first replica, as a clause that follows its name. */
    public static Optional<String> doesNotFit(Member primary, KeyLoss allowed) {
        return primary.report()
                .filter(report -> report.replication().replicas().isEmpty())
                .filter(report -> allowed == KeyLoss.NONE || report.memory().evictable() < 1)
                .flatMap(ReplicationBacklogCheck::doesNotFit);
    }

    /**
     * Predicts the memory use of a primary after it has migrated its slots away. With atomic slot migration, Redis
     * creates a replication backlog on the sender, so the size of the backlog is added. Even a very full server sends
     * at least its last slot that way.
     */
    static Memory afterSending(NodeReport report) {
        return report.setting(Setting.REPL_BACKLOG_SIZE)
                .filter(size -> report.way() == MoveWay.ATOMIC_FROM_TARGET)
                .filter(size -> report.replication().replicas().isEmpty())
                .map(size -> report.memory().withBacklog(Long.parseLong(size)))
                .orElse(report.memory());
    }

    private static Optional<String> doesNotFit(NodeReport report) {
        long limit = report.memory().limit();
        long used = report.memory().used();
        return report.setting(Setting.REPL_BACKLOG_SIZE)
                .map(Long::parseLong)
                .filter(backlog -> limit > 0 && used + backlog > limit)
                .map(backlog -> "uses " + Bytes.text(used) + " and needs " + Bytes.text(backlog)
                        + " more for the backlog of a replica (repl-backlog-size), but its maxmemory is "
                        + Bytes.text(limit));
    }
}
