package dev.redismaintenance.operator.support;

import static org.awaitility.Awaitility.await;

import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.ControlPlane;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectRulesReviewBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An API server of its own with the chart's roles and policies, and accounts that have only the rules that a test names. */
public final class WeakAccounts implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String HOME = "home";

    private final ControlPlane server = ControlPlane.start();
    private final List<KubernetesClient> clients = new ArrayList<>();
    public final KubernetesClient admin = server.client();
    public final KubernetesClient operator = as("system:serviceaccount:" + HOME + ":" + Chart.NAME);
    private int namespaces;

    public WeakAccounts() {
        admin.resource("apiVersion: v1\nkind: Namespace\nmetadata: {name: " + HOME + "}")
                .create();
        Chart.objects(HOME, "automatic: {enabled: true, webhook: {enabled: false}}")
                .forEach(object -> admin.resource(object).create());
        Ground.install(admin);
    }

    public String newNamespace() {
        String name = "cache-" + ++namespaces;
        admin.resource("apiVersion: v1\nkind: Namespace\nmetadata: {name: " + name + "}")
                .create();
        admin.resource("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}")
                .inNamespace(name)
                .create();
        return name;
    }

    /** Returns a user who has these rules in the namespace, and nothing else. */
    public KubernetesClient user(String namespace, String name, String rules) {
        admin.resource("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: %s, namespace: %s}
                rules: [%s]
                """.formatted(name, namespace, rules)).create();
        return bound(namespace, name, "Role", name);
    }

    /** Returns a user who has only the role {@code redis-maintenance-edit} in the namespace. */
    public KubernetesClient editor(String namespace) {
        return bound(namespace, "editor", "ClusterRole", "redis-maintenance-edit");
    }

    private KubernetesClient bound(String namespace, String user, String kind, String role) {
        KubernetesClient client = as(user);
        int before = rulesOf(client, namespace);
        admin.resource("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: %1$s, namespace: %2$s}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: %3$s, name: %4$s}
                subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: %1$s}]
                """.formatted(user, namespace, kind, role)).create();
        await().atMost(PATIENCE).until(() -> rulesOf(client, namespace) > before);
        return client;
    }

    private static int rulesOf(KubernetesClient client, String namespace) {
        return client.authorization()
                .v1()
                .selfSubjectRulesReview()
                .create(new SelfSubjectRulesReviewBuilder()
                        .withNewSpec(namespace)
                        .build())
                .getStatus()
                .getResourceRules()
                .size();
    }

    private KubernetesClient as(String user) {
        KubernetesClient client = ApiClients.builder()
                .withConfig(new ConfigBuilder(server.config())
                        .withImpersonateUsername(user)
                        .build())
                .build();
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(KubernetesClient::close);
        admin.close();
        server.close();
    }
}
