package dev.redismaintenance.operator.drains;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Answers the webhook. An implementation never blocks its caller. */
@FunctionalInterface
public interface DisruptionPolicy {

    /**
     * Decides whether the pod may stop.
     *
     * @param patience the time within which the returned future completes
     */
    CompletableFuture<AdmissionResponse> answer(Disruption disruption, Duration patience);
}
