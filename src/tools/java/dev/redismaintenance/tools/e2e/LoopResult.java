package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.List;

/**
 * The result of one run of a {@link LoopCase}.
 *
 * @param rest the time from the last uncordon until no maintenance is left
 * @param samePlaces whether every pod has its first worker and its first role again
 */
record LoopResult(
        List<Duration> drains, Duration rest, boolean slotsMoved, long lostKeys, Told client, boolean samePlaces) {
    Duration allDrains() {
        return drains.stream().reduce(Duration.ZERO, Duration::plus);
    }

    long lostKeysAndWrites() {
        return lostKeys + client.lost();
    }
}
