package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.ProtectedPods;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Passes each request of the webhook to the policy for its kind.
 *
 * @param holds answers evictions and updates, which wait for as long as it takes
 * @param delays answers deletions, resizes, scale-downs and the update strategy Recreate, for which the operator copies no data
 */
public record DisruptionRouter(ProtectedPods pods, DisruptionPolicy holds, DisruptionPolicy delays)
        implements DisruptionPolicy {

    @Override
    public CompletableFuture<AdmissionResponse> answer(Disruption disruption, Duration patience) {
        boolean noRollingUpdate = disruption.kind() == Disruption.Kind.CONTROLLER_DELETION
                && (pods.scaleDown(disruption.namespace(), disruption.pod()).isPresent()
                        || pods.isRecreated(disruption.namespace(), disruption.pod()));
        return (noRollingUpdate || disruption.kind().waitsInCall() ? delays : holds).answer(disruption, patience);
    }
}
