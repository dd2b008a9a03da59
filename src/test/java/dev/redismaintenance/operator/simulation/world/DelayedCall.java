package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.DeletionCall;
import dev.redismaintenance.operator.drains.Disruption;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Simulates one request for a deletion or a resize, as client-go sends it. The operator pod that receives a call of the
 * webhook keeps it open, and checks the shard once per second. The client repeats a refusal with {@code Retry-After}.
 */
public final class DelayedCall implements Activity {

    /**
     * The seconds for which the operator may keep one call open: the API server's timeout, less the time for the
     * network.
     */
    public static final int PATIENCE = 8;

    /** client-go repeats a request ten times ({@code with_retry.go}). */
    private static final int MOST_CALLS = 11;

    private final SimulatedNamespace namespace;
    private final Disruption request;
    private Optional<OperatorProcess> process = Optional.empty();
    private Optional<DeletionCall> call = Optional.empty();
    private Optional<AdmissionResponse> response = Optional.empty();
    private int calls;
    private int secondsOfCall;
    private int seconds;

    public DelayedCall(SimulatedNamespace namespace, String pod, Disruption.Kind kind) {
        this(namespace, request(pod, kind, false));
    }

    private DelayedCall(SimulatedNamespace namespace, Disruption request) {
        this.namespace = namespace;
        this.request = request;
    }

    private static Disruption request(String pod, Disruption.Kind kind, boolean preempts) {
        return new Disruption(
                InMemoryKubernetes.NAMESPACE, pod, Optional.empty(), kind, false, false, Set.of("server"), preempts);
    }

    /** Returns a deletion that only the webhook which fails closed receives. */
    public static DelayedCall checkOnly(SimulatedNamespace namespace, String pod) {
        return new DelayedCall(
                namespace, request(pod, Disruption.Kind.DELETION, false).asCheckOnly());
    }

    /** Returns a deletion by the scheduler or by a taint. */
    public static DelayedCall preemption(SimulatedNamespace namespace, String pod) {
        return new DelayedCall(namespace, request(pod, Disruption.Kind.DELETION, true));
    }

    @Override
    public boolean act() {
        seconds++;
        if (secondsOfCall == 0) {
            calls++;
            process = namespace.hasOperator() ? namespace.operators.receiver() : Optional.empty();
            call = process.map(receiver -> receiver.open(request, Duration.ofSeconds(PATIENCE)));
        }
        boolean late = ++secondsOfCall >= PATIENCE;
        response = process.flatMap(receiver -> receiver.poll(call.orElseThrow(), late));
        if (response.isEmpty()) {
            return late || process.filter(receiver -> !receiver.isDead()).isEmpty();
        }
        namespace.answered(request, response.get().refusal());
        secondsOfCall = 0;
        return !isRepeated() || calls == MOST_CALLS;
    }

    /** Returns whether the last refusal has asked the client to repeat the request. */
    public boolean isRepeated() {
        return response() instanceof AdmissionResponse.Refused refused && refused.retry();
    }

    /**
     * Returns whether the webhook call has got no answer, so that the API server has let the deletion or resize pass.
     */
    public boolean hasFailed() {
        return response.isEmpty();
    }

    public Optional<String> warning() {
        return response() instanceof AdmissionResponse.Allowed allowed ? allowed.warning() : Optional.empty();
    }

    public AdmissionResponse response() {
        return response.orElseGet(AdmissionResponse::allowed);
    }

    public boolean preempts() {
        return request.preempts();
    }

    /** Returns how often the client has sent the request. */
    public int calls() {
        return calls;
    }

    /** Returns for how many seconds the client has waited. */
    public int waited() {
        return seconds - 1;
    }
}
