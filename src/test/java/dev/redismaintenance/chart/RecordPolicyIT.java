package dev.redismaintenance.chart;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.support.WeakAccounts;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on a real API server what the chart's admission policies allow to the weakest account that can write a field. */
@Core
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecordPolicyIT {
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);
    private static final String OURS = "redis-maintenance.dev/";
    private static final String ONLY_OPERATOR = "only the operator";
    private static final String GET_NEEDED = "needs the verb get on the Secret";
    private static final String EDIT =
            "{apiGroups: [redis-maintenance.dev], resources: [nodemaintenances], verbs: [get, create, patch]}";

    private WeakAccounts accounts;
    private String namespace;
    private KubernetesClient editor;

    @BeforeAll
    void install() {
        accounts = new WeakAccounts();
        createNamespace();
        KubernetesClient patcher = podPatcher();
        create(accounts.admin, "probe", "", "podName: cache-0");
        await().atMost(WeakAccounts.PATIENCE).pollInSameThread().untilAsserted(() -> {
            String now = "'" + System.nanoTime() + "'";
            refused(ONLY_OPERATOR, () -> annotatePod(patcher, "asked-to-leave", now));
            refused(ONLY_OPERATOR, () -> annotate(editor, "probe", "progress", now));
            refused(GET_NEEDED, () -> patch(editor, "probe", connection("{'auth': {'secretName': " + now + "}}")));
        });
    }

    @BeforeEach
    void createNamespace() {
        namespace = accounts.newNamespace();
        editor = accounts.editor(namespace);
    }

    @AfterAll
    void stop() {
        accounts.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{auth: {secretName: %s}}", "{tls: {caSecretName: %s}}", "{tls: {certSecretName: %s}}"})
    void only_who_may_get_a_secret_may_name_it_in_the_spec(String connection) {
        KubernetesClient reader = accounts.user(
                namespace,
                "reader",
                EDIT + ", {apiGroups: [''], resources: [secrets], resourceNames: [known], verbs: [get]}");
        String spec = "podName: cache-0, connection: " + connection;

        refused(GET_NEEDED, () -> create(editor, "a", "", spec.formatted("known")));
        refused(GET_NEEDED, () -> create(reader, "a", "", spec.formatted("other")));
        assertDoesNotThrow(() -> create(reader, "a", "", spec.formatted("known")));
        assertDoesNotThrow(() -> create(accounts.operator, "b", "", spec.formatted("other")));
    }

    @Test
    void an_editor_may_end_a_maintenance_with_secrets_but_not_lead_its_password_elsewhere() {
        create(accounts.admin, "a", "", """
                podName: cache-0, connection: {auth: {secretName: x}, tls: {caSecretName: x, certSecretName: x}}""");

        refused(GET_NEEDED, () -> patch(editor, "a", connection("{'port': 80}")));
        refused(GET_NEEDED, () -> patch(editor, "a", connection("{'tls': null}")));
        refused(GET_NEEDED, () -> patch(editor, "a", connection("{'auth': {'passwordKey': 'token'}}")));
        assertDoesNotThrow(() -> patch(editor, "a", "{'spec': {'mode': 'Off'}}"));
        assertDoesNotThrow(() -> patch(editor, "a", connection("null")));
        assertDoesNotThrow(() -> patch(editor, "a", connection("{'port': 7000, 'tls': {}}")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"progress", "evicted", "going-home", "owner-uid", "ended", "passes-at", "of-a-later-version"})
    void only_the_operator_sets_changes_or_removes_a_record(String record) {
        create(accounts.admin, "a", "", "nodeName: worker-1, giveUpWhenRefused: true");

        refused(ONLY_OPERATOR, () -> annotate(editor, "a", record, "'forged'"));
        annotate(accounts.operator, "a", record, "'true'");
        refused(ONLY_OPERATOR, () -> annotate(editor, "a", record, "'forged'"));
        refused(ONLY_OPERATOR, () -> annotate(editor, "a", record, "null"));
        refused(ONLY_OPERATOR, () -> patch(editor, "a", "{'metadata': {'annotations': null}}"));
        assertDoesNotThrow(
                () -> patch(editor, "a", "{'metadata': {'annotations': {'note': 'x'}, 'labels': {'a': 'b'}}}"));
        assertDoesNotThrow(() -> annotate(editor, "a", "rest-maintenance-off", "'x'"));
        assertDoesNotThrow(() -> annotate(accounts.operator, "a", record, "null"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "labels: {redis-maintenance.dev/automatic: 'true'}",
                "annotations: {redis-maintenance.dev/owner-uid: x}",
                "ownerReferences: [{apiVersion: redis-maintenance.dev/v1alpha1, kind: NodeMaintenance, name: w, uid: x}]"
            })
    void only_the_operator_creates_an_automatic_maintenance_or_a_part_of_another(String metadata) {
        refused(ONLY_OPERATOR, () -> create(editor, "a", metadata, "podName: cache-0"));
        assertDoesNotThrow(() -> create(accounts.operator, "a", metadata, "podName: cache-0"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "labels: {redis-maintenance.dev/rladmin: status}",
                "annotations: {redis-maintenance.dev/progress: from a backup, redis-maintenance.dev/rest-maintenance-on: x}",
                "ownerReferences: [{apiVersion: example.com/v1, kind: Upgrade, name: w, uid: x, controller: true}]"
            })
    void an_editor_may_create_what_tools_and_backups_write_but_not_join_it_to_another_maintenance(String metadata) {
        assertDoesNotThrow(() -> create(editor, "a", metadata, "podName: cache-0"));
        refused(ONLY_OPERATOR, () -> patch(editor, "a", """
                {'metadata': {'ownerReferences': [{'apiVersion': 'redis-maintenance.dev/v1alpha1', 'kind': 'NodeMaintenance',
                'name': 'w', 'uid': 'y', 'controller': true}]}}"""));
    }

    @Test
    void an_editor_may_stop_the_evictions_of_a_worker_but_not_start_them() {
        create(accounts.admin, "a", "", "nodeName: worker-1");
        String patchNeeded = "needs the verb patch on that Node";

        refused(patchNeeded, () -> patch(editor, "a", "{'spec': {'evictPods': 'Always'}}"));
        assertDoesNotThrow(() -> patch(editor, "a", "{'spec': {'evictPods': 'Never', 'mode': 'Off'}}"));
        refused(patchNeeded, () -> patch(editor, "a", "{'spec': {'evictPods': null}}"));
        assertDoesNotThrow(() -> patch(accounts.admin, "a", "{'spec': {'evictPods': 'Always'}}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode: 'Off'", "dryRun: true", "giveUpWhenRefused: true"})
    void an_editor_cannot_start_a_maintenance_with_the_override_of_somebody_else(String resting) {
        create(accounts.admin, "a", "", "podName: cache-0, overrideGates: [QuorumSafe], " + resting);
        String start = "{'spec': {'mode': 'On', 'dryRun': false, 'reason': 'again'%s}}";

        refused("needs the verb override", () -> patch(editor, "a", start.formatted("")));
        assertDoesNotThrow(() -> patch(editor, "a", start.formatted(", 'overrideGates': null")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"asked-to-leave", "eviction-admitted", "maintenance", "nothing-to-hand-over"})
    void who_may_patch_a_pod_may_remove_its_records_but_not_write_them(String record) {
        KubernetesClient patcher = podPatcher();

        refused(ONLY_OPERATOR, () -> annotatePod(patcher, record, "'forged'"));
        annotatePod(accounts.operator, record, "'real'");
        refused(ONLY_OPERATOR, () -> annotatePod(patcher, record, "'forged'"));
        assertDoesNotThrow(() -> annotatePod(patcher, "automatic", "'true'"));
        assertDoesNotThrow(() -> annotatePod(patcher, record, "null"));
    }

    private KubernetesClient podPatcher() {
        accounts.admin
                .resource("apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: a, image: a}]}")
                .inNamespace(namespace)
                .create();
        return accounts.user(
                namespace,
                "patcher",
                "{apiGroups: [''], resources: [pods], resourceNames: [web], verbs: [get, patch]}");
    }

    private void create(KubernetesClient user, String name, String metadata, String spec) {
        user.resource("""
                apiVersion: redis-maintenance.dev/v1alpha1
                kind: NodeMaintenance
                metadata: {name: %s, namespace: %s, %s}
                spec: {%s}
                """.formatted(name, namespace, metadata, spec)).create();
    }

    private static String connection(String json) {
        return "{'spec': {'connection': " + json + "}}";
    }

    private static String annotation(String name, String value) {
        return "{'metadata': {'annotations': {'" + OURS + name + "': " + value + "}}}";
    }

    private void annotate(KubernetesClient user, String resource, String name, String value) {
        patch(user, resource, annotation(name, value));
    }

    private void annotatePod(KubernetesClient user, String name, String value) {
        user.pods()
                .inNamespace(namespace)
                .withName("web")
                .patch(MERGE, annotation(name, value).replace('\'', '"'));
    }

    private void patch(KubernetesClient user, String name, String json) {
        user.resources(NodeMaintenance.class)
                .inNamespace(namespace)
                .withName(name)
                .patch(MERGE, json.replace('\'', '"'));
    }

    private static void refused(String why, Executable attempt) {
        String message = assertThrows(KubernetesClientException.class, attempt).getMessage();
        assertTrue(message.contains(why), message);
    }
}
