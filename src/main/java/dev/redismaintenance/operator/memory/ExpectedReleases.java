package dev.redismaintenance.operator.memory;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Says of each pod that was asked to leave whether its release is seconds away. A client then repeats the eviction by itself.
 *
 * @param underWaySince by pod: since when its maintenance has waited for nothing slow, or empty while it does
 */
public record ExpectedReleases(Map<String, Optional<Instant>> underWaySince) {

    /**
     * client-go hides the refusals that it repeats, and some tools evict one pod after the other. Cluster API gives all pods of a worker
     * ten seconds ({@code EvictPods} in its {@code drain.go}).
     */
    public static final Duration PATIENCE = Duration.ofSeconds(7);

    public ExpectedReleases {
        underWaySince = Map.copyOf(underWaySince);
    }

    /** @param underWay by pod: whether its maintenance waits for nothing slow */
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

    /** The first request for a pod is answered before anything is known, and most pods are healthy. */
    public boolean isNear(String pod, Instant now) {
        return underWaySince
                .getOrDefault(pod, Optional.of(now))
                .filter(since -> now.isBefore(since.plus(PATIENCE)))
                .isPresent();
    }
}
