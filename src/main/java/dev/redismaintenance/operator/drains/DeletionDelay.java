package dev.redismaintenance.operator.drains;

import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the call of the webhook for a deletion, a resize or a scale-down open until its {@link DeletionCall} has an
 * answer, or the time is up. No thread is blocked between the checks.
 */
public record DeletionDelay(DeletionCheck check, Executor executor, Clock clock) implements DisruptionPolicy {

    @Override
    public CompletableFuture<AdmissionResponse> answer(Disruption request, Duration patience) {
        DeletionCall call = new DeletionCall(check, request, patience, clock);
        if (!call.isNeeded()) {
            return CompletableFuture.completedFuture(AdmissionResponse.allowed());
        }
        CompletableFuture<Optional<AdmissionResponse>> result = new CompletableFuture<>();
        executor.execute(() -> poll(call, result));
        return result.completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(found -> found.orElseGet(call::atEnd));
    }

    private void poll(DeletionCall call, CompletableFuture<Optional<AdmissionResponse>> result) {
        if (result.isDone()) {
            return;
        }
        switch (call.next()) {
            case DeletionCall.Next.Answer(AdmissionResponse response, Duration delay) ->
                result.completeOnTimeout(Optional.of(response), delay.toMillis(), TimeUnit.MILLISECONDS);
            case DeletionCall.Next.Again(Duration pause) ->
                CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, executor)
                        .execute(() -> poll(call, result));
        }
    }
}
