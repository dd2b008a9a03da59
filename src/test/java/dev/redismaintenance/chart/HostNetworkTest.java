package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the manifests that the Helm chart renders for the values {@code hostNetwork} and {@code ports}. */
class HostNetworkTest {
    private static final String ALL_SERVERS = WebhookValuesTest.enabled("")
            + "restApi: { clusters: [{ name: api, namespace: cache, statefulSet: cache }], certificateSecret: theirs }\n";

    @Test
    void on_the_network_of_a_worker_a_pod_resolves_services_and_frees_its_ports_for_its_successor() {
        DeploymentSpec spec = deployment("hostNetwork: true");

        assertTrue(spec.getTemplate().getSpec().getHostNetwork());
        assertEquals("ClusterFirstWithHostNet", spec.getTemplate().getSpec().getDnsPolicy());
        assertEquals(0, spec.getStrategy().getRollingUpdate().getMaxSurge().getIntVal());
        assertEquals(
                1, spec.getStrategy().getRollingUpdate().getMaxUnavailable().getIntVal());
    }

    @Test
    void by_default_the_pods_have_their_own_network_and_no_variable_names_a_port() {
        DeploymentSpec spec = deployment(ALL_SERVERS);

        assertNull(spec.getTemplate().getSpec().getHostNetwork());
        assertNull(spec.getStrategy());
        assertEquals(Map.of("http", 8080, "webhook", 8443, "rest", 9443), ports(spec));
        assertEquals(Map.of(), portVariables(spec));
    }

    @Test
    void each_server_listens_on_the_port_that_the_pod_declares() {
        DeploymentSpec spec = deployment(ALL_SERVERS + "ports: { http: 18080, webhook: 18443, rest: 19443 }");

        assertEquals(Map.of("http", 18080, "webhook", 18443, "rest", 19443), ports(spec));
        assertEquals(
                Map.of(
                        "QUARKUS_HTTP_PORT",
                        "18080",
                        "REDIS_MAINTENANCE_WEBHOOK_PORT",
                        "18443",
                        "REDIS_MAINTENANCE_REST_PORT",
                        "19443"),
                portVariables(spec));
    }

    @Test
    void the_port_of_a_server_that_is_off_is_free_for_another() {
        assertEquals(
                Map.of("http", 8080, "webhook", 9443),
                ports(deployment(WebhookValuesTest.enabled("") + "ports: { webhook: 9443 }")));
    }

    @ParameterizedTest
    @CsvSource({
        "webhook: 8080, the same port",
        "webhook: 9443, the same port",
        "webhook: 443, /ports/webhook",
        "http: 65536, /ports/http"
    })
    void a_port_that_the_operator_could_not_open_is_refused(String port, String message) {
        Exception e =
                assertThrows(IllegalStateException.class, () -> deployment(ALL_SERVERS + "ports: { " + port + " }"));

        assertTrue(e.getMessage().contains(message), e.getMessage());
    }

    private static DeploymentSpec deployment(String values) {
        return Chart.only(Deployment.class, Chart.objects(WebhookValuesTest.HOME, values))
                .orElseThrow()
                .getSpec();
    }

    private static Container container(DeploymentSpec spec) {
        return spec.getTemplate().getSpec().getContainers().get(0);
    }

    private static Map<String, Integer> ports(DeploymentSpec spec) {
        return container(spec).getPorts().stream()
                .collect(Collectors.toMap(ContainerPort::getName, ContainerPort::getContainerPort));
    }

    private static Map<String, String> portVariables(DeploymentSpec spec) {
        return container(spec).getEnv().stream()
                .filter(variable -> variable.getName().endsWith("_PORT"))
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
    }
}
