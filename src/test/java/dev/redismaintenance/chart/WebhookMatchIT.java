package dev.redismaintenance.chart;

import static dev.redismaintenance.chart.WebhookValuesTest.HOME;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.ControlPlane;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks which requests a real API server sends to the chart's webhook. The webhook has no Service and {@code failurePolicy: Fail}. So a
 * request ends with an error exactly when the API server tries to send it.
 */
class WebhookMatchIT {
    private static final String CONTROLLER = "system:serviceaccount:kube-system:statefulset-controller";
    private static final String OPERATOR = "system:serviceaccount:" + HOME + ":" + Chart.NAME;
    private static final List<String> NAMESPACES = List.of("cache", "shop", HOME, "kube-system");
    private static ControlPlane api;
    private static KubernetesClient client;

    @BeforeAll
    static void start() {
        api = ControlPlane.start();
        client = api.client();
        for (String name : NAMESPACES) {
            client.resource(new NamespaceBuilder()
                            .withNewMetadata()
                            .withName(name)
                            .addToLabels("team", name)
                            .endMetadata()
                            .build())
                    .serverSideApply();
            for (String pod : List.of("cache-0", "web-0")) {
                client.resource(new PodBuilder()
                                .withNewMetadata()
                                .withNamespace(name)
                                .withName(pod)
                                .endMetadata()
                                .withNewSpec()
                                .addNewContainer()
                                .withName("main")
                                .withImage("none")
                                .endContainer()
                                .endSpec()
                                .build())
                        .create();
            }
        }
        client.resource(new ClusterRoleBuilder()
                        .withNewMetadata()
                        .withName("stop-pods")
                        .endMetadata()
                        .addNewRule()
                        .withApiGroups("")
                        .withResources("pods", "pods/eviction")
                        .withVerbs("create", "delete")
                        .endRule()
                        .build())
                .create();
        client.resource(new ClusterRoleBindingBuilder()
                        .withNewMetadata()
                        .withName("stop-pods")
                        .endMetadata()
                        .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", "stop-pods")
                        .addNewSubject()
                        .withKind("Group")
                        .withName("system:authenticated")
                        .endSubject()
                        .build())
                .create();
    }

    @AfterAll
    static void stop() {
        if (api != null) {
            client.close();
            api.close();
        }
    }

    @Test
    void it_gets_the_evictions_of_everyone_but_the_operator_and_the_deletions_of_the_statefulset_controller() {
        install("failurePolicy: Fail", "");
        String namesake = "system:serviceaccount:shop:" + Chart.NAME;
        List<String> users = List.of(
                "alice",
                CONTROLLER,
                OPERATOR,
                namesake,
                "system:serviceaccount:kube-system:generic-garbage-collector",
                "system:node:worker-1");

        await(() -> {
            assertEquals(
                    List.of(OPERATOR),
                    users.stream()
                            .filter(user -> !evictionFails(user, "cache", "cache-0"))
                            .toList());
            assertEquals(
                    List.of(CONTROLLER),
                    users.stream().filter(WebhookMatchIT::deletionFails).toList());
            assertEquals(List.of("cache", "shop"), namespacesSeen());
        });
    }

    @Test
    void it_gets_the_dry_runs_of_the_operator_but_not_its_real_evictions() {
        install("failurePolicy: Fail", "");

        await(() -> {
            assertEquals(true, operatorsEvictionFails("cache", "cache-0", "?dryRun=All"));
            assertEquals(true, operatorsEvictionFails("cache", "no-such-pod", "?dryRun=All"));
            assertEquals(false, operatorsEvictionFails("cache", "no-such-pod", ""));
            assertEquals(false, operatorsEvictionFails("kube-system", "cache-0", "?dryRun=All"));
        });
    }

    @Test
    void it_follows_the_served_namespaces_and_still_exempts_its_own() {
        install("failurePolicy: Fail", "watchNamespaces: [shop, kube-system, " + HOME + "]");

        await(() -> assertEquals(List.of("shop"), namespacesSeen()));
    }

    @Test
    void a_selector_and_a_condition_keep_other_pods_free_while_the_operator_is_down() {
        install("""
                failurePolicy: Fail, matchConditions: [{ name: caches, expression: "request.name.startsWith('cache-')" }],
                namespaceSelector:
                  { matchLabels: { team: cache }, matchExpressions: [{ key: team, operator: Exists }] }""".replace('\n', ' '), "");

        await(() -> {
            assertEquals(List.of("cache"), namespacesSeen());
            assertEquals(false, evictionFails("alice", "cache", "web-0"));
        });
    }

    @Test
    void by_default_nothing_fails_while_the_operator_is_down() {
        install("failurePolicy: Fail", "");
        await(() -> assertEquals(true, deletionFails(CONTROLLER)));

        install("", "");

        await(() -> {
            assertEquals(List.of(), namespacesSeen());
            assertEquals(false, deletionFails(CONTROLLER));
        });
    }

    private static void install(String webhook, String more) {
        client.admissionRegistration().v1().validatingWebhookConfigurations().delete();
        for (HasMetadata object : Chart.objects(HOME, WebhookValuesTest.enabled(webhook) + more)) {
            if (object instanceof ValidatingWebhookConfiguration
                    || object.getApiVersion().startsWith("rbac.")) {
                client.resource(object).forceConflicts().serverSideApply();
            }
        }
    }

    private static void await(Runnable assertions) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(assertions::run);
    }

    private static List<String> namespacesSeen() {
        return NAMESPACES.stream()
                .filter(namespace -> evictionFails("alice", namespace, "cache-0"))
                .toList();
    }

    /** The API server calls the webhook before it looks the pod up. So the test evicts a missing pod, which stops nothing. */
    private static boolean operatorsEvictionFails(String namespace, String pod, String query) {
        String path = "/api/v1/namespaces/" + namespace + "/pods/" + pod + "/eviction" + query;
        var eviction = new EvictionBuilder()
                .withNewMetadata()
                .withName(pod)
                .endMetadata()
                .build();
        return fails(OPERATOR, theirs -> {
            try {
                theirs.raw(path, "POST", eviction);
            } catch (KubernetesClientException e) {
                if (e.getCode() != 404) {
                    throw e;
                }
            }
        });
    }

    /**
     * Returns whether an eviction fails, which here means that it was sent to the webhook. The dry run in the body
     * keeps the pod alive. The webhook's match conditions still see a real eviction, because only a dry run in the URL
     * sets {@code request.dryRun}.
     */
    private static boolean evictionFails(String user, String namespace, String pod) {
        return fails(
                user,
                theirs -> theirs.pods()
                        .inNamespace(namespace)
                        .withName(pod)
                        .evict(new EvictionBuilder()
                                .withNewMetadata()
                                .withNamespace(namespace)
                                .withName(pod)
                                .endMetadata()
                                .withDeleteOptions(new DeleteOptionsBuilder()
                                        .withDryRun("All")
                                        .build())
                                .build()));
    }

    private static boolean deletionFails(String user) {
        return fails(
                user,
                theirs -> theirs.pods()
                        .inNamespace("cache")
                        .withName("cache-0")
                        .dryRun()
                        .delete());
    }

    private static boolean fails(String user, Consumer<KubernetesClient> request) {
        var config = new ConfigBuilder(api.config())
                .withImpersonateUsername(user)
                .withRequestRetryBackoffLimit(0)
                .build();
        try (KubernetesClient theirs = ApiClients.builder().withConfig(config).build()) {
            request.accept(theirs);
            return false;
        } catch (KubernetesClientException e) {
            if (e.getMessage().contains("failed calling webhook \"disruptions.redis-maintenance.dev\"")) {
                return true;
            }
            throw new AssertionError(e);
        }
    }
}
