package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.Definitions;
import dev.redismaintenance.operator.support.Accounts;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tools.demo.OperatorProcess;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Helm installs a released chart, and upgrades it with {@code --reuse-values}. Each case has its own API server for the chart's CRD. */
class UpgradeIT {
    private static final String HOME = "redis-maintenance";
    private static final String NAMESPACE = "default";
    private static final String DEFINITION = "nodemaintenances.redis-maintenance.dev";
    private static final String NOTE = "für ${HOME}, a=b";
    /** Helm keeps these nulls with {@code --reuse-values}, although it drops them in an installation. */
    private static final String COMMON =
            "operator: { overdueAfter: 7h, extraEnv: null }, resources: { limits: { memory: null } }, "
                    + "tolerations: null, topologySpreadConstraints: null, image: { tag: null }, ";

    private static final String OLD_CHOICES =
            "automatic: { enabled: true, webhook: { enabled: true, failClosed: Held } }, operator: { healRestartedClusters: false }";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "6dd4899 | nodeName: { allowed: true }",
                "498532b | automatic: { enabled: true }, watchNamespaces: [default]"
            })
    void a_release_keeps_its_values_gets_the_new_ones_and_its_operator_runs(String commit, String values)
            throws Exception {
        assertTrue(OperatorProcess.available(), "the operator is not packaged: mvn package");
        try (ControlPlane api = ControlPlane.start();
                KubernetesClient client = api.client()) {
            Path released = Path.of("src/test/resources/released", commit + "-chart.tgz");
            HelmProcess.install(api.kubeconfig(), released, Chart.NAME, HOME, "{" + COMMON + values + "}");
            Awaitility.await("the CRD").atMost(PATIENCE).until(() -> Definitions.established(client, DEFINITION));
            Maintenances maintenances = new Maintenances(client, NAMESPACE);
            maintenances.on("kept", "there-is-none");
            String uid = deployment(client).getMetadata().getUid();

            // The operator of this test runs outside the cluster, where no webhook could call it.
            HelmProcess.upgradeReusingValues(api.kubeconfig(), Chart.NAME, HOME, Chart.NO_WEBHOOK);

            assertEquals(uid, deployment(client).getMetadata().getUid());
            assertEquals(Map.of(), container(client).getResources().getLimits());
            assertEquals("7h", environment(client).get("REDIS_MAINTENANCE_OVERDUE_AFTER"));
            assertEquals(
                    schema(Chart.definition("nodemaintenances", "")),
                    schema(client.resources(CustomResourceDefinition.class)
                            .withName(DEFINITION)
                            .get()));
            String kubeconfig = accountKubeconfig(api, client);
            try (KubernetesClient account = ApiClients.builder()
                    .withConfig(Config.fromKubeconfig(kubeconfig))
                    .build()) {
                Awaitility.await("a new permission")
                        .atMost(PATIENCE)
                        .until(() -> Ground.may(account, "list", "resourcequotas", Optional.of(NAMESPACE)));
            }

            HelmProcess.upgradeReusingValues(
                    api.kubeconfig(),
                    Chart.NAME,
                    HOME,
                    "createdObjects: { labels: { team: caches }, annotations: { note: '" + NOTE + "' } }");

            try (OperatorProcess operator = OperatorProcess.start(kubeconfig, environment(client))) {
                assertTrue(operator.awaitStarted(), () -> "it has ended, see " + operator.log());
                maintenances.awaitStalled("kept", Reason.PodNotFound);
            }
            Event event = client.v1()
                    .events()
                    .inNamespace(NAMESPACE)
                    .withLabel("team", "caches")
                    .list()
                    .getItems()
                    .get(0);
            assertEquals(Map.of("note", NOTE), event.getMetadata().getAnnotations());
        }
    }

    /** @param expected the values of {@code AUTOMATIC}, {@code WEBHOOK_FAIL_CLOSED} and {@code HEAL_RESTARTED_CLUSTERS} */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "false | replicas: 2 | true Protected true",
                "true  | replicas: 2 | false none false",
                "false | automatic: { enabled: false } | false none true",
                "false | automatic: { enabled: true, webhook: { enabled: false } } | true none true",
                "false | watchNamespaces: [redis-maintenance], nodes: { list: false } | false none true",
                "false | " + OLD_CHOICES + " | true Held false",
                "true  | " + OLD_CHOICES + " | true Held false"
            })
    void an_upgrade_keeps_what_the_user_has_set_although_the_defaults_have_changed(
            boolean reuseValues, String values, String expected) throws Exception {
        try (ControlPlane api = ControlPlane.start();
                KubernetesClient client = api.client()) {
            Path released = Path.of("src/test/resources/released/0eb04604-chart.tgz");
            HelmProcess.install(
                    api.kubeconfig(),
                    released,
                    Chart.NAME,
                    HOME,
                    "{image: { repository: mine }, podAnnotations: { a: b }, " + values + "}");

            if (reuseValues) {
                HelmProcess.upgradeReusingValues(api.kubeconfig(), Chart.NAME, HOME, "{}");
            } else {
                HelmProcess.upgradeWithNewDefaults(api.kubeconfig(), Chart.NAME, HOME);
            }

            Map<String, String> environment = environment(client);
            assertEquals(
                    expected,
                    Stream.of("AUTOMATIC", "WEBHOOK_FAIL_CLOSED", "HEAL_RESTARTED_CLUSTERS")
                            .map(name -> environment.getOrDefault("REDIS_MAINTENANCE_" + name, "none"))
                            .collect(Collectors.joining(" ")));
            PodTemplateSpec pod = deployment(client).getSpec().getTemplate();
            assertTrue(container(client).getImage().startsWith("mine:"));
            assertEquals(Map.of("a", "b"), pod.getMetadata().getAnnotations());
            assertEquals(List.of(), pod.getSpec().getVolumes());
        }
    }

    @Test
    void a_bad_variable_from_kustomize_stops_the_start_and_is_named() throws Exception {
        assertTrue(OperatorProcess.available(), "the operator is not packaged: mvn package");
        Map<String, String> environment = Map.of("REDIS_MAINTENANCE_CREATED_LABELS", "team=caches");
        try (OperatorProcess operator =
                OperatorProcess.start(ControlPlane.shared().kubeconfig(), NAMESPACE, environment)) {
            assertFalse(operator.awaitStarted());
            String log = Files.readString(operator.log());
            assertTrue(log.contains("REDIS_MAINTENANCE_CREATED_LABELS: this is not a map"), log);
        }
    }

    private static String schema(CustomResourceDefinition definition) {
        return Serialization.asYaml(definition.getSpec().getVersions().get(0).getSchema());
    }

    private static Deployment deployment(KubernetesClient client) {
        return client.apps()
                .deployments()
                .inNamespace(HOME)
                .withName(Chart.NAME)
                .get();
    }

    private static Container container(KubernetesClient client) {
        return deployment(client)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .get(0);
    }

    private static Map<String, String> environment(KubernetesClient client) {
        return container(client).getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
    }

    private static String accountKubeconfig(ControlPlane api, KubernetesClient client) {
        String token = Accounts.requestToken(client, HOME, Chart.NAME);
        return api.kubeconfig().replaceFirst("token: \"[^\"]*\"", "token: \"" + token + "\"");
    }
}
