package dev.redismaintenance.chart;

import static dev.redismaintenance.chart.WebhookValuesTest.HOME;
import static dev.redismaintenance.chart.WebhookValuesTest.WEBHOOK;
import static dev.redismaintenance.chart.WebhookValuesTest.enabled;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.ground.ArgoCd;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.Kubectl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the webhook's Secret and configurations from installation to removal. No operator runs, so the test writes the
 * certificate and the token into them with kubectl and the operator's ServiceAccount.
 */
class WebhookInstallIT {
    private static final String OVERLAY = "k8s/overlays/cluster";
    private static final String AS_OPERATOR =
            "kubectl --as system:serviceaccount:" + HOME + ":" + Chart.NAME + " -n " + HOME + " ";
    private static final String CONFIGURATION = "validatingwebhookconfiguration/" + WEBHOOK;
    private static final List<String> FORBIDDEN_PATCHES = List.of(
            add("/webhooks/0/clientConfig/service/namespace", "\"shop\""),
            add("/webhooks/0/clientConfig/service/port", "444"),
            add("/webhooks/0/clientConfig", "{\"url\": \"https://webhook.invalid\"}"),
            add("/webhooks/0/rules/0/resources", "[\"secrets\"]"),
            add("/webhooks/0/failurePolicy", "\"Fail\""),
            add("/webhooks/1/failurePolicy", "\"Fail\""),
            add("/webhooks/1/clientConfig/service/namespace", "\"shop\""),
            add("/webhooks/0/namespaceSelector", "{}"),
            add("/metadata/finalizers", "[\"example.com/stay\"]"),
            add("/metadata/labels/team", "\"caches\""),
            "{\"op\": \"remove\", \"path\": \"/webhooks/0/matchConditions\"}",
            "{\"op\": \"remove\", \"path\": \"/webhooks\"}",
            "{\"op\": \"copy\", \"from\": \"/webhooks/0\", \"path\": \"/webhooks/-\"}, "
                    + add("/webhooks/2/name", "\"b.example.com\""));

    private static final String SECOND = CONFIGURATION + "-held";
    private static final List<String> FORBIDDEN_IN_SECOND = List.of(
            add("/webhooks/0/name", "\"other.example.com\""),
            add("/webhooks/0/name", "\"deletions.held.redis-maintenance.dev\""),
            add("/webhooks/0/name", "\"deletions.held.redis-maintenance.dev\"")
                    + ", {\"op\": \"remove\", \"path\": \"/webhooks/0/rules/0\"}",
            add("/webhooks/0/clientConfig/service/namespace", "\"shop\""),
            add("/webhooks/0/clientConfig/service/name", "\"other\""),
            add("/webhooks/0/clientConfig", "{\"url\": \"https://webhook.invalid\"}"),
            add("/webhooks/0/rules/0/resources", "[\"secrets\"]"),
            add("/webhooks/0/rules/1/operations", "[\"CREATE\"]"),
            add("/webhooks/0/rules/1/apiGroups", "[\"*\"]"),
            add("/webhooks/0/namespaceSelector", "{}"),
            add("/webhooks/0/namespaceSelector/matchExpressions/0/values", "[\"kube-system\"]"),
            add("/webhooks/0/namespaceSelector/matchExpressions/0/values", "[\"" + HOME + "\"]"),
            add("/webhooks/0/matchConditions/0/expression", "\"true\""),
            add("/metadata/finalizers", "[\"example.com/stay\"]"),
            add("/metadata/labels/team", "\"caches\""),
            "{\"op\": \"remove\", \"path\": \"/metadata/labels\"}",
            "{\"op\": \"remove\", \"path\": \"/webhooks/0/matchConditions\"}",
            "{\"op\": \"copy\", \"from\": \"/webhooks/0\", \"path\": \"/webhooks/-\"}, "
                    + add("/webhooks/1/name", "\"2.held.redis-maintenance.dev\"") + ", "
                    + add("/webhooks/1/rules/0/resources", "[\"secrets\"]"));

    private ControlPlane api;
    private Path kubeconfig;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        api = ControlPlane.start();
        kubeconfig = Files.writeString(directory.resolve("kubeconfig"), api.kubeconfig());
    }

    @AfterEach
    void stop() {
        if (api != null) {
            api.close();
        }
    }

    /**
     * GitOps tools must neither report nor revert the fields that the operator writes. The test covers server-side
     * apply, which Flux uses, and client-side apply, which is the default of Argo CD.
     */
    @ParameterizedTest
    @ValueSource(strings = {"--server-side", ""})
    void what_the_operator_writes_is_no_difference_and_survives_the_next_apply(String mode) throws Exception {
        shell("kubectl apply " + mode + " -k " + OVERLAY);
        writeAsOperator();

        assertEquals("", shell("env -u KUBECTL_EXTERNAL_DIFF kubectl diff " + mode + " -k " + OVERLAY));
        shell("kubectl apply " + mode + " -k " + OVERLAY);
        assertWritesKept();

        // No controller runs here that would finish the deletion of the namespace.
        shell("kubectl delete --wait=false -k " + OVERLAY);
        assertNothingLeft();
    }

    /**
     * Azure Kubernetes Service extends the namespaceSelector of a webhook, unless an annotation forbids that. The test
     * makes the same edit, after which a server-side apply needs {@code --force-conflicts} once.
     */
    @Test
    void a_selector_that_aks_has_extended_conflicts_until_one_forced_apply() throws Exception {
        String apply = "kubectl apply --server-side -k " + OVERLAY;
        shell(apply);
        shell("kubectl patch " + CONFIGURATION + " --field-manager=admissionsenforcer --type json -p '["
                + "{\"op\": \"remove\", \"path\": \"/metadata/annotations\"}, "
                + add(
                        "/webhooks/0/namespaceSelector/matchExpressions/-",
                        "{\"key\": \"control-plane\", \"operator\": \"DoesNotExist\"}")
                + "]'");

        Exception e = assertThrows(IllegalStateException.class, () -> shell(apply));
        assertTrue(e.getMessage().contains("conflict with \"admissionsenforcer\""), e.getMessage());

        shell(apply + " --force-conflicts");
        shell(apply);
        assertEquals(
                "true",
                shell("kubectl get " + CONFIGURATION
                        + " -o jsonpath='{.metadata.annotations.admissions\\.enforcer/disabled}'"));
    }

    @Test
    void argo_cd_calls_the_chart_synced_after_the_operator_has_written_and_notices_another_change(@TempDir Path files)
            throws Exception {
        try (ArgoCd argoCd = new ArgoCd()) {
            String manifests = Chart.render(Chart.NAME, HOME, enabled(""));
            argoCd.start(api, Chart.NAME, manifests);
            shell("kubectl create namespace " + HOME + " && kubectl apply -f "
                    + Files.writeString(files.resolve("all.yaml"), manifests));
            writeAsOperator();

            assertEquals("Synced", argoCd.syncStatus(false));
            assertEquals("Synced", argoCd.syncStatus(true));

            shell("kubectl patch " + CONFIGURATION + " --type json -p '[" + add("/webhooks/0/timeoutSeconds", "4")
                    + "]'");
            assertEquals("OutOfSync", argoCd.syncStatus(false));
        }
    }

    @Test
    void helm_adds_the_webhook_to_an_old_release_keeps_what_the_operator_writes_and_removes_it_again()
            throws Exception {
        Path released = Path.of("src/test/resources/released/498532b-chart.tgz");
        HelmProcess.install(api.kubeconfig(), released, Chart.NAME, HOME, "{}");
        HelmProcess.upgradeReusingValues(api.kubeconfig(), Chart.NAME, HOME, enabled(""));
        writeAsOperator();

        HelmProcess.upgradeReusingValues(
                api.kubeconfig(), Chart.NAME, HOME, enabled("timeoutSeconds: 5") + "commonLabels: { a: b }");
        assertEquals("5", shell("kubectl get " + CONFIGURATION + " -o jsonpath='{.webhooks[0].timeoutSeconds}'"));
        assertWritesKept();

        HelmProcess.uninstall(api.kubeconfig(), Chart.NAME, HOME);
        assertNothingLeft();
    }

    /**
     * With hostNetwork, two operator pods on one worker would clash. The scheduler prevents that only if the pods have
     * a hostPort, so the test checks that the API server fills it in.
     */
    @Test
    void helm_moves_the_pods_to_the_network_of_their_workers_and_back() throws Exception {
        String deployment = "kubectl get deployment " + Chart.NAME + " -n " + HOME + " -o jsonpath=";
        HelmProcess.install(api.kubeconfig(), Chart.DIRECTORY, Chart.NAME, HOME, enabled(""));

        HelmProcess.upgradeReusingValues(
                api.kubeconfig(), Chart.NAME, HOME, "{hostNetwork: true, ports: {webhook: 18443, http: 18080}}");
        String pod = "{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"metadata\": {\"name\": \"operator\"}, \"spec\": "
                + shell(deployment + "'{.spec.template.spec}'") + "}";
        Path file = Files.writeString(kubeconfig.resolveSibling("pod.json"), pod);
        assertEquals(
                "18080 18443",
                shell("kubectl create --dry-run=server -f " + file
                        + " -o jsonpath='{.spec.containers[0].ports[*].hostPort}'"));

        HelmProcess.upgradeReusingValues(api.kubeconfig(), Chart.NAME, HOME, "hostNetwork: false");
        assertEquals(
                "25% ClusterFirst",
                shell(
                        deployment
                                + "'{.spec.strategy.rollingUpdate.maxSurge} {.spec.template.spec.dnsPolicy}{..hostNetwork}{..hostPort}'"));
    }

    @Test
    void the_operator_may_change_only_the_certificate_and_the_path_of_its_own_webhook() throws Exception {
        shell("kubectl apply --server-side -k " + OVERLAY);
        Awaitility.await("the policy is in force")
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertDenied(FORBIDDEN_PATCHES.get(0)));

        FORBIDDEN_PATCHES.forEach(this::assertDenied);
        writeAsOperator();
        for (String request : List.of(
                "patch validatingwebhookconfiguration/other",
                "create validatingwebhookconfigurations",
                "delete " + CONFIGURATION,
                "patch validatingadmissionpolicy/" + WEBHOOK,
                "update secret/other",
                "create secrets",
                "list secrets",
                "update secret/" + WEBHOOK + " -n default")) {
            assertEquals(
                    "no",
                    shell(AS_OPERATOR + "auth can-i " + request + " || true").strip(),
                    request);
        }
        shell("kubectl patch " + CONFIGURATION + " --type json -p '[" + add("/webhooks/0/timeoutSeconds", "4") + "]'");
    }

    @Test
    void into_the_second_configuration_the_operator_may_write_only_what_the_first_one_selects() throws Exception {
        shell("kubectl apply --server-side -k " + OVERLAY);
        writeAsOperator();
        awaitDeniedInSecond(FORBIDDEN_IN_SECOND.get(0));

        FORBIDDEN_IN_SECOND.forEach(this::assertDeniedInSecond);
        fillSecond(SECOND, CONFIGURATION);
        shell(AS_OPERATOR + "patch " + SECOND + " --type merge -p '{\"webhooks\": null}'");
        assertEquals(
                "no",
                shell(AS_OPERATOR + "auth can-i delete " + SECOND + " || true").strip());
    }

    @Test
    void an_operator_for_some_namespaces_may_not_make_others_fail_closed() throws Exception {
        HelmProcess.install(
                api.kubeconfig(), Chart.DIRECTORY, Chart.NAME, HOME, enabled("") + "watchNamespaces: [default]");
        String second = CONFIGURATION + "-" + HOME + "-held";
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> fillSecond(second, CONFIGURATION + "-" + HOME));
        String widen = AS_OPERATOR + "patch " + second + " --dry-run=server --type json -p '["
                + add("/webhooks/0/namespaceSelector/matchExpressions/1/values/-", "\"shop\"") + "]'";

        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            Exception e = assertThrows(IllegalStateException.class, () -> shell(widen));
            assertTrue(e.getMessage().contains("the namespaces that it serves"), e.getMessage());
        });
        fillSecond(second, CONFIGURATION + "-" + HOME);
    }

    private void awaitDeniedInSecond(String operations) {
        Awaitility.await("the policy is in force")
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertDeniedInSecond(operations));
    }

    private void assertDeniedInSecond(String operations) {
        String command = AS_OPERATOR + "patch " + SECOND + " --dry-run=server --type json -p '[" + operations + "]'";
        Exception e = assertThrows(IllegalStateException.class, () -> shell(command), operations);
        assertTrue(e.getMessage().contains("denied request: the operator may"), e.getMessage());
    }

    private void fillSecond(String second, String first) throws Exception {
        ObjectNode entry = (ObjectNode)
                new JsonMapper().readTree(shell("kubectl get -o json " + first)).at("/webhooks/0");
        entry.put("name", "held.redis-maintenance.dev").put("failurePolicy", "Fail");
        Path patch = Files.writeString(kubeconfig.resolveSibling("patch.json"), "{\"webhooks\": [" + entry + "]}");
        shell(AS_OPERATOR + "patch " + second + " --field-manager=" + Chart.NAME + " --type merge --patch-file "
                + patch);
    }

    private void assertDenied(String operations) {
        Exception e = assertThrows(
                IllegalStateException.class, () -> shell(patch(operations) + " --dry-run=server"), operations);
        assertTrue(e.getMessage().contains("may only change caBundle and service.path"), e.getMessage());
    }

    private void writeAsOperator() {
        Awaitility.await("the permissions are in force")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    shell(patch(add("/webhooks/0/clientConfig/caBundle", "\"Y2E=\"") + ", "
                            + add("/webhooks/0/clientConfig/service/path", "\"/token\"")));
                    // --raw keeps kubectl from copying the Secret's data into the annotation
                    // last-applied-configuration.
                    shell(AS_OPERATOR + "get secret " + WEBHOOK
                            + " -o json | sed '1s/{/{\"data\": {\"key\": \"a2V5\"},/' | " + AS_OPERATOR
                            + "replace -f - --raw /api/v1/namespaces/" + HOME + "/secrets/" + WEBHOOK);
                    fillSecond(SECOND, CONFIGURATION);
                });
    }

    private void assertWritesKept() throws Exception {
        assertEquals(
                "Y2E= /token",
                shell(
                        "kubectl get " + CONFIGURATION
                                + " -o jsonpath='{.webhooks[0].clientConfig.caBundle} {.webhooks[0].clientConfig.service.path}'"));
        assertEquals(
                "/token", shell("kubectl get " + SECOND + " -o jsonpath='{.webhooks[0].clientConfig.service.path}'"));
        assertEquals("a2V5", shell("kubectl get secret " + WEBHOOK + " -n " + HOME + " -o jsonpath='{.data.key}'"));
    }

    private void assertNothingLeft() throws Exception {
        String names = shell(
                "kubectl get --all-namespaces -o name validatingwebhookconfigurations,validatingadmissionpolicies,"
                        + "validatingadmissionpolicybindings,clusterroles,clusterrolebindings,roles,rolebindings,services,secrets");
        assertEquals(
                List.of(),
                names.lines().filter(name -> name.contains(Chart.NAME)).toList());
    }

    private static String patch(String operations) {
        return AS_OPERATOR + "patch " + CONFIGURATION + " --type json -p '[" + operations + "]'";
    }

    private static String add(String path, String json) {
        return "{\"op\": \"add\", \"path\": \"" + path + "\", \"value\": " + json + "}";
    }

    private String shell(String command) throws Exception {
        return Kubectl.shell(kubeconfig, command);
    }
}
