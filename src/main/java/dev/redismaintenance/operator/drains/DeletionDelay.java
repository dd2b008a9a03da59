package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.KubernetesException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a deletion, a resize or a scale-down until the failover is over. It keeps the call of the webhook open, and
 * repeats the {@link DeletionCheck} until the check has a result. No thread is blocked between the checks.
 */
public record DeletionDelay(DeletionCheck check, Executor executor, Clock clock) implements DisruptionPolicy {

    private static final Logger LOG = LoggerFactory.getLogger(DeletionDelay.class);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * A former primary keeps running this long, so that its clients get their MOVED replies and read the new topology.
     */
    private static final Duration REDIRECT_TIME = Duration.ofMillis(500);

    /** The time limit of one check. The check waits half of this time for a server that does not answer. */
    private static final Duration LONGEST_CHECK = Duration.ofSeconds(4);

    @Override
    public CompletableFuture<AdmissionResponse> answer(Disruption request, Duration patience) {
        if (!check.concerns(request)) {
            return CompletableFuture.completedFuture(AdmissionResponse.allowed());
        }
        Instant end = clock.instant().plus(patience);
        CompletableFuture<Optional<AdmissionResponse>> result = new CompletableFuture<>();
        executor.execute(() -> look(request, end, result));
        return result.completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(
                        found -> found.orElseGet(() -> check.undecided(request, "its failover is not complete yet")));
    }

    private void look(Disruption request, Instant end, CompletableFuture<Optional<AdmissionResponse>> result) {
        if (result.isDone()) {
            return;
        }
        DeletionCheck.Result found =
                checked(request, Collections.min(List.of(end, clock.instant().plus(LONGEST_CHECK))));
        if (found instanceof DeletionCheck.Result.Decided decided) {
            result.complete(Optional.of(decided.response()));
        } else if (found instanceof DeletionCheck.Result.HandedOver) {
            Duration left = Duration.between(clock.instant(), end).minus(PAUSE);
            result.completeOnTimeout(
                    Optional.of(AdmissionResponse.allowed()),
                    Math.min(left.toMillis(), REDIRECT_TIME.toMillis()),
                    TimeUnit.MILLISECONDS);
        } else {
            CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS, executor)
                    .execute(() -> look(request, end, result));
        }
    }

    private DeletionCheck.Result checked(Disruption request, Instant deadline) {
        try {
            return check.look(request, deadline);
        } catch (KubernetesException e) {
            return new DeletionCheck.Result.Decided(
                    check.undecided(request, "the operator cannot prepare its stop: " + e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("the webhook cannot check the stop of pod {}/{}", request.namespace(), request.pod(), e);
            return new DeletionCheck.Result.Decided(
                    check.undecided(request, "the operator met an error of its own. Its log has more"));
        }
    }
}
