package dev.redismaintenance.operator.support;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.ApiWrites;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatusBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/**
 * Installs quotas, admission policies and webhooks that refuse the writes of the operator's account in one
 * {@link Ground}.
 */
public final class Admission implements AutoCloseable {
    private final Ground ground;
    private final List<HasMetadata> installed = new ArrayList<>();

    public Admission(Ground ground) {
        this.ground = ground;
    }

    /**
     * Creates a ResourceQuota. The method also writes the quota's status, because the test's API server has no
     * controller that would. If the quota is used up, the method waits until the API server enforces the quota.
     */
    public void quota(String resource, int used, int limit) {
        Map<String, Quantity> hard = Map.of(resource, new Quantity(String.valueOf(limit)));
        ResourceQuota quota = new ResourceQuotaBuilder()
                .withNewMetadata()
                .withNamespace(ground.namespace)
                .withName("objects")
                .endMetadata()
                .withNewSpec()
                .withHard(hard)
                .endSpec()
                .build();
        ResourceQuota stored = ground.client.resource(quota).serverSideApply();
        stored.setStatus(new ResourceQuotaStatusBuilder()
                .withHard(hard)
                .withUsed(Map.of(resource, new Quantity(String.valueOf(used))))
                .build());
        ground.client.resource(stored).updateStatus();
        if (used >= limit) {
            awaitRefusal(countedAs(resource), "exceeded quota");
        }
    }

    private static HasMetadata countedAs(String resource) {
        return switch (resource) {
            case "configmaps" -> new ConfigMap();
            case "count/leases.coordination.k8s.io" -> new Lease();
            case "count/nodemaintenances.redis-maintenance.dev" -> {
                NodeMaintenance maintenance = new NodeMaintenance();
                maintenance.setSpec(new NodeMaintenanceSpec());
                maintenance.getSpec().setPodName("probe");
                yield maintenance;
            }
            default -> throw new IllegalArgumentException("add an object that a quota counts as " + resource);
        };
    }

    /**
     * Installs a ValidatingAdmissionPolicy that denies the operator's writes unless the CEL expression is true.
     *
     * @param operations the operations that the policy checks, such as {@code [CREATE]}
     */
    public void policy(String operations, String expression, String reason, String message) {
        install("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicy
                metadata: { name: %1$s }
                spec:
                  matchConstraints:
                    resourceRules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: %2$s, resources: ["*/*"] }]
                  matchConditions: [%3$s]
                  validations: [{ expression: "%4$s", reason: %5$s, message: "%6$s" }]
                ---
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicyBinding
                metadata: { name: %1$s }
                spec: { policyName: %1$s, validationActions: [Deny] }
                """.formatted(ground.namespace, operations, onlyTheOperator(), expression, reason, message));
    }

    /** Sends every write of the operator to this webhook. */
    public void webhook(DenyingWebhook webhook) {
        install("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: { name: %s }
                webhooks:
                  - name: guard.example.com
                    admissionReviewVersions: [v1]
                    sideEffects: None
                    clientConfig: { url: "%s", caBundle: "%s" }
                    rules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE, DELETE], resources: ["*/*"] }]
                    matchConditions: [%s]
                """.formatted(ground.namespace, webhook.url(), webhook.caBundle(), onlyTheOperator()));
    }

    private String onlyTheOperator() {
        return "{ name: operator, expression: \"request.userInfo.username.startsWith('system:serviceaccount:"
                + ground.namespace + ":')\" }";
    }

    /**
     * Installs a policy or webhook from YAML, and waits until it is in force: until the API server denies a test
     * ConfigMap without labels.
     */
    private void install(String yaml) {
        installed.addAll(ground.client.resourceList(yaml).create());
        awaitRefusal(new ConfigMap(), "denied");
    }

    /**
     * Waits until the API server refuses the probe. The admission plugins read quotas, policies and webhooks from
     * informers, which lag behind a write.
     */
    private void awaitRefusal(HasMetadata probe, String cause) {
        KubernetesClient account = ApiWrites.withoutRetries(ground.account());
        probe.setMetadata(ApiCalls.named(ground.namespace, "probe").build());
        Awaitility.await("admission is in force").atMost(Duration.ofSeconds(30)).until(() -> {
            try {
                account.resource(probe).dryRun().create();
                return false;
            } catch (KubernetesClientException e) {
                return e.getMessage().contains(cause);
            }
        });
    }

    @Override
    public void close() {
        installed.forEach(object -> ground.client.resource(object).delete());
    }
}
