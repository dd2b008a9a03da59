package dev.redismaintenance.operator.drains;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Answers the webhook. An implementation never blocks its caller. */
@FunctionalInterface
public interface DisruptionPolicy {

    /**
     * Returns why the pod has to stay for now, or empty if it may go.
     *
     * @param patience the result comes within this time. A pod that cannot be judged so soon has to stay
     */
    CompletableFuture<Optional<String>> refusal(Disruption disruption, Duration patience);
}
