package dev.redismaintenance.operator.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.watch.InformerState;
import dev.redismaintenance.kubernetes.watch.InformerState.Phase;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InformerHealthTest {
    private static InformerState clusterWide(String resource, boolean optional, Phase phase) {
        return new InformerState(resource, Optional.empty(), optional, phase);
    }

    private static InformerState in(String namespace, String resource, Phase phase) {
        return new InformerState(resource, Optional.of(namespace), false, phase);
    }

    private static boolean up(HealthCheckResponse response) {
        return response.getStatus() == HealthCheckResponse.Status.UP;
    }

    @ParameterizedTest
    @CsvSource({
        "false, WATCHING, true, true",
        "false, CONNECTING, false, true",
        "false, FORBIDDEN, false, true",
        "false, STOPPED, false, false",
        "true, CONNECTING, false, true",
        "true, FORBIDDEN, true, true"
    })
    void any_one_informer_decides_whether_the_operator_is_ready_and_alive(
            boolean optional, Phase phase, boolean ready, boolean alive) {
        List<InformerState> states =
                List.of(clusterWide("pods", false, Phase.WATCHING), clusterWide("nodes", optional, phase));
        assertEquals(ready, up(InformerHealth.readiness(states)));
        assertEquals(alive, up(InformerHealth.liveness(states)));
    }

    @Test
    void a_deleted_namespace_is_named_and_leaves_the_operator_ready() {
        HealthCheckResponse response = InformerHealth.readiness(List.of(
                in("cache", "pods", Phase.WATCHING),
                in("gone", "pods", Phase.FORBIDDEN),
                in("gone", "nodemaintenances", Phase.CONNECTING)));
        assertTrue(up(response));
        assertEquals("FORBIDDEN", response.getData().orElseThrow().get("pods in gone"));
    }

    @Test
    void a_deleted_namespace_does_not_hide_a_failure_in_another_one() {
        assertFalse(up(InformerHealth.readiness(
                List.of(in("cache", "nodemaintenances", Phase.CONNECTING), in("gone", "pods", Phase.FORBIDDEN)))));
    }

    @Test
    void an_operator_for_all_namespaces_that_may_not_list_pods_is_not_ready() {
        assertFalse(up(InformerHealth.readiness(List.of(clusterWide("pods", false, Phase.FORBIDDEN)))));
    }
}
