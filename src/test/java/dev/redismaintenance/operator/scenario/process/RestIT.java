package dev.redismaintenance.operator.scenario.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.operator.support.Accounts;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.RunningRestApi;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.rest.Curl;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the REST API as scripts use it, with real servers, a real API server, and tokens of accounts with few
 * permissions.
 */
class RestIT {
    private static final String ON = "/v1/nodes/1/actions/maintenance_on";
    private static final String OFF = "/v1/nodes/1/actions/maintenance_off";

    @Core
    @Test
    void a_node_goes_into_maintenance_and_comes_back_by_the_documented_calls(@TempDir Path files) {
        try (Scene scene = new Scene("valkey:9.1").withLedger();
                RunningRestApi served = new RunningRestApi(scene.ground.account(), scene.ground.namespace, files)) {
            KubernetesClient admin = scene.ground.client;
            String namespace = scene.ground.namespace;
            Curl editor =
                    served.as(Accounts.token(admin, namespace, "editor", "get", "list", "create", "patch", "delete"));
            Curl viewer = served.as(Accounts.token(admin, namespace, "viewer", "get", "list"));
            admin.resource(new NamespaceBuilder()
                            .withNewMetadata()
                            .withName(namespace + "-b")
                            .endMetadata()
                            .build())
                    .create();
            Curl elsewhere = served.as(
                    Accounts.token(admin, namespace + "-b", "editor", "get", "list", "create", "patch", "delete"));

            assertEquals(
                    List.of(403, 403, 401),
                    List.of(
                            viewer.post(ON, "{}").status(),
                            elsewhere.post(ON, "{}").status(),
                            served.as("wrong").post(ON, "{}").status()));
            assertEquals(
                    List.of(200, 403, 401),
                    List.of(
                            viewer.get("/v1/nodes").status(),
                            elsewhere.get("/v1/nodes").status(),
                            served.as("wrong").get("/v1/nodes").status()));
            assertEquals(404, editor.post(ON.replace("/1/", "/7/"), "{}").status());
            assertEquals(
                    List.of(),
                    admin.resources(dev.redismaintenance.api.NodeMaintenance.class)
                            .inNamespace(namespace)
                            .list()
                            .getItems());
            assertTrue(viewer.get("/v1/cluster/check")
                    .json()
                    .path("cluster_test_result")
                    .asBoolean());

            assertEquals(200, editor.post(ON, "{\"overwrite_snapshot\": true}").status());
            ends(scene, editor, ON, "completed");
            JsonNode status = viewer.get("/v1/nodes/status").json();
            assertTrue(
                    status.at("/1/in_maintenance").asBoolean()
                            && status.at("/1/maintenance_snapshot/name")
                                    .asText()
                                    .startsWith("maintenance-cache-0"),
                    status::toString);
            assertEquals(0, status.at("/1/master_shards").asInt());

            aRefusalIsFinal(scene, editor);
            assertEquals(200, editor.post(OFF, "{}").status());
            ends(scene, editor, OFF, "completed");
            assertEquals(
                    "failed",
                    editor.get(ON.replace("/1/", "/4/")).json().path("status").asText());
            scene.assertRestored();
        }
    }

    /**
     * Requests a maintenance that the operator must refuse, because the pod has the only copy of its shard while
     * cache-0 is in maintenance. Checks that the REST API reports the request as failed. A request that kept waiting
     * would start unexpectedly once cache-0 is back.
     */
    private static void aRefusalIsFinal(Scene scene, Curl editor) {
        String other = ON.replace("/1/", "/4/");
        assertEquals(200, editor.post(other, "{}").status());
        ends(scene, editor, other, "failed");
        JsonNode failed = editor.get(other).json();
        assertTrue(
                failed.path("error_message").asText().startsWith("given up before anything was changed: "),
                failed::toString);
    }

    private static void ends(Scene scene, Curl caller, String path, String state) {
        scene.awaitThat(
                path + " " + state,
                () -> caller.get(path).json().path("status").asText().equals(state));
    }

    @Test
    void the_audit_log_of_the_api_server_names_the_caller(@TempDir Path files) throws Exception {
        try (ControlPlane plane = ControlPlane.startAudited();
                KubernetesClient admin = plane.client()) {
            Ground.install(admin);
            admin.pods()
                    .inNamespace("default")
                    .resource(new io.fabric8.kubernetes.api.model.PodBuilder()
                            .withNewMetadata()
                            .withName("cache-0")
                            .endMetadata()
                            .withNewSpec()
                            .addNewContainer()
                            .withName("server")
                            .withImage("valkey:9.1")
                            .endContainer()
                            .endSpec()
                            .build())
                    .create();
            String token = Accounts.token(admin, "default", "anna", "get", "list", "create", "patch");
            try (RunningRestApi served = new RunningRestApi(admin, "default", files)) {
                assertEquals(200, served.as(token).post(ON, "{}").status());
            }
            List<String> writes = Files.readAllLines(plane.auditLog()).stream()
                    .filter(line -> line.contains("rladmin-cache-0")
                            || (line.contains("\"verb\":\"create\"") && line.contains("/nodemaintenances")))
                    .toList();
            assertTrue(
                    !writes.isEmpty()
                            && writes.stream()
                                    .allMatch(line ->
                                            line.contains("\"username\":\"system:serviceaccount:default:anna\"")),
                    writes::toString);
        }
    }
}
