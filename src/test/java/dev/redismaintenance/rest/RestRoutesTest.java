package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.rest.RawConnection.Response;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the response of each endpoint and what it writes to Kubernetes. */
class RestRoutesTest {
    private static final String ON = "/v1/nodes/2/actions/maintenance_on";
    private static final String OFF = "/v1/nodes/2/actions/maintenance_off";
    private static final String RESOURCE = "rladmin-cache-1";

    @TempDir
    static Path certificate;

    @AutoClose
    private final RestFixture rest = new RestFixture(certificate);

    @BeforeAll
    static void createCertificate() {
        KeyPairFiles.in(certificate);
    }

    @Test
    void maintenance_is_switched_on_and_off_by_one_resource_and_the_result_stays_readable() {
        JsonNode started =
                rest.call("POST", ON, "{\"overwrite_snapshot\": true}").json();
        assertEquals("queued", started.path("status").asText());
        assertEquals(started.path("task_id"), started.path("action_uid"));
        assertEquals("queued", rest.get(ON).path("status").asText());
        JsonNode spec = rest.kubernetes.maintenance(RESOURCE).path("spec");
        assertEquals(
                "cache-1 On true true",
                String.join(
                        " ",
                        spec.path("podName").asText(),
                        spec.path("mode").asText(),
                        spec.path("overwriteSnapshot").asText(),
                        spec.path("giveUpWhenRefused").asText()));

        rest.kubernetes.setStatus(RESOURCE, "HandingOver", false, false);
        assertEquals(
                "running 50.0",
                rest.get(ON).path("status").asText() + " " + rest.get(ON).path("progress"));
        rest.kubernetes.setStatus(RESOURCE, "InMaintenance", true, false);
        assertEquals(
                "completed",
                rest.get("/v1/actions/" + started.path("task_id").asText())
                        .path("status")
                        .asText());

        assertEquals(200, rest.call("POST", OFF, "").status());
        assertEquals(
                "Off", rest.kubernetes.maintenance(RESOURCE).at("/spec/mode").asText());
        assertEquals("completed", rest.get(ON).path("status").asText());
        assertEquals("queued", rest.get(OFF).path("status").asText());
        assertEquals(2, rest.get("/v1/nodes/2/actions").path("actions").size());
        assertEquals(List.of("completed", "queued"), rest.get("/v2/actions").findValuesAsText("status"));
    }

    @Test
    void an_action_can_be_repeated_only_after_it_has_ended() {
        rest.call("POST", ON, "null");
        List<String> writes = rest.kubernetes.writes();
        assertEquals(409, rest.call("POST", ON, "{}").status());
        assertEquals(writes, rest.kubernetes.writes());
        rest.kubernetes.setStatus(RESOURCE, "GivenUp", false, true);
        long generation =
                rest.kubernetes.maintenance(RESOURCE).at("/metadata/generation").asLong();
        assertEquals(
                "failed internal_error because of GivenUp",
                String.join(
                        " ",
                        rest.get(ON).path("status").asText(),
                        rest.get(ON).path("error_code").asText(),
                        rest.get(ON).path("error_message").asText()));
        assertEquals(200, rest.call("POST", ON, "{}").status());
        assertTrue(
                rest.kubernetes.maintenance(RESOURCE).at("/metadata/generation").asLong() > generation,
                "else it would stay given up");
    }

    @Test
    void off_is_refused_while_another_maintenance_holds_the_node() {
        rest.kubernetes.addMaintenance("reboot-worker-2", "cache-1");
        List<String> writes = rest.kubernetes.writes();
        Response answer = rest.call("POST", OFF, "{}");
        assertEquals(409, answer.status());
        assertTrue(answer.body().contains("by the NodeMaintenance reboot-worker-2"), answer::body);
        assertEquals(writes, rest.kubernetes.writes());
        assertEquals(
                200,
                rest.call("POST", "/v1/nodes/3/actions/maintenance_off", "{}").status());
    }

    @Test
    void a_delete_cancels_a_running_action_and_clears_one_that_has_ended() {
        assertEquals(404, rest.call("DELETE", ON, "").status());
        rest.call("POST", ON, "");
        rest.kubernetes.setStatus(RESOURCE, "HandingOver", false, false);
        assertEquals(200, rest.call("DELETE", ON, "").status());
        assertEquals(
                "Off", rest.kubernetes.maintenance(RESOURCE).at("/spec/mode").asText());
        assertEquals("cancelling", rest.get(ON).path("status").asText());
        rest.kubernetes.setStatus(RESOURCE, "Restored", true, false);
        assertEquals("cancelled", rest.get(ON).path("status").asText());
        assertEquals(200, rest.call("DELETE", ON, "").status());
        assertEquals(404, rest.call("GET", ON, "").status());

        rest.call("POST", ON, "");
        rest.kubernetes.setStatus(RESOURCE, "InMaintenance", true, false);
        assertEquals(200, rest.call("DELETE", ON, "").status());
        assertEquals(
                "On", rest.kubernetes.maintenance(RESOURCE).at("/spec/mode").asText());
        assertEquals(404, rest.call("GET", ON, "").status());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "admin-token|GET|/v1/nodes/99/actions|404|",
                "admin-token|POST|/v1/nodes/99/actions/maintenance_on|404|{}",
                "admin-token|POST|/v1/nodes/other-1/actions/maintenance_on|404|{}",
                "admin-token|POST|/v1/nodes/2/actions/maintenance_on|400|{",
                "admin-token|POST|/v1/nodes/2/actions/maintenance_on|400|[]",
                "admin-token|POST|/v1/nodes/2/actions/maintenance_on|400|{\"evict_ha_replicas\":false}",
                "admin-token|POST|/v1/nodes/2/actions/maintenance_on|400|{\"evict_dbs\":[\"2\"]}",
                "admin-token|POST|/v1/nodes/2/actions/maintenance_off|400|{\"snapshot_name\":\"none\"}",
                "admin-token|POST|/v1/nodes/2/actions/maintenance_on?dry_run=true|400|",
                "admin-token|POST|/v1/nodes/2/actions/remove|400|{}",
                "admin-token|POST|/v1/nodes/2|400|{\"maintenance_mode\":true}",
                "admin-token|PUT|/v1/nodes/2|400|{\"accept_servers\":false}",
                "admin-token|GET|/v1/license|404|",
                "viewer-token|POST|/v1/nodes/2/actions/maintenance_on|403|{}",
                "stranger-token|GET|/v1/nodes|403|",
                "wrong-token|GET|/v1/nodes|401|",
                "wrong-token|POST|/v1/nodes/2/actions/maintenance_on|401|{}"
            })
    void a_refused_request_changes_nothing_and_gets_the_reason(
            String token, String method, String path, int status, String body) {
        Response answer =
                rest.call(token, method, path, Optional.ofNullable(body).orElse(""));
        assertEquals(status, answer.status(), answer::body);
        assertTrue(
                List.of("error_code", "message", "description").stream().allMatch(answer.json()::hasNonNull),
                answer::body);
        assertEquals(401 == status, answer.headers().containsKey("WWW-Authenticate"));
        assertFalse(answer.body().contains("-token"), answer::body);
        // The REST API notices a missing permission only when the API server refuses the write.
        assertEquals(List.of(), rest.kubernetes.writes());
    }

    @Test
    void a_viewer_may_call_every_get_endpoint() {
        for (String endpoint : rest.endpoints()) {
            String path = endpoint.split(" ")[1]
                    .replace("{uid}", "1")
                    .replace("{action}", "maintenance_on")
                    .replace("{action_uid}", "x");
            if (endpoint.startsWith("GET ")) {
                int status = rest.call(FakeApiServer.VIEWER, "GET", path, "").status();
                assertEquals(path.contains("maintenance_on") || path.endsWith("/x") ? 404 : 200, status, path);
            }
        }
    }

    @Test
    void nodes_have_the_fields_that_scripts_read() {
        JsonNode node = rest.get("/v1/nodes").get(1);
        assertEquals(
                "2 active true 1 [2]",
                String.join(
                        " ",
                        node.path("uid").asText(),
                        node.path("status").asText(),
                        node.path("accept_servers").asText(),
                        node.path("shard_count").asText(),
                        node.path("shard_list").toString()));
        assertEquals(
                "[{\"uid\":1,\"name\":\"cache\"}]",
                rest.get("/v1/bdbs?fields=uid,name").toString());
        assertTrue(rest.get("/v1/cluster/check").path("cluster_test_result").asBoolean());

        rest.call("POST", ON, "");
        rest.kubernetes.setStatus(RESOURCE, "InMaintenance", true, false);
        JsonNode status = rest.get("/v1/nodes/status").path("2");
        assertEquals(
                "cache-1 true 0",
                String.join(
                        " ",
                        status.path("hostname").asText(),
                        status.path("in_maintenance").asText(),
                        status.path("master_shards").asText()));
        assertFalse(rest.get("/v1/nodes/2").path("accept_servers").asBoolean());

        rest.cluster.kill("cache-5");
        JsonNode check = rest.get("/v1/cluster/check");
        assertFalse(check.path("cluster_test_result").asBoolean());
        assertFalse(check.at("/nodes/5/result").asBoolean());
        assertFalse(check.at("/nodes/5/error").asText().isEmpty());
        assertEquals(check.at("/nodes/5"), rest.get("/v1/nodes/check/6"));
    }

    @Test
    void a_database_is_available_until_slots_are_not_served() {
        assertEquals(200, rest.call("GET", "/v1/bdbs/1/availability", "").status());
        assertEquals(404, rest.call("GET", "/v1/bdbs/2/availability", "").status());
        rest.cluster.kill("cache-0");
        rest.cluster.kill("cache-3");
        assertEquals(503, rest.call("GET", "/v1/bdbs/1/availability", "").status());
    }

    @Test
    void a_failed_action_advises_to_repeat_the_call_and_not_to_change_a_resource() {
        rest.call("POST", ON, "{}");
        rest.kubernetes.setStatus(
                RESOURCE, "GivenUp. To try again, change this NodeMaintenance, for example its reason", false, true);
        assertEquals(
                "because of GivenUp. To try again, repeat the call",
                rest.get(ON).path("error_message").asText());
    }

    @Test
    void snapshots_are_named_per_node_and_that_of_a_maintenance_cannot_be_deleted() {
        rest.kubernetes.addSnapshot("maintenance-cache-1-0815", "maintenance", "cache-1");
        assertEquals(
                "nightly_1",
                rest.call("POST", "/v1/nodes/2/snapshots/nightly_1", "")
                        .json()
                        .path("name")
                        .asText());
        assertEquals(
                409, rest.call("POST", "/v1/nodes/2/snapshots/nightly_1", "").status());
        assertEquals(
                "[{\"name\":\"nightly_1\",\"node_uid\":\"2\",\"created_time\":\"2026-01-31 08:00:00\"}",
                rest.get("/v1/nodes/2/snapshots").toString().replaceFirst(",\\{.*", ""));
        assertEquals(
                403,
                rest.call("DELETE", "/v1/nodes/2/snapshots/maintenance-cache-1-0815", "")
                        .status());
        rest.call("POST", ON, "");
        rest.kubernetes.setStatus(RESOURCE, "InMaintenance", true, false);
        assertEquals(
                200, rest.call("POST", OFF, "{\"snapshot_name\":\"nightly_1\"}").status());
        assertEquals(
                "cache-1.nightly.1",
                rest.kubernetes.maintenance(RESOURCE).at("/spec/snapshotName").asText());
        assertEquals(
                200, rest.call("DELETE", "/v1/nodes/2/snapshots/nightly_1", "").status());
        assertEquals(
                404, rest.call("DELETE", "/v1/nodes/2/snapshots/nightly_1", "").status());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Basic YW55OmFkbWluLXRva2Vu", "bearer admin-token", "Bearer  admin-token"})
    void a_token_comes_as_the_password_of_any_user_or_as_bearer(String authorization) {
        assertEquals(
                "Bearer admin-token", Caller.of(authorization).orElseThrow().authorization());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Basic",
                "Basic !",
                "Basic YW55",
                "Bearer",
                "Bearer a b",
                "Bearer a\r\nX: y",
                "Digest admin-token"
            })
    void a_malformed_authorization_is_not_passed_on(String authorization) {
        assertTrue(Caller.of(authorization).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "cache, 1, cache-0",
        "cache, 1001, cache-1000",
        "shard-a+shard-b, 1, shard-a-0",
        "shard-a+shard-b, 1002, shard-b-1"
    })
    void each_pod_has_a_number_of_its_own_also_where_a_cluster_has_several_stateful_sets(
            String sets, int uid, String pod) {
        Cluster cluster = Cluster.parseAll("api=redis/" + sets).get(0);
        assertEquals(Optional.of(pod), cluster.pod(String.valueOf(uid)));
        assertEquals(Optional.of(pod), cluster.pod(pod));
        assertEquals(OptionalInt.of(uid), cluster.uid(pod));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2001", "0", "shard-c-0", "shard-a-1000", "shard-a-01", "shard-a", "shard"})
    void an_id_outside_the_stateful_sets_is_no_node(String id) {
        assertEquals(
                Optional.empty(),
                Cluster.parseAll("api=redis/shard-a+shard-b").get(0).pod(id));
    }

    @Test
    void a_cluster_with_a_stateful_set_for_each_shard_is_put_into_maintenance_by_its_numbers() {
        try (RestFixture sharded =
                new RestFixture(certificate, "api=redis/shard-a+shard-b", "shard-a-0", "shard-b-0")) {
            assertEquals(
                    200,
                    sharded.call("POST", "/v1/nodes/1001/actions/maintenance_on", "{\"evict_dbs\":[\"api\"]}")
                            .status());
            assertEquals(
                    "shard-b-0",
                    sharded.kubernetes
                            .maintenance("rladmin-shard-b-0")
                            .at("/spec/podName")
                            .asText());
            assertEquals(
                    "1001", sharded.get("/v1/actions").at("/actions/0/node_uid").asText());
            assertEquals(
                    404,
                    sharded.call("POST", "/v1/nodes/2/actions/maintenance_on", "{}")
                            .status());
        }
    }

    @Test
    void the_error_names_an_unknown_field() {
        assertTrue(rest.call("POST", ON, "{\"evict_ha_replicas\":false}")
                .body()
                .contains("has no field evict_ha_replicas"));
    }

    @Test
    void the_host_name_selects_one_of_several_clusters() {
        List<Cluster> all = Cluster.parseAll("cache=redis/cache, orders=shop/orders-valkey");
        assertEquals(
                Optional.of("shop"),
                Cluster.forHost(all, "orders.redis-maintenance.svc:9443").map(Cluster::namespace));
        assertEquals(Optional.empty(), Cluster.forHost(all, "localhost:9443"));
        assertEquals(
                Optional.of("redis"),
                Cluster.forHost(all.subList(0, 1), "localhost:9443").map(Cluster::namespace));
    }
}
