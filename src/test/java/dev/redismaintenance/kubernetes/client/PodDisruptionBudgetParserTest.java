package dev.redismaintenance.kubernetes.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.machine.BudgetForecast;
import dev.redismaintenance.plan.machine.DrainForecast;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator trusts a budget's {@code disruptionsAllowed}, whatever the other numbers in the budget's
 * status suggest.
 */
class PodDisruptionBudgetParserTest {
    private static Optional<DrainForecast> drain(String status) {
        KubernetesSerialization yaml = new KubernetesSerialization();
        PodDisruptionBudget budget = yaml.unmarshal("""
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: {name: cache, namespace: shop, generation: 1}
                spec: {maxUnavailable: 1, selector: {matchLabels: {app: cache}}}
                status: {%s}
                """.formatted(status), PodDisruptionBudget.class);
        DisruptionBudget read = PodDisruptionBudgetParser.read(budget, Map.of("cache-0", Map.of("app", "cache")))
                .orElseThrow();
        return new BudgetForecast(new World(Topology.of(3, 0, 0)).pods.all(), List.of(read))
                .of("worker-0", Set.of("cache-0"), Set.of());
    }

    @Test
    void a_budget_that_allows_an_eviction_holds_no_drain() {
        assertEquals(
                Optional.empty(),
                drain(
                        "observedGeneration: 1, expectedPods: 3, currentHealthy: 3, desiredHealthy: 2, disruptionsAllowed: 1"));
    }

    @Test
    void a_budget_that_expects_no_pod_refuses_although_more_pods_are_healthy_than_it_demands() {
        DrainForecast forecast = drain(
                        "observedGeneration: 1, expectedPods: 0, currentHealthy: 3, desiredHealthy: 0, disruptionsAllowed: 0")
                .orElseThrow();

        assertEquals(DrainForecast.Outcome.REFUSED, forecast.outcome());
        assertTrue(forecast.message().contains("expects no pod"), forecast.message());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"observedGeneration: 1, expectedPods: 3, currentHealthy: 3, desiredHealthy: 2", "expectedPods: 0"
            })
    void a_failed_sync_is_quoted_also_if_the_budget_has_never_had_counts(String counts) {
        DrainForecast forecast = drain(counts + ", disruptionsAllowed: 0, "
                        + "conditions: [{type: DisruptionAllowed, status: 'False', reason: SyncFailed, "
                        + "message: no scale subresource}]")
                .orElseThrow();

        assertEquals(DrainForecast.Outcome.REFUSED, forecast.outcome());
        assertTrue(forecast.message().contains("no scale subresource"), forecast.message());
    }
}
