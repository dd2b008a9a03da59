package dev.redismaintenance.cluster.node;

import java.time.Duration;
import java.util.Optional;

/**
 * Tells how often a server has saved its RDB file.
 *
 * @param begun how many saves the process has begun, including the running one and failed ones ({@code rdb_saves})
 * @param running for how long the present background save has run
 */
public record Saves(long begun, Optional<Duration> running) {
    public static final Saves NONE = new Saves(0, Optional.empty());

    public long ended() {
        return running.isPresent() ? begun - 1 : begun;
    }
}
