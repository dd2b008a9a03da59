package dev.redismaintenance.operator.drains;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Answers the webhook. An implementation never blocks its caller. */
@FunctionalInterface
public interface DisruptionPolicy {

    /** @param patience the result comes within this time */
    CompletableFuture<AdmissionResponse> answer(Disruption disruption, Duration patience);
}
