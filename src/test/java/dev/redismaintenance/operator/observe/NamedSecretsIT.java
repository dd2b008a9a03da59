package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.support.RecordingListener;
import dev.redismaintenance.operator.support.WeakAccounts;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on a real API server which pods receive a Secret that connection settings name. Each pod has a mock server that
 * demands a password. The pod {@code web} belongs to an account that may only patch that pod.
 */
@Core
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NamedSecretsIT {
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);
    private static final String NAMED = "{auth: {secretName: vault}}";
    private static final String SERVER = "command: [valkey-server]";
    private static final Set<String> PASSWORD = Set.of("made-up");

    private final Map<String, RecordingListener> listeners = new TreeMap<>();
    private WeakAccounts accounts;
    private Kubernetes kubernetes;
    private String namespace;
    private KubernetesClient patcher;

    @BeforeAll
    void install() {
        accounts = new WeakAccounts();
        kubernetes = new Fabric8Kubernetes(accounts.operator);
    }

    @BeforeEach
    void createSecret() {
        namespace = accounts.newNamespace();
        create("apiVersion: v1\nkind: Secret\nmetadata: {name: vault}\nstringData: {password: made-up, unlisted: x}");
        patcher = accounts.user(
                namespace,
                "patcher",
                "{apiGroups: [''], resources: [pods], resourceNames: [web], verbs: [get, patch]}");
    }

    @AfterEach
    void closeListeners() throws IOException {
        for (RecordingListener listener : listeners.values()) {
            listener.close();
        }
        listeners.clear();
    }

    @AfterAll
    void stop() {
        accounts.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                NAMED,
                "{auth: {secretName: vault, passwordKey: guess}}",
                "{auth: {secretName: missing}}",
                "{tls: {certSecretName: vault}}",
                "{tls: {caSecretName: vault}}"
            })
    void who_may_patch_a_pod_learns_nothing_about_a_secret_that_its_annotation_names(String connection)
            throws Exception {
        addPod("web", "", "");
        patchWeb("'annotations': {'" + PodReader.CONNECTION + "': '" + connection + "'}");

        String message = lookAt("web");

        assertEquals(List.of(), listeners.get("web").commands());
        assertTrue(message.contains("kubectl label secret"), message);
        assertFalse(message.contains("unlisted") || message.contains("there is no Secret"), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "env: [{name: X, valueFrom: {secretKeyRef: {name: vault, key: unlisted}}}]",
                "volumeMounts: [{name: v, mountPath: /s, subPath: unlisted}]",
                "volumeMounts: [{name: v, mountPath: /s, subPathExpr: $(X)}]",
                "volumeMounts: [{name: items, mountPath: /s}]",
                "workingDir: /"
            })
    void another_key_or_a_volume_that_no_container_mounts_allows_nothing(String container) throws Exception {
        addPod("web", "", container);
        patchWeb("'annotations': {'" + PodReader.CONNECTION + "': '" + NAMED + "'}");
        lookAt("web");
        assertEquals(Set.of(), passwordsOf("web"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "env: [{name: X, valueFrom: {secretKeyRef: {name: vault, key: password}}}]",
                "envFrom: [{secretRef: {name: vault}}]",
                "volumeMounts: [{name: v, mountPath: /s}]",
                "volumeMounts: [{name: v, mountPath: /s, subPath: password}]",
                "volumeMounts: [{name: projected, mountPath: /s}]"
            })
    void a_key_that_the_pod_has_anyway_needs_no_further_step(String container) throws Exception {
        addPod("web", "", container);
        patchWeb("'annotations': {'" + PodReader.CONNECTION + "': '" + NAMED + "'}");
        lookAt("web");
        assertEquals(PASSWORD, passwordsOf("web"));
    }

    @Test
    void the_label_that_the_message_names_allows_the_secret() throws Exception {
        addPod("web", "", "");
        patchWeb("'annotations': {'" + PodReader.CONNECTION + "': '" + NAMED + "'}");
        assertTrue(lookAt("web")
                .endsWith("kubectl label secret vault -n " + namespace + " " + PodReader.CONNECTION + "=true"));

        accounts.admin
                .secrets()
                .inNamespace(namespace)
                .withName("vault")
                .patch(MERGE, "{\"metadata\": {\"labels\": {\"" + PodReader.CONNECTION + "\": \"true\"}}}");
        lookAt("web");

        assertEquals(PASSWORD, passwordsOf("web"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_secret_of_a_stateful_set_goes_to_its_pods_but_not_to_one_that_claims_it_as_owner(boolean inTemplate)
            throws Exception {
        addCache(inTemplate);
        addPod("web", "", SERVER);
        patchWeb("'ownerReferences': [{'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'name': 'cache', 'uid': 'x', "
                + "'controller': true}], 'annotations': {'" + PodReader.IGNORE + "': 'true'}");

        lookAt("web");
        lookAt("cache-0", "web");

        assertEquals(PASSWORD, passwordsOf("cache-0"));
        assertEquals(Set.of(), passwordsOf("web"));
        assertFalse(listeners.get("web").commands().isEmpty());
    }

    @Test
    void a_snapshot_that_lists_a_pod_does_not_lead_the_password_of_a_maintenance_there() throws Exception {
        addPod("cache-0", "", SERVER);
        addPod("cache-1", "", SERVER);
        addPod("web", "", SERVER);
        String entry = "{pod: %s, nodeId: '%s', host: 192.0.2.1, port: 6379, role: primary, slots: '', configEpoch: 1}";
        String snapshot = """
                {format: 1, pod: cache-0, nodeId: '%s', role: primary, slots: '', takenBy: x, takenAt: '2026-01-01T00:00:00Z',
                reason: '', activation: x, server: x, dataBytes: 0, currentEpoch: 1, volumes: [], settings: {}, cluster: [%s, %s, %s]}""".formatted(
                        "a".repeat(40),
                        entry.formatted("cache-0", "a".repeat(40)),
                        entry.formatted("cache-1", "b".repeat(40)),
                        entry.formatted("web", "c".repeat(40)));
        accounts.user(namespace, "writer", "{apiGroups: [''], resources: [configmaps], verbs: [create]}")
                .resource("""
                        apiVersion: v1
                        kind: ConfigMap
                        metadata: {name: forged, labels: {redis-maintenance.dev/snapshot: maintenance}}
                        data: {snapshot.yaml: %s}""".formatted(Serialization.asJson("---\n" + snapshot)))
                .inNamespace(namespace)
                .create();
        MaintenanceRequest request = request("podName: cache-0");
        ClusterSearch search = new ClusterSearch(request, List.of(), kubernetes.snapshots(namespace), false);

        discovery()
                .find(
                        namespace,
                        ClusterDiscovery.requestedBy(request),
                        search.recordedPods(),
                        search,
                        new ServerAnswerCache());

        assertFalse(listeners.get("web").commands().isEmpty());
        assertEquals(
                List.of(PASSWORD, PASSWORD, Set.of()),
                List.of(passwordsOf("cache-0"), passwordsOf("cache-1"), passwordsOf("web")));
    }

    @Test
    void the_password_of_a_worker_goes_to_its_servers_but_not_to_a_pod_with_a_new_image() throws Exception {
        addPod("cache-0", "", SERVER);
        addPod("web", "", "");
        patcher.pods().inNamespace(namespace).withName("web").patch(PatchContext.of(PatchType.JSON), """
                [{"op": "replace", "path": "/spec/containers/0/image", "value": "valkey"}]""");

        new PodClassifier(kubernetes, discovery())
                .on(request("nodeName: worker"), kubernetes.pods(namespace), new ServerAnswerCache());

        assertFalse(listeners.get("web").commands().isEmpty());
        assertEquals(List.of(PASSWORD, Set.of()), List.of(passwordsOf("cache-0"), passwordsOf("web")));
    }

    private ClusterDiscovery discovery() {
        return new ClusterDiscovery(kubernetes, new JedisServers(), Runnable::run);
    }

    private MaintenanceRequest request(String target) {
        return MaintenanceRequest.of(
                Serialization.unmarshal("""
                metadata: {name: patch, namespace: %s, uid: uid, generation: 1}
                spec: {%s, connection: %s}""".formatted(namespace, target, NAMED), NodeMaintenance.class));
    }

    /** Reads the pods as the check of a protected cluster does, and returns why that has failed. */
    private String lookAt(String... pods) throws KubernetesException {
        return new ClusterOverview(kubernetes, new JedisServers(), Runnable::run)
                .look(namespace, pod -> List.of(pods).contains(pod.name()))
                .problem()
                .orElseThrow()
                .message();
    }

    private Set<String> passwordsOf(String pod) {
        return Set.copyOf(listeners.get(pod).passwords());
    }

    private void patchWeb(String metadata) {
        patcher.pods()
                .inNamespace(namespace)
                .withName("web")
                .patch(MERGE, ("{'metadata': {" + metadata + "}}").replace('\'', '"'));
    }

    private void addCache(boolean inTemplate) throws IOException {
        String annotation = "annotations: {" + PodReader.CONNECTION + ": '" + NAMED + "'}";
        create("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: cache, %s}
                spec:
                  selector: {matchLabels: {app: cache}}
                  template: {metadata: {labels: {app: cache}, %s}, spec: {containers: [{name: server, image: a}]}}
                """.formatted(inTemplate ? "" : annotation, inTemplate ? annotation : ""));
        addPod(
                "cache-0",
                "ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: cache, uid: x, controller: true}], "
                        + (inTemplate ? annotation : ""),
                SERVER);
    }

    private void addPod(String name, String metadata, String container) throws IOException {
        String ip = "127.249.1." + (listeners.size() + 1);
        RecordingListener listener = new RecordingListener(
                ip,
                listeners.values().stream()
                        .mapToInt(RecordingListener::port)
                        .findFirst()
                        .orElse(0));
        listeners.put(name, listener);
        create("""
                apiVersion: v1
                kind: Pod
                metadata: {name: %s, %s}
                spec:
                  nodeName: worker
                  containers: [{name: server, image: a, ports: [{containerPort: %d}], %s}]
                  volumes:
                    - {name: v, secret: {secretName: vault}}
                    - {name: items, secret: {secretName: vault, items: [{key: unlisted, path: password}]}}
                    - {name: projected, projected: {sources: [{secret: {name: vault}}]}}
                """.formatted(name, metadata, listener.port(), container));
        accounts.admin
                .pods()
                .inNamespace(namespace)
                .withName(name)
                .subresource("status")
                .patch(MERGE, """
                {"status": {"phase": "Running", "podIP": "%s", "conditions": [{"type": "Ready", "status": "True"}],
                "containerStatuses": [{"name": "server", "image": "a", "imageID": "", "restartCount": 0, "ready": true,
                "started": true, "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}}""".formatted(ip));
    }

    private void create(String yaml) {
        accounts.admin.resource(yaml).inNamespace(namespace).create();
    }
}
