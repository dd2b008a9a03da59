package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the chart's values that affect drains: the PodDisruptionBudgets that block evictions until the operator allows
 * them, the volumes of the operator, and the evictions that the operator itself requests.
 */
class DrainValuesTest {
    @Test
    void only_the_value_true_takes_a_pod_out_of_the_budget_of_the_chart_and_of_the_sample() throws IOException {
        String values = "{watchNamespaces: [cache], podDisruptionBudget: { create: false },"
                + " drainBudgets: [{ name: cache, namespace: cache, matchLabels: { app: cache } }]}";
        PodDisruptionBudget budget = Chart.only(PodDisruptionBudget.class, Chart.objects("home", values))
                .orElseThrow();
        PodDisruptionBudget sample = Serialization.unmarshal(
                Files.readString(Path.of("k8s/samples/servers/drain-budget.yaml")), PodDisruptionBudget.class);

        assertEquals(
                List.of(new LabelSelectorRequirement("redis-maintenance.dev/drainable", "NotIn", List.of("true"))),
                budget.getSpec().getSelector().getMatchExpressions());
        assertEquals(budget.getSpec(), sample.getSpec());
    }

    @ParameterizedTest
    @CsvSource({"'namespace: shop,', shop", "'', home"})
    void a_budget_in_a_namespace_that_is_not_served_is_refused(String key, String namespace) {
        String budgets = "drainBudgets: [{ name: orders, " + key + " matchLabels: { app: orders } }]\n";

        Exception e = assertThrows(
                IllegalStateException.class, () -> Chart.objects("home", budgets + "watchNamespaces: [cache]"));

        assertTrue(e.getMessage().contains("does not serve its namespace " + namespace), e.getMessage());
        assertEquals(
                2,
                Chart.of(PodDisruptionBudget.class, Chart.objects("home", budgets))
                        .size());
    }

    @Test
    void the_operator_has_no_empty_dir_that_would_stop_a_drain() {
        String allVolumes = WebhookValuesTest.enabled("certManager: { enabled: true }")
                + "restApi: { clusters: [{ name: api, namespace: cache, statefulSet: cache }] }";

        assertEquals(List.of(), pod("").getSpec().getVolumes());
        assertEquals(
                List.of("rest", "webhook"),
                pod(allVolumes).getSpec().getVolumes().stream()
                        .filter(volume -> volume.getEmptyDir() == null)
                        .map(Volume::getName)
                        .toList());
        assertEquals(2, pod(allVolumes).getSpec().getVolumes().size());
    }

    @Test
    void the_pods_have_only_the_annotations_of_the_values() {
        assertEquals(Map.of(), annotations("podAnnotations: null"));
        assertEquals(Map.of("team", "caches"), annotations("podAnnotations: { team: caches }"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "automatic: { removalTaints: [example.com/retiring, spot] } | AUTOMATIC_REMOVAL_TAINTS | example.com/retiring,spot",
                "operator: { waitForClientsSeconds: 30 } | WAIT_FOR_CLIENTS_SECONDS | 30",
                "operator: { rescheduleTimeout: 0s } | RESCHEDULE_TIMEOUT | 0s",
                "operator: { deleteAfterRefusedEviction: false } | DELETE_AFTER_REFUSED_EVICTION | false"
            })
    void a_setting_reaches_the_operator(String values, String name, String value) {
        List<EnvVar> variables = pod(values).getSpec().getContainers().get(0).getEnv();

        assertTrue(variables.contains(new EnvVar("REDIS_MAINTENANCE_" + name, value, null)), variables::toString);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "automatic: { removalTaints: ['spot=true:NoSchedule'] } | /automatic/removalTaints/0",
                "automatic: { removalTaints: ['a,b'] } | /automatic/removalTaints/0",
                "operator: { waitForClientsSeconds: 3601 } | /operator/waitForClientsSeconds",
                "operator: { rescheduleTimeout: -1s } | /operator/rescheduleTimeout"
            })
    void a_value_that_the_operator_would_misread_is_refused(String values, String path) {
        Exception e = assertThrows(IllegalStateException.class, () -> pod(values));

        assertTrue(e.getMessage().contains(path), e.getMessage());
    }

    private static Map<String, String> annotations(String values) {
        return pod(values).getMetadata().getAnnotations();
    }

    private static PodTemplateSpec pod(String values) {
        return Chart.only(Deployment.class, Chart.objects("home", values))
                .orElseThrow()
                .getSpec()
                .getTemplate();
    }
}
