package dev.redismaintenance.kubernetes.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.kubernetes.PlannedWrite;
import dev.redismaintenance.kubernetes.ResourceQuotaLimit;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.support.Admission;
import dev.redismaintenance.operator.support.DenyingWebhook;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.LonePod;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.KubernetesList;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the operator reports writes that a real API server refuses, for each kind of write and each cause. No Redis
 * server runs.
 */
class RefusedWritesIT {
    private static final String POD = "cache-0";
    private static final Cordon OPEN = new Cordon(false, Set.of());
    private static final Mark MARK = new Mark("patch", "", "2026-01-01T00:00:00Z", "stored", false);

    private final Ground ground = new Ground(1);
    private final String namespace = ground.namespace;
    private final Admission admission = new Admission(ground);
    private final Kubernetes kubernetes = new Fabric8Kubernetes(ground.account());
    private final String node = ground.kubelet.nodes().get(0);
    private Placement placement;
    private NodeMaintenance stored;
    private PodFacts pod;

    @BeforeEach
    void store() throws IOException, KubernetesException {
        try (InputStream file = getClass().getResourceAsStream("/released/6dd4899-slots-snapshot.yaml")) {
            placement = SnapshotMap.placement((ConfigMap) Serialization.unmarshal(file, KubernetesList.class)
                    .getItems()
                    .get(0));
        }
        LonePod.pending(ground.client, namespace, POD);
        pod = kubernetes.pod(namespace, POD).orElseThrow();
        kubernetes.createSnapshot(namespace, "stored", SnapshotMap.MAINTENANCE, placement);
        kubernetes.createMaintenance(maintenance("stored"));
        stored = kubernetes.maintenances(namespace).get(0);
    }

    @AfterEach
    void close() {
        admission.close();
        ground.close();
    }

    private NodeMaintenance maintenance(String name) {
        NodeMaintenance resource = new NodeMaintenance();
        resource.setMetadata(ApiCalls.named(namespace, name).build());
        resource.setSpec(new NodeMaintenanceSpec());
        resource.getSpec().setPodName(POD);
        return resource;
    }

    private void createSnapshot() throws KubernetesException {
        kubernetes.createSnapshot(namespace, "new", SnapshotMap.MAINTENANCE, placement);
    }

    private Map<String, Executable> writes() {
        NodeMaintenance changed = maintenance("stored");
        changed.getSpec().setReason("another one");
        return Map.ofEntries(
                Map.entry("create configmaps", this::createSnapshot),
                Map.entry("patch configmaps", () -> kubernetes.recordLoans(namespace, "stored", List.of())),
                Map.entry("delete configmaps", () -> kubernetes.deleteSnapshot(namespace, "stored")),
                Map.entry("patch pods", () -> kubernetes.mark(namespace, POD, MARK)),
                Map.entry("patch pods/status", () -> kubernetes.sayInService(namespace, pod, true)),
                Map.entry("create pods/eviction", () -> kubernetes.evict(namespace, POD, pod.uid())),
                Map.entry("delete pods", () -> kubernetes.deletePod(namespace, POD, pod.uid())),
                Map.entry("patch nodes", () -> kubernetes.changeCordon(node, OPEN, OPEN.with("a/b"))),
                Map.entry("create nodemaintenances", () -> kubernetes.createMaintenance(maintenance("new"))),
                Map.entry("patch nodemaintenances", () -> kubernetes.changeMaintenance(changed)),
                Map.entry("delete nodemaintenances", () -> kubernetes.deleteMaintenance(stored)),
                Map.entry(
                        "patch nodemaintenances/status",
                        () -> kubernetes.writeStatus(stored, new NodeMaintenanceStatus())),
                Map.entry("create events", () -> kubernetes.event(stored, EventReason.BigKeys.event("some", ""))),
                Map.entry(
                        "create leases.coordination.k8s.io",
                        () -> kubernetes.writeLease(
                                namespace, NamespaceLease.NAME, new LeaseState("a", Duration.ofSeconds(1), "", ""))));
    }

    private void assertAllRefused(String sentence, String advice) {
        writes().forEach((call, write) -> assertRefused(call, write, sentence, advice));
    }

    private static void assertRefused(String call, Executable write, String sentence, String advice) {
        KubernetesException e = assertThrows(KubernetesException.class, write, call);
        String message = e.getMessage();
        assertTrue(e.refused() && message.startsWith("the API server refuses to " + call + ": "), message);
        assertTrue(message.contains(sentence) && message.contains(advice), message);
        assertFalse(message.contains("Status(") || message.contains("Role") || message.contains("\n"), message);
    }

    @Test
    void a_webhook_is_quoted_whatever_its_status_code_and_asked_once(@TempDir Path directory) throws Exception {
        try (DenyingWebhook webhook = new DenyingWebhook(directory)) {
            admission.webhook(webhook);
            for (int code : List.of(200, 400, 403, 404, 409, 422, 429, 500, 503)) {
                webhook.denyWith(code);
                int before = webhook.requests();

                assertAllRefused(
                        "\"guard.example.com\" denied the request: no changes on Fridays",
                        "Ask the owner of that webhook");

                assertEquals(writes().size(), webhook.requests() - before, "code " + code);
            }
        }
    }

    @Test
    void a_webhook_that_answers_like_a_budget_is_not_taken_for_one(@TempDir Path directory) throws Exception {
        Map<String, Object> details =
                Map.of("causes", List.of(Map.of("reason", "DisruptionBudget", "message", "zone a")));
        try (DenyingWebhook webhook = new DenyingWebhook(directory)) {
            admission.webhook(webhook);
            for (Map<String, Object> status : List.<Map<String, Object>>of(
                    Map.of("code", 429, "message", "not now", "details", details),
                    Map.of("code", 429, "message", "This pod has more than one PodDisruptionBudget"))) {
                webhook.denyWith(status);

                assertRefused(
                        "create pods/eviction",
                        () -> kubernetes.evict(namespace, POD, pod.uid()),
                        "denied the request",
                        "Ask the owner of that webhook");
            }
        }
    }

    @Test
    void a_webhook_that_is_down_or_hangs_is_named(@TempDir Path directory) throws Exception {
        try (DenyingWebhook webhook = new DenyingWebhook(directory)) {
            admission.webhook(webhook);

            webhook.behave(DenyingWebhook.Behaviour.HANGS_UP);
            assertAllRefused("failed calling webhook \"guard.example.com\"", "Repair that webhook");

            webhook.behave(DenyingWebhook.Behaviour.NEVER_ANSWERS);
            assertRefused("create configmaps", this::createSnapshot, "failed calling webhook", "Repair that webhook");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Invalid", "Forbidden", "RequestEntityTooLarge"})
    void a_policy_is_quoted_whatever_its_reason(String reason) {
        admission.policy("[CREATE, UPDATE, DELETE]", "false", reason, "frozen until Monday");

        assertAllRefused("denied request: frozen until Monday", "Ask the owner of that policy");
        assertThrows(KubernetesException.class, () -> kubernetes.tryWrite(namespace, new PlannedWrite.CreateEvent()));
    }

    @ParameterizedTest
    @CsvSource({
        "configmaps, create configmaps",
        "count/leases.coordination.k8s.io, create leases.coordination.k8s.io",
        "count/nodemaintenances.redis-maintenance.dev, create nodemaintenances"
    })
    void a_quota_that_is_used_up_is_quoted_and_can_be_read(String resource, String call) throws KubernetesException {
        admission.quota(resource, 1000, 1000);

        assertRefused(
                call,
                writes().get(call),
                "exceeded quota: objects, requested: " + resource + "=1",
                "Raise that ResourceQuota");
        assertEquals(List.of(new ResourceQuotaLimit("objects", resource, 1000, 1000)), kubernetes.quotas(namespace));
    }

    @Test
    void an_invalid_and_a_too_large_object_are_told_apart() {
        assertRefused(
                "create nodemaintenances",
                () -> kubernetes.createMaintenance(maintenance("No Name")),
                "metadata.name",
                "Check that the CRD");
        for (int size : List.of(300_000, 4_000_000)) {
            Executable write = () -> kubernetes.annotateMaintenance(stored, "note", "x".repeat(size));
            assertRefused("patch nodemaintenances", write, "", "Shorten the labels and annotations");
        }
    }

    @Test
    void a_terminating_namespace_and_a_missing_permission_keep_their_own_messages() {
        KubernetesException forbidden = assertThrows(
                KubernetesException.class,
                () -> kubernetes.createSnapshot("default", "new", SnapshotMap.MAINTENANCE, placement));
        assertTrue(forbidden.forbidden() && !forbidden.refused());
        assertTrue(
                forbidden.getMessage().startsWith("the operator may not create configmaps; grant it"),
                forbidden.getMessage());
        assertTrue(forbidden.getMessage().endsWith("in the namespace \"default\""), forbidden.getMessage());

        ground.client.namespaces().withName(namespace).delete();
        Awaitility.await("terminating").atMost(Duration.ofSeconds(20)).until(() -> kubernetes.ends(namespace));

        KubernetesException ending = assertThrows(KubernetesException.class, this::createSnapshot);
        assertTrue(
                ending.namespaceEnds() && ending.getMessage().endsWith("because it is being terminated"),
                ending.getMessage());
    }

    @Test
    void a_dry_run_of_each_planned_write_changes_nothing() throws KubernetesException {
        List<Object> before = state();

        for (PlannedWrite write : List.of(
                new PlannedWrite.CreateSnapshot("new", placement),
                new PlannedWrite.MarkPod(POD, MARK),
                new PlannedWrite.CloseReadinessGate(pod),
                new PlannedWrite.CreateMaintenance(maintenance("new")),
                new PlannedWrite.ChangeCordon(node, OPEN, OPEN.with("a/b")),
                new PlannedWrite.TakeLease(NamespaceLease.NAME),
                new PlannedWrite.WriteStatus(stored),
                new PlannedWrite.CreateEvent())) {
            kubernetes.tryWrite(namespace, write);
        }
        assertEquals(before, state());

        kubernetes.writeLease(namespace, NamespaceLease.NAME, new LeaseState("another", Duration.ofSeconds(1), "", ""));
        kubernetes.tryWrite(namespace, new PlannedWrite.TakeLease(NamespaceLease.NAME));
        assertEquals(
                "another",
                kubernetes.lease(namespace, NamespaceLease.NAME).orElseThrow().holder());
    }

    private List<Object> state() throws KubernetesException {
        return List.of(
                ground.client.configMaps().inNamespace(namespace).list().getItems(),
                ground.client.pods().inNamespace(namespace).list().getItems(),
                ground.client.leases().inNamespace(namespace).list().getItems(),
                ground.client.v1().events().inNamespace(namespace).list().getItems(),
                Serialization.asJson(kubernetes.maintenances(namespace)),
                kubernetes.cordon(node));
    }
}
