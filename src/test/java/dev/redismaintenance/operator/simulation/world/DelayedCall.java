package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.DeletionCheck;
import dev.redismaintenance.operator.drains.Disruption;
import java.util.Optional;
import java.util.Set;

/**
 * Simulates one webhook call for a deletion or a resize, which the operator keeps open during a failover. The operator
 * pod that has received the call checks the shard once per second.
 */
public final class DelayedCall implements Activity {
    /**
     * The seconds for which the operator may keep the call open: the API server's timeout, less the time for the
     * network.
     */
    public static final int PATIENCE = 8;

    private final SimulatedNamespace namespace;
    private final Disruption request;
    private Optional<OperatorProcess> process = Optional.empty();
    private Optional<DeletionCheck.Result> result = Optional.empty();
    private int seconds;

    public DelayedCall(SimulatedNamespace namespace, String pod, Disruption.Kind kind) {
        this.namespace = namespace;
        this.request = new Disruption(
                InMemoryKubernetes.NAMESPACE, pod, Optional.empty(), kind, false, false, Set.of("server"));
    }

    @Override
    public boolean act() {
        if (seconds == 0) {
            process = namespace.hasOperator() ? namespace.operators.receiver() : Optional.empty();
        }
        boolean late = seconds++ >= PATIENCE;
        result = process.flatMap(receiver -> receiver.look(request, late));
        boolean open = process.filter(receiver -> !receiver.isDead()).isPresent() && !late;
        boolean over = !open
                || result.filter(found -> !(found instanceof DeletionCheck.Result.Pending))
                        .isPresent();
        if (over && result.isPresent()) {
            namespace.answered(request, response().refusal());
        }
        return over;
    }

    /**
     * Returns whether the webhook call has got no answer, so that the API server has let the deletion or resize pass.
     */
    public boolean hasFailed() {
        return result.isEmpty();
    }

    public boolean hasHandedOver() {
        return result.filter(DeletionCheck.Result.HandedOver.class::isInstance).isPresent();
    }

    public Optional<String> warning() {
        return response() instanceof AdmissionResponse.Allowed allowed ? allowed.warning() : Optional.empty();
    }

    public AdmissionResponse response() {
        return result.filter(DeletionCheck.Result.Decided.class::isInstance)
                .map(decided -> ((DeletionCheck.Result.Decided) decided).response())
                .orElseGet(AdmissionResponse::allowed);
    }

    /** Returns for how many seconds the call has been open. */
    public int waited() {
        return seconds - 1;
    }
}
