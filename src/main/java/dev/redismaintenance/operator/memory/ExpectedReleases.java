package dev.redismaintenance.operator.memory;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells whether the release of a held pod is expected within seconds. In that case, the webhook refuses the eviction in
 * a way that makes the client library retry by itself.
 *
 * @param underWaySince by pod name, the time since which the pod's maintenance has waited for nothing slow. The value
 *     is empty while the maintenance waits for something slow
 */
public record ExpectedReleases(Map<String, Optional<Instant>> underWaySince) {

    /**
     * For at most this long, the webhook tells a client to retry a refused eviction by itself. client-go does that
     * silently, so a drain tool that evicts one pod after the other is blocked meanwhile. Cluster API allows ten
     * seconds for all pods of a worker ({@code EvictPods} in its {@code drain.go}).
     */
    public static final Duration PATIENCE = Duration.ofSeconds(7);

    public ExpectedReleases {
        underWaySince = Map.copyOf(underWaySince);
    }

    /**
     * Returns an updated copy. A pod keeps its start time for as long as its maintenance advances quickly.
     *
     * @param underWay by pod name, true if the pod's maintenance waits for nothing slow, such as a replica's full sync
     */
    public ExpectedReleases next(Map<String, Boolean> underWay, Instant now) {
        Map<String, Optional<Instant>> next = new HashMap<>();
        underWay.forEach((pod, quick) -> next.put(
                pod,
                underWaySince
                        .getOrDefault(pod, Optional.empty())
                        .or(() -> Optional.of(now))
                        .filter(since -> quick)));
        return new ExpectedReleases(next);
    }

    /**
     * Returns whether the pod will probably be allowed to stop within seconds. The answer is true for an unknown pod,
     * because its first eviction arrives before the operator has looked at it, and most pods are healthy.
     */
    public boolean isNear(String pod, Instant now) {
        return underWaySince
                .getOrDefault(pod, Optional.of(now))
                .filter(since -> now.isBefore(since.plus(PATIENCE)))
                .isPresent();
    }
}
