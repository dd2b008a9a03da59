package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.Optional;

/** The result of one run of a {@link ScaleTrial}. */
sealed interface ScaleResult {

    /**
     * @param took the time of the drains or the restarts
     * @param back the time from the uncordon, or from the end of the restarts, until no maintenance is left; empty for
     *     the hook
     * @param restored whether roles and slots are as before
     * @param shardsGone the number of shards whose two pods were gone at the same time
     */
    record Measured(Duration took, Optional<Duration> back, Told client, boolean restored, int shardsGone)
            implements ScaleResult {}

    record Failed(String cause) implements ScaleResult {}
}
