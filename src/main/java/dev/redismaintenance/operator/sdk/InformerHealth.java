package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.kubernetes.watch.InformerState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.eclipse.microprofile.health.HealthCheckResponse;

/** The health checks of the operator. Their answers name every informer with its state. */
public final class InformerHealth {
    private static final String NAME = "informers";

    private InformerHealth() {}

    /**
     * Returns the informers that should be watching but are not. Two kinds are ignored: an optional informer that lacks
     * its permission, and all informers of a namespace whose pods the operator may not read. Deleting a namespace also
     * deletes the operator's Role there, and that must not stop the work in other namespaces.
     */
    public static List<InformerState> lacking(List<InformerState> states) {
        Set<String> lost = states.stream()
                .filter(state -> state.resource().equals("pods") && forbidden(state))
                .flatMap(state -> state.namespace().stream())
                .collect(Collectors.toSet());
        return states.stream()
                .filter(state -> state.phase() != InformerState.Phase.WATCHING)
                .filter(state -> !(forbidden(state) && state.optional()))
                .filter(state -> state.namespace().filter(lost::contains).isEmpty())
                .toList();
    }

    /**
     * The operator is alive unless an informer has stopped for good. Restarting the operator would not help an informer
     * that is still trying to connect.
     */
    public static HealthCheckResponse liveness(List<InformerState> states) {
        return response(states, states.stream().noneMatch(state -> state.phase() == InformerState.Phase.STOPPED));
    }

    private static boolean forbidden(InformerState state) {
        return state.phase() == InformerState.Phase.FORBIDDEN;
    }

    static HealthCheckResponse response(List<InformerState> states, boolean up) {
        Map<String, Object> data = new TreeMap<>();
        states.forEach(state -> data.put(state.name(), state.phase().name()));
        return new HealthCheckResponse(
                NAME, up ? HealthCheckResponse.Status.UP : HealthCheckResponse.Status.DOWN, Optional.of(data));
    }
}
