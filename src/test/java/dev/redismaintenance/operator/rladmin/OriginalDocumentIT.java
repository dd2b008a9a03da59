package dev.redismaintenance.operator.rladmin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.operator.support.RunningRestApi;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.rest.Curl;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands and calls of the page "Maintenance mode for cluster nodes" of Redis Enterprise 7.8, under traffic. */
class OriginalDocumentIT {
    private static final String ACTIONS = "/v1/nodes/2/actions/";
    private static final int ROLE = 1;
    private static final int SHARDS = 5;

    private Scene scene;
    private Rladmin rladmin;

    @Test
    void every_command_and_call_of_the_original_document_works(@TempDir Path files) throws Exception {
        try (Scene started = new Scene("valkey:9.1").withLedger();
                RunningRestApi api = new RunningRestApi(started.ground.account(), started.ground.namespace, files)) {
            scene = started;
            PluginAccount editor = PluginAccount.editor(scene.ground, files);
            rladmin = editor.plugin();
            clusterStatusExample();
            for (String options : List.of(
                    "overwrite_snapshot",
                    "evict_ha_replica disabled evict_active_active_replica disabled",
                    "demote_node")) {
                enter("node 2 maintenance_mode on " + options);
                leave("node 2 maintenance_mode off");
            }
            restApi(api.as(editor.token()));
            assertEquals("Done.", ok("node 2 snapshot create before").lastLine());
            assertTrue(ok("node 2 snapshot list").out().contains("\nbefore "));
            skipShardRestoration();
            specifySnapshot();
            resetNodeStatus();
            resetAfterFailedDeactivation();
        }
    }

    private void clusterStatusExample() throws Exception {
        assertEquals(List.of("master", "1/1"), node(2));
        List<String> lines = enter("node 2 maintenance_mode on").lines();
        assertEquals("Performing maintenance_on action on node:2: 0%", lines.get(0));
        assertTrue(lines.stream().anyMatch(line -> line.startsWith("created snapshot NodeSnapshot<")), lines::toString);
        assertTrue(lines.contains("node:2 will not accept any more shards"), lines::toString);
        assertEquals("Performing maintenance_on action on node:2: 100%", lines.get(lines.size() - 2));
        assertEquals(List.of("slave", "0/0"), node(2));
        assertEquals(List.of("master", "1/1"), node(5));
        leave("node 2 maintenance_mode off");
    }

    private void restApi(Curl curl) {
        call(
                curl,
                "maintenance_on",
                "{\"overwrite_snapshot\": true, \"evict_ha_replica\": true, \"evict_active_active_replica\": true}");
        assertTrue(scene.closed("cache-1") && !scene.servesSlots("cache-1"));
        call(curl, "maintenance_off", "{ \"skip_shards_restore\": false }");
        scene.assertRestored();
    }

    private void call(Curl curl, String action, String body) {
        JsonNode queued = curl.post(ACTIONS + action, body).json();
        assertEquals("queued", queued.path("status").asText(), queued::toString);
        scene.awaitThat(
                action,
                () -> curl.get(ACTIONS + action).json().path("status").asText().equals("completed"));
        assertEquals(
                queued.required("task_id"), curl.get(ACTIONS + action).json().path("task_id"));
    }

    private void skipShardRestoration() throws Exception {
        enter("node 2 maintenance_mode on");
        assertEquals("OK", ok("node 2 maintenance_mode off skip_shards_restore").lastLine());
        assertOpenWithoutShard();
    }

    /**
     * The node is already a replica when this maintenance begins, so only the named snapshot can make the node a
     * primary again.
     */
    private void specifySnapshot() throws Exception {
        enter("node 2 maintenance_mode on");
        assertEquals(
                "OK", ok("node 2 maintenance_mode off snapshot_name before").lastLine());
        assertEquals(scene.placement(), scene.cluster.placement());
        scene.ground
                .client
                .configMaps()
                .inNamespace(scene.ground.namespace)
                .withName("cache-1.before")
                .delete();
        scene.assertRestored();
    }

    private void resetNodeStatus() throws Exception {
        enter("node 2 maintenance_mode on");
        Rladmin.Result listeners = ok("tune node 2 max_listeners 100");
        assertTrue(listeners.err().startsWith("note: max_listeners is ignored"), listeners::err);
        assertTrue(scene.closed("cache-1"));
        assertEquals("OK", ok("tune node 2 quorum_only disabled").lastLine());
        assertOpenWithoutShard();
        assertTrue(ok("info node 2").out().contains("quorum only: disabled"));
        scene.assertOpened();
    }

    /**
     * Tests the case of Redis Enterprise's manual "If the snapshot cannot be restored, deactivation is cancelled". The
     * node stays in maintenance until the user resets it with {@code rladmin tune}.
     */
    private void resetAfterFailedDeactivation() throws Exception {
        enter("node 5 maintenance_mode on", "cache-4");
        scene.maintenances
                .snapshots()
                .forEach(map -> scene.ground.client.resource(map).delete());
        assertEquals(3, rladmin.run("node", "5", "maintenance_mode", "off").status());
        assertTrue(scene.closed("cache-4"));
        assertEquals("OK", ok("tune node 5 quorum_only disabled").lastLine());
        assertEquals(List.of(), scene.markedPods());
    }

    private void assertOpenWithoutShard() throws Exception {
        assertFalse(scene.closed("cache-1") || scene.servesSlots("cache-1"));
        assertEquals(List.of("slave", "1/1"), node(2));
    }

    private Rladmin.Result enter(String line) throws Exception {
        return enter(line, "cache-1");
    }

    private Rladmin.Result enter(String line, String pod) throws Exception {
        Rladmin.Result result = ok(line);
        assertEquals("OK", result.lastLine());
        assertTrue(scene.closed(pod) && !scene.servesSlots(pod), line);
        return result;
    }

    private void leave(String line) throws Exception {
        assertEquals("OK", ok(line).lastLine());
        scene.assertRestored();
    }

    /** Returns the role and the shards of a node, as {@code rladmin status} shows them. */
    private List<String> node(int id) throws Exception {
        String[] words = ok("status").lines().stream()
                .filter(line -> line.startsWith("node:" + id + " "))
                .findFirst()
                .orElseThrow()
                .split(" +");
        return List.of(words[ROLE], words[SHARDS]);
    }

    private Rladmin.Result ok(String line) throws Exception {
        Rladmin.Result result = rladmin.run(line.split(" "));
        assertEquals(0, result.status(), () -> line + "\n" + result.out() + result.err());
        return result;
    }
}
