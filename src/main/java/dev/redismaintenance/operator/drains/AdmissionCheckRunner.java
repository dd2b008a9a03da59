package dev.redismaintenance.operator.drains;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs the checks that decide whether a pod may stop, and answers the API server before the webhook call times out. The
 * operator registers two webhooks, so one eviction can arrive twice at once. Such equal requests share one check.
 * Results are not cached, because a failover can make them wrong within a second.
 */
public final class AdmissionCheckRunner {

    private final Executor executor;
    private final Clock clock;
    private final Map<Disruption, CompletableFuture<AdmissionResponse>> underWay = new ConcurrentHashMap<>();

    /**
     * Creates the runner of the checks.
     *
     * @param executor runs the checks, and should have few threads. With many threads and little CPU, the checks of a
     *     drain would all run at once and all be late, at every attempt
     */
    public AdmissionCheckRunner(Executor executor, Clock clock) {
        this.executor = executor;
        this.clock = clock;
    }

    /**
     * Runs the check, or joins the running check of an equal request.
     *
     * @param check receives its deadline, and returns the response. It must not throw
     * @param late the refusal to return if the check does not end in time
     */
    @SuppressWarnings("ReferenceEquality") // The identity tells whether this request has started the check.
    CompletableFuture<AdmissionResponse> run(
            Disruption request, Duration patience, Function<Instant, AdmissionResponse> check, AdmissionResponse late) {
        Instant deadline = clock.instant().plus(patience);
        CompletableFuture<AdmissionResponse> own = new CompletableFuture<>();
        CompletableFuture<AdmissionResponse> shared =
                underWay.merge(request, own, (other, next) -> other.isDone() ? next : other);
        if (shared != own) {
            return shared;
        }
        executor.execute(() -> {
            AdmissionResponse response = own.isDone() ? late : check.apply(deadline);
            underWay.remove(request, own);
            // Check the deadline again, because a process that was frozen may get here before its timer fires.
            own.complete(clock.instant().isBefore(deadline) ? response : late);
        });
        return own.completeOnTimeout(late, patience.toMillis(), TimeUnit.MILLISECONDS);
    }
}
