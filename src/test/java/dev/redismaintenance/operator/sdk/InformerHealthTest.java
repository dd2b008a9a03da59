package dev.redismaintenance.operator.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.watch.InformerState;
import dev.redismaintenance.kubernetes.watch.InformerState.Phase;
import dev.redismaintenance.operator.support.LogTape;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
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

    private static HealthCheckResponse firstReadiness(List<InformerState> states) {
        return new OperatorReadinessCheck(() -> states, () -> 0).call();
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
        assertEquals(ready, up(firstReadiness(states)));
        assertEquals(alive, up(InformerHealth.liveness(states)));
    }

    @Test
    void a_pod_that_once_had_complete_caches_stays_ready_and_still_names_each_state() {
        AtomicReference<Phase> phase = new AtomicReference<>(Phase.CONNECTING);
        OperatorReadinessCheck readiness =
                new OperatorReadinessCheck(() -> List.of(in("cache", "pods", phase.get())), () -> 0);
        assertFalse(up(readiness.call()));
        phase.set(Phase.WATCHING);
        assertTrue(up(readiness.call()));

        phase.set(Phase.CONNECTING);

        assertTrue(up(readiness.call()));
        assertEquals("CONNECTING", readiness.call().getData().orElseThrow().get("pods in cache"));
    }

    @Test
    void the_log_reports_an_outage_once_a_minute_and_its_end_but_no_short_gap() {
        AtomicLong seconds = new AtomicLong();
        LongPredicate away = second -> second == 10 || (second > 100 && second < 250);
        OperatorReadinessCheck readiness = new OperatorReadinessCheck(
                () -> List.of(in("outage", "pods", away.test(seconds.get()) ? Phase.CONNECTING : Phase.WATCHING)),
                () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        try (LogTape log = new LogTape()) {
            for (; seconds.get() < 400; seconds.addAndGet(5)) {
                readiness.call();
            }

            assertEquals(
                    List.of(
                            "watches have been failing for 60 s, so this pod may miss changes: pods in outage (CONNECTING)",
                            "watches have been failing for 120 s, so this pod may miss changes: pods in outage (CONNECTING)",
                            "the watches work again"),
                    log.with("watches ").stream().map(LogTape.Line::text).toList());
        }
    }

    @Test
    void a_deleted_namespace_is_named_and_leaves_the_operator_ready() {
        HealthCheckResponse response = firstReadiness(List.of(
                in("cache", "pods", Phase.WATCHING),
                in("gone", "pods", Phase.FORBIDDEN),
                in("gone", "nodemaintenances", Phase.CONNECTING)));
        assertTrue(up(response));
        assertEquals("FORBIDDEN", response.getData().orElseThrow().get("pods in gone"));
    }

    @Test
    void a_deleted_namespace_does_not_hide_a_failure_in_another_one() {
        assertFalse(up(firstReadiness(
                List.of(in("cache", "nodemaintenances", Phase.CONNECTING), in("gone", "pods", Phase.FORBIDDEN)))));
    }

    @Test
    void an_operator_for_all_namespaces_that_may_not_list_pods_is_not_ready() {
        assertFalse(up(firstReadiness(List.of(clusterWide("pods", false, Phase.FORBIDDEN)))));
    }
}
