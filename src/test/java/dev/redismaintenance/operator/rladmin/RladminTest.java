package dev.redismaintenance.operator.rladmin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the plugin reads its arguments, with a kubectl that only records its calls. */
class RladminTest {
    /**
     * The fake kubectl takes its answers from the files in its directory. The file {@code there} exists as long as a
     * NodeMaintenance exists.
     */
    private static final String KUBECTL = """
            #!/bin/bash
            cd "${0%/*}"
            echo "$*" | head -n 1 >> asked
            case " $* " in
            *" create "*) [ ! -e denied ] || { cat denied >&2; exit 1; }
                [ ! -e late ] || { touch there; echo 'Error (AlreadyExists)' >&2; exit 1; }
                cat > created; touch there; echo created ;;
            *" patch "*) touch there; printf '%s' "${!#}" > patched; [ ! -e after ] || mv after one ;;
            *" delete "*) rm -f there ;;
            *" get pods "*) cat pods ;;
            *" get pod "*) for name; do ! grep -q "^P $name " pods || echo "pod/$name"; done ;;
            *" get configmaps "*) cat configmaps ;;
            *" get configmap "*) ;;
            *" --ignore-not-found "*) [ ! -e there ] || cat one ;;
            *) cat all ;;
            esac
            """;

    private static final String IN_MAINTENANCE = """
            M rladmin-cache-1 u-1 1 1 On real there cache-1 - - 100 maintenance-cache-1-aa 2026-01-01T00:00:00Z Taken
            C rladmin-cache-1 Ready True InMaintenance 1 "the machine may be serviced"
            C rladmin-cache-1 SnapshotTaken True Taken 1 "taken"
            C rladmin-cache-1 Closed True MarkedClosed 1 "closed"
            """;
    private static final String REFUSED = """
            M rladmin-cache-1 u-1 1 1 On real there cache-1 - - 0 - - -
            C rladmin-cache-1 Ready False GateRefused 1 "QuorumSafe: no majority would stay"
            C rladmin-cache-1 Stalled True GateRefused 1 "QuorumSafe: no majority would stay"
            """;

    @TempDir
    private Path directory;

    private Rladmin rladmin;

    @BeforeEach
    void kubectl() throws IOException {
        Path kubectl = Files.writeString(directory.resolve("kubectl"), KUBECTL);
        assertTrue(kubectl.toFile().setExecutable(true));
        write("pods", pods("cache", 6));
        write("one", IN_MAINTENANCE);
        write("all", "");
        write("configmaps", "");
        rladmin = new Rladmin(kubectl, Map.of());
    }

    private static String pods(String set, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> """
                P %s-%d here StatefulSet worker-%d 10.0.0.%d %s closed= ready=True uid
                K 500m 2Gi "registry:5000/valkey:8.1" "--port" "6379"
                """.formatted(set, i, i % 3, i, set))
                .collect(Collectors.joining());
    }

    /** Returns a report in which each pod is a primary with 100 slots. */
    private static String report(String set, int count) {
        return "M report u-9 1 1 Off real there %s-0 - (report) 0 - - -\nH report true\n".formatted(set)
                + members(set, count);
    }

    private static String members(String set, int count) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        "R report %1$s-%2$d uid false false true primary %2$d00-%2$d99 id-%1$s-%2$d - 10.0.0.%2$d\n"
                                .formatted(set, i))
                .collect(Collectors.joining());
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    private String read(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? Files.readString(file) : "";
    }

    @SuppressWarnings("unchecked")
    private Map<String, Object> created() throws IOException {
        return (Map<String, Object>)
                Serialization.unmarshal(read("created"), Map.class).get("spec");
    }

    @ParameterizedTest
    @CsvSource({
        "node 2 maintenance_mode on, evictHaReplica, true",
        "node 2 maintenance_mode on, podName, cache-1",
        "node node:2 maintenance_mode on, podName, cache-1",
        "node cache-1 maintenance_mode on, podName, cache-1",
        "host 2 maintenance_mode on, podName, cache-1",
        "machine worker-1 maintenance_mode on, nodeName, worker-1",
        "node 2 maintenance_mode on keep_slave_shards, evictHaReplica, false",
        "node 2 maintenance_mode on evict_ha_replica disabled evict_active_active_replica disabled, evictHaReplica, false",
        "node 2 maintenance_mode on evict_active_active_replica disabled, evictHaReplica, true",
        "node 2 maintenance_mode on evict_dbs db:1 cache overwrite_snapshot, overwriteSnapshot, true",
        "node 2 maintenance_mode on demote_node, overwriteSnapshot, false",
        "node 2 maintenance_mode on max_concurrent_actions 08, maxConcurrentMoves, 8",
        "-n there --reason=patch node 2 maintenance_mode on, reason, patch"
    })
    void options_become_fields(String line, String field, String value) throws Exception {
        Rladmin.Result result = rladmin.run(line.split(" "));
        assertEquals(0, result.status(), result::err);
        assertEquals("OK", result.lastLine());
        assertEquals(value, String.valueOf(created().get(field)));
        assertFalse(
                created().containsKey("demoteNode"),
                "runbooks add demote_node always, also for a primary without a replica");
    }

    @Test
    void it_prints_the_lines_that_the_original_prints() throws Exception {
        assertEquals(
                List.of(
                        "Performing maintenance_on action on node:2: 0%",
                        "created snapshot NodeSnapshot<name=maintenance-cache-1-aa,time=2026-01-01T00:00:00Z,node_uid=2>",
                        "node:2 will not accept any more shards",
                        "the machine may be serviced",
                        "Performing maintenance_on action on node:2: 100%",
                        "OK"),
                rladmin.run("node", "2", "maintenance_mode", "on").lines());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "node 2 maintenance_mode on evict_dbs other | leave evict_dbs out",
                "node 2 maintenance_mode on evict_ha_replica | needs enabled or disabled",
                "node 2 maintenance_mode on max_concurrent_actions 0 | needs a number",
                "node 2 maintenance_mode on skip_shards_restore | has no option skip_shards_restore",
                "node 2 maintenance_mode off snapshot_name a skip_shards_restore | leave one of them out",
                "node 2 snapshot restore nightly | maintenance_mode off snapshot_name nightly",
                "node 2 snapshot create a.b | is no name for a snapshot",
                "node 2 remove | put the node into maintenance",
                "node 2 enslave | hands its shard over",
                "cluster master set 2 | there is no cluster manager",
                "tune db cache max_connections 100 | is changed where it is declared",
                "tune node 2 max_redis_servers 100 | has only quorum_only and max_listeners",
                "tune node quorum_only disabled | tune node needs an ID",
                "tune node 2 max_listeners many | needs a number",
                "tune node 2 quorum_only disabled max_listeners | needs a number",
                "tune node 2 quorum_only enabled | node 2 maintenance_mode on",
                "--cluster a++b status | is no name of a StatefulSet",
                "migrate node 2 all_shards | node ID maintenance_mode on",
                "status nodes please | does not know please",
                "nonsense | there is no command nonsense",
                "--nonsense x status | there is no option --nonsense",
                "status -n | needs a value"
            })
    void what_has_no_meaning_changes_nothing_and_is_told_with_what_to_do(String line, String told) throws Exception {
        Rladmin.Result result = rladmin.run(line.split(" "));
        assertEquals(2, result.status(), result::out);
        assertEquals(1, result.err().lines().count(), result::err);
        assertTrue(result.err().startsWith("ERROR: ") && result.err().contains(told), result::err);
        assertEquals("", read("created") + read("patched"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "7", "999999", "cache-6"})
    void a_node_that_is_not_there_is_told_with_those_that_are(String id) throws Exception {
        Rladmin.Result result = rladmin.run("node", id, "maintenance_mode", "on");
        assertEquals(1, result.status());
        assertTrue(result.err().contains("there are 1 (cache-0), 2 (cache-1)"), result::err);
        assertEquals("", read("created"));
    }

    /** The plugin must reject these arguments, because they could inject text into a command, YAML or a file name. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "$(touch hostile)",
                "`touch hostile`",
                "x; touch hostile",
                "\", \"mode\": \"Off",
                "../cache-1",
                "-o=yaml",
                "a b",
                "é",
                "",
                "*",
                "cache-1\nkind: Secret"
            })
    void text_that_is_no_name_gets_nowhere(String text) throws Exception {
        assertEquals(2, rladmin.run("node", text, "maintenance_mode", "on").status());
        assertEquals(2, rladmin.run("node", "2", "snapshot", "create", text).status());
        assertEquals(2, rladmin.run("-n", text, "status").status());
        assertEquals("", read("created"));
        assertFalse(Files.exists(directory.resolve("hostile")) || Files.exists(Path.of("hostile")));
    }

    @Test
    void a_reason_may_be_any_text_and_stays_text() throws Exception {
        String reason = "\"},\"mode\":\"Off\" $(touch hostile) `x` \\ \\n 'é' ${HOME} * \t end";
        assertEquals(
                0,
                rladmin.run("--reason", reason, "node", "2", "maintenance_mode", "on")
                        .status());
        assertEquals(reason.replace('\t', ' '), created().get("reason"));
        assertEquals("On", created().get("mode"));
    }

    /**
     * A status message must not send escape sequences to the terminal, or forge a line. The fake kubectl escapes the
     * message as the real kubectl does.
     */
    @Test
    void what_the_server_tells_is_shown_without_the_power_to_command_a_terminal() throws Exception {
        write(
                "one",
                REFUSED.replace(
                        "no majority would stay",
                        "\\x1b[31m $(touch hostile) \\\"x\\\"\\nC rladmin-cache-1 Ready True InMaintenance 1 \\\\"));
        Rladmin.Result result = rladmin.run("node", "2", "maintenance_mode", "on");
        assertEquals(1, result.status());
        assertTrue(
                result.err()
                        .contains("\\x1b[31m $(touch hostile) \"x\" C rladmin-cache-1 Ready True InMaintenance 1 \\"),
                result::err);
    }

    @Test
    void told_as_refused_it_does_not_begin_later_by_itself() throws Exception {
        write("one", REFUSED);
        Rladmin.Result result = rladmin.run("node", "2", "maintenance_mode", "on");
        assertEquals(1, result.status());
        assertEquals(
                "ERROR: QuorumSafe: no majority would stay. Nothing was changed; put that right and repeat the command\n",
                result.err());
        assertFalse(Files.exists(directory.resolve("there")));
        assertEquals(true, created().get("giveUpWhenRefused"));

        write(
                "one",
                REFUSED.replace("GateRefused", "GivenUp")
                        .replace(
                                "\"QuorumSafe: no majority would stay",
                                "\"given up before anything was changed: QuorumSafe: no majority would "
                                        + "stay (GateRefused). To try again, change this NodeMaintenance"));
        assertEquals(
                result.err(), rladmin.run("node", "2", "maintenance_mode", "on").err());
    }

    @Test
    void stopped_half_way_it_stays_and_the_way_out_is_told() throws Exception {
        write(
                "one",
                IN_MAINTENANCE.replace("Ready True InMaintenance", "Ready False HandoverFailed")
                        + "C rladmin-cache-1 Stalled True HandoverFailed 1 \"x\"\n");
        Rladmin.Result result = rladmin.run("-n", "there", "node", "2", "maintenance_mode", "on");
        assertEquals(3, result.status());
        assertTrue(
                result.err().contains("to cancel it: kubectl rladmin -n there node 2 maintenance_mode off"),
                result::err);
        assertTrue(Files.exists(directory.resolve("there")));
    }

    @Test
    void interrupted_it_says_what_goes_on_and_how_to_cancel_it() throws Exception {
        write("one", IN_MAINTENANCE.replace("Ready True InMaintenance", "Ready False HandingOver"));
        Rladmin.Running running = rladmin.start("node", "2", "maintenance_mode", "on");
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> Files.readString(running.out()).contains("the machine may be serviced"));
        running.interrupt();
        Rladmin.Result result = running.end();
        assertEquals(130, result.status());
        assertTrue(
                result.err()
                        .contains(
                                "goes on without this command. To cancel it: kubectl rladmin node 2 maintenance_mode off"),
                result::err);
        assertTrue(Files.exists(directory.resolve("there")));
    }

    @Test
    void off_gives_the_options_on_and_leaves_no_resource_behind() throws Exception {
        write("one", IN_MAINTENANCE);
        write("after", IN_MAINTENANCE.replace(" On ", " Off ").replace("InMaintenance", "Restored"));
        write(
                "configmaps",
                "cache-1.nightly.1 requested 2026-01-02T03:04:05Z\nmaintenance-cache-1-aa maintenance 2026-01-02T03:04:06Z\n");
        write("there", "");
        assertEquals(
                "OK",
                rladmin.run("node", "2", "maintenance_mode", "off", "snapshot_name", "nightly_1")
                        .lastLine());
        assertTrue(
                read("patched")
                        .contains(
                                "\"mode\":\"Off\",\"dryRun\":false,\"snapshotName\":\"cache-1.nightly.1\",\"skipShardsRestore\":false"),
                read("patched"));
        assertFalse(Files.exists(directory.resolve("there")));

        assertEquals(
                List.of("node:2 is not in maintenance: nothing to restore", "OK"),
                rladmin.run("node", "2", "maintenance_mode", "off").lines());
        write("all", "M by-hand u-2 1 1 On real there cache-1 - - 100 - - -\n");
        Rladmin.Result others = rladmin.run("node", "2", "maintenance_mode", "off");
        assertEquals(1, others.status());
        assertTrue(
                others.err().contains("NodeMaintenance by-hand") && others.err().contains("kubectl delete"),
                others::err);
    }

    @Test
    void off_is_no_success_while_the_whole_machine_is_in_maintenance_and_says_what_ends_that() throws Exception {
        write("one", IN_MAINTENANCE.replace(" On ", " Off ").replace("InMaintenance", "NotInMaintenance"));
        write("there", "");
        write("all", "M rladmin.worker-1-cache-1 u-2 1 1 On real there cache-1 - - 100 m - Taken rladmin.worker-1\n");
        Rladmin.Result result = rladmin.run("-n", "there", "node", "2", "maintenance_mode", "off");
        assertEquals(1, result.status(), result::out);
        assertTrue(
                result.err().endsWith("to end that, kubectl rladmin -n there machine worker-1 maintenance_mode off\n"),
                result::err);
    }

    @Test
    void who_puts_one_node_of_a_machine_into_maintenance_is_told_of_the_others_there() throws Exception {
        assertTrue(rladmin.run("node", "2", "maintenance_mode", "on")
                .err()
                .startsWith("note: worker-1 runs cache-4 as well"));
        Files.delete(directory.resolve("there"));
        write("pods", pods("cache", 6).replace("10.0.0.4 cache closed=", "10.0.0.4 cache closed=true"));
        assertEquals("", rladmin.run("node", "2", "maintenance_mode", "on").err());
    }

    @Test
    void what_was_given_up_is_no_running_action() throws Exception {
        write("all", REFUSED);
        assertEquals(
                "1) Task: maintenance_on (u-1) Node: 2 Status: stalled",
                rladmin.run("cluster", "running_actions").lastLine());
        write("all", REFUSED.replace("GateRefused", "GivenUp"));
        assertEquals(
                "No active tasks", rladmin.run("cluster", "running_actions").lastLine());
    }

    @Test
    void a_machine_that_would_have_to_wait_is_not_the_best_next_and_says_for_what() throws Exception {
        write("pods", pods("cache", 3));
        write(
                "all",
                report("cache", 3)
                        + IntStream.range(0, 3)
                                .mapToObj(i -> """
                M r-%1$d u-%1$d 1 1 On dry there - worker-%1$d - 0 - - -
                C r-%1$d Ready False Planned 1 "dry run: nothing was touched%2$s"
                """.formatted(
                                                i,
                                                i == 0
                                                        ? ". The next steps for pod cache-0 depend on the result: cache-4 does not answer"
                                                        : ""))
                                .collect(Collectors.joining()));
        List<String> rows = rladmin.run("status", "machines").lines();
        assertEquals(
                "worker-0 cache-0 OK - - cache-4 does not answer", rows.get(2).replaceAll(" +", " "));
        assertEquals("worker-1 cache-1 OK - - best next", rows.get(3).replaceAll(" +", " "));
    }

    @Test
    void status_only_reads_where_the_cluster_has_a_report() throws Exception {
        write("all", report("cache", 6));
        Rladmin.Result status = rladmin.run("status");
        assertEquals("", status.err());
        assertTrue(status.out().matches("(?s).*redis:2 +node:2 +master +100-199 .*"), status::out);
        assertEquals(
                List.of("get", "get", "top"),
                read("asked").lines().map(line -> line.split(" ")[0]).sorted().toList());
    }

    @ParameterizedTest
    @CsvSource({
        "cache-1 uid false, cache-1 earlier false",
        "cache-1 uid false, cache-1 uid true",
        "1 uid false false, 1 uid false true"
    })
    void a_report_from_before_a_pod_was_recreated_opened_or_restored_is_not_shown(String now, String reported)
            throws Exception {
        write("all", report("cache", 6).replace(now, reported));
        Rladmin.Result shards = rladmin.run("--timeout", "1", "status", "shards");
        assertEquals(1, shards.status(), shards::out);
        assertTrue(shards.err().contains("redis-maintenance-operator does not answer"), shards::err);
        assertEquals("", read("created"));
    }

    @Test
    void the_nodes_of_a_list_of_stateful_sets_have_the_numbers_of_the_rest_api() throws Exception {
        write("pods", pods("leader", 2) + pods("follower", 2));
        write("all", report("leader", 2) + members("follower", 2));
        assertEquals(
                List.of("node:1 leader-0", "node:2 leader-1", "node:1001 follower-0", "node:1002 follower-1"),
                rladmin.run("--cluster", "leader+follower", "status", "nodes").lines().stream()
                        .skip(2)
                        .map(line -> line.split(" +")[0] + " " + line.split(" +")[4])
                        .toList());
        assertEquals(
                1,
                rladmin.run("--cluster", "leader+follower", "node", "2001", "maintenance_mode", "on")
                        .status());
        assertEquals(
                0,
                rladmin.run("--cluster", "leader+follower", "node", "1002", "maintenance_mode", "on")
                        .status());
        assertEquals("follower-1", created().get("podName"));
    }

    @Test
    void status_of_a_namespace_with_two_clusters_needs_a_choice_even_if_one_has_a_report() throws Exception {
        write("pods", pods("cache", 3) + pods("session", 3));
        write("all", report("cache", 3));
        assertEquals(2, rladmin.run("status").status());
        assertEquals(
                5, rladmin.run("--cluster", "cache", "status", "nodes").lines().size());
    }

    /** The messages are those of Kubernetes 1.34. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true | User \"anna\" cannot create resource \"nodemaintenances\" in API group \"redis-maintenance.dev\"",
                "false | ValidatingAdmissionPolicy 'redis-maintenance-node' with binding 'redis-maintenance-node' denied request",
                "false | exceeded quota: objects"
            })
    void a_role_is_advised_only_where_it_would_help(boolean advised, String cause) throws Exception {
        write("denied", "Error from server (Forbidden): nodemaintenances.redis-maintenance.dev is forbidden: " + cause);
        Rladmin.Result result = rladmin.run("machine", "worker-1", "maintenance_mode", "on");
        assertEquals(1, result.status());
        assertTrue(result.err().contains(cause), result::err);
        assertEquals(advised, result.err().contains("the role edit"), result::err);
    }

    @Test
    void of_two_who_ask_at_once_both_are_told_how_it_ends() throws Exception {
        write("late", "");
        assertEquals("OK", rladmin.run("node", "2", "maintenance_mode", "on").lastLine());
        assertTrue(read("patched").contains("\"mode\":\"On\""), read("patched"));
    }

    @Test
    void a_snapshot_that_was_there_before_is_not_told_as_new() throws Exception {
        write("there", "");
        assertTrue(rladmin.run("node", "2", "maintenance_mode", "on")
                .out()
                .contains("\nFound snapshot: NodeSnapshot<name=maintenance"));
    }

    @Test
    void snapshots_have_the_names_that_the_original_allows() throws Exception {
        write(
                "configmaps",
                "cache-1.nightly.1 requested 2026-01-02T03:04:05Z\nmaintenance-cache-1-aa maintenance 2026-01-02T03:04:06Z\n");
        assertEquals(
                List.of(
                        "Name                    Node  Time",
                        "nightly_1               2     2026-01-02 03:04:05",
                        "maintenance-cache-1-aa  2     2026-01-02 03:04:06"),
                rladmin.run("node", "2", "snapshot", "list").lines());
        assertEquals(
                "Done.",
                rladmin.run("node", "2", "snapshot", "delete", "Nightly_1").lastLine());
        assertTrue(read("asked").contains("delete configmap cache-1.nightly.1"), read("asked"));
        assertEquals(
                1,
                rladmin.run("node", "2", "snapshot", "delete", "maintenance-cache-1-aa")
                        .status());
        assertEquals(1, rladmin.run("node", "2", "snapshot", "delete", "other").status());
    }

    @Test
    void of_several_clusters_one_has_to_be_named() throws Exception {
        write("pods", pods("cache", 3) + pods("session", 3));
        Rladmin.Result unclear = rladmin.run("node", "2", "maintenance_mode", "on");
        assertEquals(2, unclear.status());
        assertTrue(
                unclear.err().contains("cache, session")
                        && unclear.err().contains("--cluster")
                        && unclear.err().contains("session-1"),
                unclear::err);
        assertEquals(
                0,
                rladmin.run("--cluster", "session", "node", "2", "maintenance_mode", "on")
                        .status());
        assertEquals("session-1", created().get("podName"));
        Files.delete(directory.resolve("there"));
        assertEquals(
                0,
                new Rladmin(directory.resolve("kubectl"), Map.of("RLADMIN_CLUSTER", "session"))
                        .run("node", "1", "maintenance_mode", "on")
                        .status());
        assertEquals("session-0", created().get("podName"));
    }

    @Test
    void pods_of_other_programs_are_no_nodes() throws Exception {
        write(
                "pods",
                pods("cache", 2)
                        + Stream.of(
                                        "operator-0 here StatefulSet|redis-maintenance-operator:0.1",
                                        "metrics-0 here StatefulSet|oliver006/redis_exporter:v1",
                                        "web-7d9c-0 here ReplicaSet|redis:7")
                                .map(p -> p.split("\\|"))
                                .map(p -> "P " + p[0] + " worker-1 10.0.1.1 - closed= ready=True\nK - - \"" + p[1]
                                        + "\"\n")
                                .collect(Collectors.joining()));
        Rladmin.Result result = rladmin.run("node", "3", "maintenance_mode", "on");
        assertTrue(result.err().endsWith("there are 1 (cache-0), 2 (cache-1)\n"), result::err);
    }

    @ParameterizedTest
    @CsvSource({
        "'', node|machine|status|tune|info|cluster|completion",
        "sta, status",
        "node, node",
        "'node ', 1|2|3|4|5|6",
        "node 2 m, maintenance_mode",
        "'tune node 2 ', quorum_only|max_listeners",
        "'-n there node 2 maintenance_mode ', on|off",
        "node 2 maintenance_mode on over, overwrite_snapshot",
        "'node 2 maintenance_mode on evict_ha_replica ', enabled|disabled"
    })
    void words_are_completed(String typed, String choices) throws Exception {
        List<String> words = new java.util.ArrayList<>(List.of("__complete"));
        words.addAll(List.of(typed.split(" ", -1)));
        assertEquals(
                choices,
                rladmin.run(words.toArray(String[]::new))
                        .out()
                        .lines()
                        .filter(line -> !line.startsWith(":"))
                        .collect(Collectors.joining("|")));
    }

    @Test
    void help_and_completion_need_no_cluster() throws Exception {
        assertTrue(rladmin.run("--help").out().contains("maintenance_mode on"));
        for (String shell : List.of("bash", "zsh", "fish")) {
            assertEquals(0, rladmin.run("completion", shell).status());
        }
        assertEquals("", read("asked"));
        assertEquals(2, rladmin.run().status());
    }
}
