package dev.redismaintenance.chart;

import static dev.redismaintenance.chart.WebhookValuesTest.HOME;
import static dev.redismaintenance.chart.WebhookValuesTest.WEBHOOK;
import static dev.redismaintenance.chart.WebhookValuesTest.enabled;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.ArgoCd;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.Kubectl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an upgrade from an older release adds the CRD ProtectedCluster, and that uninstalling removes it. No
 * operator runs, so the test writes the ProtectedClusters with kubectl and the operator's ServiceAccount.
 */
class ProtectedClusterInstallIT {
    private static final String RELEASED = "src/test/resources/released/e41ebef5-";
    private static final String OVERLAY = "k8s/overlays/cluster";
    private static final String RESOURCE = "protectedclusters.redis-maintenance.dev";
    private static final String AS_OPERATOR = "kubectl --as system:serviceaccount:" + HOME + ":" + Chart.NAME + " ";
    private static final String VERDICT = """
            apiVersion: redis-maintenance.dev/v1alpha1
            kind: ProtectedCluster
            metadata:
              name: cache
              namespace: default
              annotations:
                argocd.argoproj.io/compare-options: IgnoreExtraneous
                argocd.argoproj.io/sync-options: Prune=false
            """;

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

    @Test
    void the_manifests_upgrade_the_release_and_their_deletion_leaves_nothing() throws Exception {
        shell("gzip -dc " + RELEASED + "install.yaml.gz | kubectl apply -f -");

        shell("kubectl apply -k " + OVERLAY);

        assertUpgraded();
        assertEquals(
                "{\"runAsNonRoot\":true,\"seccompProfile\":{\"type\":\"RuntimeDefault\"}}",
                shell("kubectl get deployment " + Chart.NAME + " -n " + HOME
                        + " -o jsonpath='{.spec.template.spec.securityContext}'"));

        // No controller runs here that would finish the deletion of the namespace.
        shell("kubectl delete --wait=false -k " + OVERLAY);
        assertOnlyLeft(List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void helm_upgrades_the_release_and_keeps_only_the_old_definition_at_the_end(boolean reuseValues) throws Exception {
        HelmProcess.install(api.kubeconfig(), Path.of(RELEASED + "chart.tgz"), Chart.NAME, HOME, enabled(""));

        if (reuseValues) {
            HelmProcess.upgradeReusingValues(api.kubeconfig(), Chart.NAME, HOME, "{}");
        } else {
            HelmProcess.upgrade(api.kubeconfig(), Chart.DIRECTORY, Chart.NAME, HOME, enabled(""));
        }

        assertUpgraded();

        HelmProcess.uninstall(api.kubeconfig(), Chart.NAME, HOME);
        assertOnlyLeft(List.of("customresourcedefinition.apiextensions.k8s.io/nodemaintenances.redis-maintenance.dev"));
    }

    /**
     * Argo CD treats each object with the application's label as its own. The chart value {@code createdObjects.labels}
     * can put that label on a ProtectedCluster, which the operator creates and Git does not contain.
     */
    @Test
    void argo_cd_sees_no_drift_in_a_verdict_even_if_it_has_the_label_of_the_application() throws Exception {
        try (ArgoCd argoCd = new ArgoCd()) {
            String manifests = Chart.render(Chart.NAME, HOME, enabled(""));
            argoCd.start(api, Chart.NAME, manifests);
            shell("kubectl create namespace " + HOME + " && kubectl apply -f " + file("all.yaml", manifests));
            createVerdict();
            shell("kubectl label " + RESOURCE + " cache app.kubernetes.io/instance=" + Chart.NAME);

            assertEquals("Synced", argoCd.syncStatus(false));

            shell("kubectl annotate " + RESOURCE + " cache argocd.argoproj.io/compare-options-");
            assertEquals("OutOfSync", argoCd.syncStatus(false));
        }
    }

    private void assertUpgraded() throws Exception {
        createVerdict();
        shell(
                "kubectl get " + RESOURCE + " cache -o json | sed '1s/{/{\"status\": {\"shards\": 3},/' | "
                        + AS_OPERATOR
                        + "replace -f - --raw /apis/redis-maintenance.dev/v1alpha1/namespaces/default/protectedclusters/cache/status");
        assertEquals("3", shell(AS_OPERATOR + "get " + RESOURCE + " -A -o jsonpath='{.items[*].status.shards}'"));
        assertEquals(List.of("list", "watch", "create", "patch", "delete"), verbs(AS_OPERATOR, RESOURCE));
        assertEquals(List.of("list"), verbs(AS_OPERATOR, "poddisruptionbudgets.policy"));

        // The chart's roles are bound directly, because no controller runs here to merge them into view and edit.
        for (String role : List.of("view", "edit")) {
            shell("kubectl create rolebinding " + role + " --clusterrole redis-maintenance-" + role + " --user "
                    + role);
            String user = "kubectl --as " + role + " ";
            await(() -> assertEquals(List.of("get", "list", "watch"), verbs(user, RESOURCE)));
            assertEquals(List.of(), verbs(user, RESOURCE + " --subresource status"));
        }

        String configuration = shell("kubectl get validatingwebhookconfiguration " + WEBHOOK
                + " -o jsonpath='{.metadata.annotations.admissions\\.enforcer/disabled}"
                + " {.webhooks[0].matchConditions[1].expression}'");
        assertTrue(configuration.startsWith("true request.dryRun"), configuration);
    }

    private void createVerdict() throws Exception {
        Path verdict = file("verdict.yaml", VERDICT);
        await(() -> shell(AS_OPERATOR + "create -f " + verdict));
    }

    private List<String> verbs(String kubectl, String resource) throws Exception {
        List<String> allowed = new ArrayList<>();
        for (String verb : List.of("get", "list", "watch", "create", "update", "patch", "delete")) {
            if (shell(kubectl + "auth can-i " + verb + " " + resource + " || true")
                    .startsWith("yes")) {
                allowed.add(verb);
            }
        }
        return allowed;
    }

    /** If the deletion of the CRD had left objects in etcd, creating the CRD again would show them. */
    private void assertOnlyLeft(List<String> expected) throws Exception {
        String all = "kubectl get --all-namespaces -o name customresourcedefinitions,validatingwebhookconfigurations,"
                + "validatingadmissionpolicies,validatingadmissionpolicybindings,clusterroles,clusterrolebindings,roles,rolebindings,"
                + "services,secrets,serviceaccounts,deployments,poddisruptionbudgets,networkpolicies";
        await(() -> assertEquals(
                expected, shell(all).lines().filter(name -> name.contains(HOME)).toList()));
        shell("kubectl create -f crds/" + RESOURCE + "-v1.yml");
        await(() -> assertEquals("", shell("kubectl get " + RESOURCE + " -A -o name")));
    }

    private static void await(ThrowingRunnable assertions) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertions);
    }

    private Path file(String name, String content) throws Exception {
        return Files.writeString(kubeconfig.resolveSibling(name), content);
    }

    private String shell(String command) throws Exception {
        return Kubectl.shell(kubeconfig, command);
    }
}
