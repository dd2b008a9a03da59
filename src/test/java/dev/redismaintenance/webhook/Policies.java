package dev.redismaintenance.webhook;

import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Creates simple {@link DisruptionPolicy} objects for tests. */
public final class Policies {

    private Policies() {}

    /** Returns a policy that answers at once. */
    public static DisruptionPolicy of(Function<Disruption, Optional<String>> refusal) {
        return (disruption, patience) -> CompletableFuture.completedFuture(refusal.apply(disruption)
                .<AdmissionResponse>map(message -> new AdmissionResponse.Refused(message, false))
                .orElseGet(AdmissionResponse::allowed));
    }
}
