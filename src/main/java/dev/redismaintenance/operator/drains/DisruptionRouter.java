package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.ProtectedPods;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Passes each request of the webhook to the policy for its kind.
 *
 * @param holds answers evictions and updates, which wait for as long as it takes
 * @param delays answers deletions, resizes and scale-downs, for which the operator copies no data
 */
public record DisruptionRouter(ProtectedPods pods, DisruptionPolicy holds, DisruptionPolicy delays)
        implements DisruptionPolicy {

    @Override
    public CompletableFuture<AdmissionResponse> answer(Disruption disruption, Duration patience) {
        boolean scaleDown = disruption.kind() == Disruption.Kind.CONTROLLER_DELETION
                && pods.scaleDown(disruption.namespace(), disruption.pod()).isPresent();
        return (scaleDown || disruption.kind().waitsInCall() ? delays : holds).answer(disruption, patience);
    }
}
