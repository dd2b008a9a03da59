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
     * A release counts as near for at most this long. client-go does not report the refusals that it retries, so a
     * drain tool that evicts one pod after the other is blocked meanwhile. Cluster API allows ten seconds for all pods
     * of a worker ({@code EvictPods} in its {@code drain.go}).
     */
    public static final Duration PATIENCE = Duration.ofSeconds(7);

    public ExpectedReleases {
        underWaySince = Map.copyOf(underWaySince);
    }

    /** @param underWay by pod name, true if the pod's maintenance waits for nothing slow */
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
     * Returns whether the pod's release is expected within seconds. An unknown pod counts as near, because the webhook
     * answers the first eviction before anything is observed, and most pods are healthy.
     */
    public boolean isNear(String pod, Instant now) {
        return underWaySince
                .getOrDefault(pod, Optional.of(now))
                .filter(since -> now.isBefore(since.plus(PATIENCE)))
                .isPresent();
    }
}
