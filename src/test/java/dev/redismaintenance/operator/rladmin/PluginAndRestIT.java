package dev.redismaintenance.operator.rladmin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.operator.support.RunningRestApi;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The plugin and the REST API are two implementations of one interface. This test runs one table of cases against both. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PluginAndRestIT {
    /**
     * Each line is a test case, whose steps are separated by semicolons. Most steps are the arguments of
     * {@code rladmin node}, where {@code on} and {@code off} are short for {@code maintenance_mode on} and
     * {@code maintenance_mode off}. A step that begins with {@code !} must fail. The remaining steps check or prepare
     * something: see {@link #step}.
     */
    private static final String CASES = """
            2 on; spec evictHaReplica true; spec overwriteSnapshot false; shows 2 cache-1 slave maintenance; shows 5 cache-4 master; 2 off
            cache-1 on overwrite_snapshot demote_node; spec overwriteSnapshot true; 2 on; cache-1 off; shows 2 cache-1 master
            2 on evict_ha_replica disabled evict_active_active_replica disabled; spec evictHaReplica false; 2 off
            2 on keep_slave_shards evict_ha_replica enabled; spec evictHaReplica false; 2 off
            2 on evict_active_active_replica disabled evict_dbs db:cache; spec evictHaReplica true; 2 off
            2 on max_concurrent_actions 1001; spec maxConcurrentMoves 1001; 2 on; spec maxConcurrentMoves 1; 2 off max_concurrent_actions 2
            5 on; shows 5 cache-4 slave maintenance; shows 2 cache-1 master; 5 off
            2 off; 2 off skip_shards_restore
            ! 0 on; ! 7 on; ! cache-6 on; ! nobody-0 off; ! 7 snapshot create a
            ! 2 on evict_dbs other; ! 2 on max_concurrent_actions 0; ! 2 on max_concurrent_actions 1000000; ! 2 on skip_shards_restore
            2 on; ! 2 off overwrite_snapshot; ! 2 off snapshot_name missing; shows 2 cache-1 slave maintenance; 2 off
            1 on; ! 4 on; shows 4 cache-3 master; 1 off; shows 4 cache-3 slave
            2 snapshot create Nightly_1; snapshots nightly_1; ! 2 snapshot create nightly_1; 2 snapshot delete nightly_1; snapshots
            ! 2 snapshot create a.b; ! 2 snapshot create a_; ! 2 snapshot create a__b; ! 2 snapshot delete missing
            2 snapshot create LONGEST; ! 2 snapshot create LONGESTx; 2 snapshot delete LONGEST
            2 snapshot create a; 2 on; ! 2 off snapshot_name a skip_shards_restore; 2 off snapshot_name a; 2 snapshot delete a
            2 snapshot create a; 2 on; 2 off skip_shards_restore; shows 2 cache-1 slave; 2 on; 2 off snapshot_name a; 2 snapshot delete a
            2 snapshot create a; ! 2 off snapshot_name a; 2 on; 2 off; ! 2 off snapshot_name a; 2 snapshot delete a
            held; shows 2 cache-1 slave maintenance; ! 2 off; ! 2 off skip_shards_restore; 2 on; ! 2 off; let-go
            held; torn-out; shows 2 cache-1 slave; 2 off; shows 2 cache-1 master
            held; torn-out; unlabelled; shows 2 cache-1 slave; 2 off; shows 2 cache-1 master
            2 snapshot create a; held; torn-out; 2 off skip_shards_restore; opened; 2 on; 2 off snapshot_name a; 2 snapshot delete a
            held; stuck; ! 2 off; ! 2 off skip_shards_restore; repaired; shows 2 cache-1 master
            """;

    private static final String OTHER = "by-hand";
    private static final String LONGEST_NAME = "n".repeat(253 - "cache-1.".length());

    @TempDir
    private static Path directory;

    private Scene scene;
    private RunningRestApi api;
    private List<FrontEnd> frontEnds;

    @BeforeAll
    void start() throws IOException {
        scene = new Scene("valkey:9.1");
        api = new RunningRestApi(scene.ground.account(), scene.ground.namespace, directory);
        PluginAccount editor = PluginAccount.editor(scene.ground, directory);
        frontEnds = List.of(new FrontEnd.Plugin(editor.plugin()), new FrontEnd.Rest(api.as(editor.token())));
    }

    @AfterAll
    void stop() {
        api.close();
        scene.close();
    }

    /**
     * Runs after each case. A NodeMaintenance can remain after its end, because the REST API reads the result of the
     * last call from it.
     */
    @AfterEach
    void the_cluster_is_as_before() {
        var all = scene.ground.client.resources(NodeMaintenance.class).inNamespace(scene.ground.namespace);
        try {
            scene.assertRestored();
        } finally {
            all.delete();
            scene.awaitThat("no maintenance", () -> all.list().getItems().isEmpty());
        }
    }

    static Stream<Arguments> cases() {
        return CASES.lines().flatMap(line -> Stream.of("Plugin", "Rest").map(frontEnd -> Arguments.of(frontEnd, line)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void the_plugin_and_the_rest_api_have_the_same_results(String name, String steps) throws Exception {
        FrontEnd frontEnd = frontEnds.stream()
                .filter(one -> one.getClass().getSimpleName().equals(name))
                .findFirst()
                .orElseThrow();
        for (String step : steps.split("; ")) {
            step(frontEnd, step);
        }
    }

    private void step(FrontEnd frontEnd, String step) throws Exception {
        List<String> words = List.of(step.split(" "));
        List<String> rest = words.subList(1, words.size());
        switch (words.get(0)) {
            case "spec" -> assertEquals(rest.get(1), spec().path(rest.get(0)).asText(), step);
            case "shows" -> {
                List<String> nodes = frontEnds.get(0).nodes();
                assertEquals(nodes, frontEnds.get(1).nodes());
                assertTrue(nodes.contains(String.join(" ", rest)), nodes::toString);
            }
            case "snapshots" -> assertEquals(rest, frontEnd.snapshots("2"));
            case "opened" -> assertEquals(List.of(), scene.markedPods());
            case "held" -> {
                scene.maintenances.on(OTHER, "cache-1", spec -> spec.setMode(Mode.Enter));
                scene.maintenances.awaitReady(OTHER, Reason.InMaintenance);
            }
            case "let-go" -> {
                scene.maintenances.delete(OTHER);
                scene.maintenances.awaitGone(OTHER);
            }
            case "torn-out" -> {
                scene.tearOut(OTHER);
                scene.startOperator();
            }
            case "unlabelled" ->
                scene.ground
                        .client
                        .pods()
                        .inNamespace(scene.ground.namespace)
                        .withName("cache-1")
                        .edit(pod -> {
                            pod.getMetadata().getLabels().remove(MarkText.LABEL);
                            return pod;
                        });
            case "stuck" -> {
                scene.edit(OTHER, spec -> spec.setSnapshotName("missing"));
                scene.maintenances.delete(OTHER);
                scene.maintenances.awaitStalled(OTHER, Reason.SnapshotMissing);
            }
            case "repaired" -> {
                scene.edit(OTHER, spec -> spec.setSnapshotName(""));
                scene.maintenances.awaitGone(OTHER);
            }
            default -> request(frontEnd, step);
        }
    }

    private static void request(FrontEnd frontEnd, String step) throws Exception {
        String line = step.replace("! ", "")
                .replaceFirst(" (on|off)\\b", " maintenance_mode $1")
                .replace("LONGEST", LONGEST_NAME);
        FrontEnd.Outcome outcome = frontEnd.request(List.of(line.split(" ")));
        assertEquals(!step.startsWith("!"), outcome.done(), step + ": " + outcome.text());
    }

    private JsonNode spec() {
        return new ObjectMapper()
                .valueToTree(
                        scene.maintenances.get("rladmin-cache-1").orElseThrow().getSpec());
    }
}
