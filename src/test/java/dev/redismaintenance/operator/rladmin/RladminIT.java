package dev.redismaintenance.operator.rladmin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.docs.ShownOutput;
import dev.redismaintenance.ground.Kubectl;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that scripts for Redis Enterprise's {@code rladmin} work with our kubectl plugin, using only the Kubernetes
 * permissions of the user who runs them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RladminIT {
    /**
     * Real programs parse the output of rladmin with such patterns, so the plugin's output has to match them. Sources:
     * github.com/redis/lettuce (RedisEnterpriseConfig) and StackExchange.Redis (ClusterNodes).
     */
    private static final Pattern SHARD =
            Pattern.compile("db:(\\d+)\\s+\\S+\\s+(\\S+)\\s+(node:\\d+)\\s+(master|slave)\\s+.*");

    private static final Pattern ENDPOINT = Pattern.compile("db:(\\d+)\\s+\\S+\\s+(\\S+)\\s+(node:\\d+)\\s+\\S+\\s+.*");
    private static final Pattern NODE = Pattern.compile("^\\*?node:(\\d+)\\s+(\\S+)\\s+(\\S+)\\s+(\\S+)");
    /**
     * These patterns follow github.com/martinez099/healthcheck, which looks for unhealthy lines, the first master, and
     * nodes in maintenance.
     */
    private static final Pattern NOT_OK = Pattern.compile("^((?!OK).)*$", Pattern.MULTILINE);

    private static final Pattern MASTER = Pattern.compile("(^node:\\d+\\s+master.*$)", Pattern.MULTILINE);
    private static final Pattern QUORUM_ONLY = Pattern.compile("^.*quorum only: (\\w+).*$", Pattern.DOTALL);

    @TempDir
    private static Path directory;

    private Scene scene;
    private Rladmin rladmin;

    @BeforeAll
    void start() throws IOException {
        scene = new Scene("valkey:8.1");
        rladmin = user(
                "runbook",
                rule(
                        "redis-maintenance.dev",
                        "nodemaintenances",
                        "get",
                        "list",
                        "watch",
                        "create",
                        "update",
                        "patch",
                        "delete",
                        "deletecollection"),
                rule("", "pods", "get", "list", "watch"),
                rule(
                        "",
                        "configmaps",
                        "get",
                        "list",
                        "watch",
                        "create",
                        "update",
                        "patch",
                        "delete",
                        "deletecollection"));
    }

    @AfterAll
    void stop() {
        scene.close();
    }

    /** Checks that no NodeMaintenance and no snapshot is left. */
    @AfterEach
    void nothing_is_left() {
        scene.assertRestored();
        assertEquals(
                List.of(),
                scene.ground
                        .client
                        .resources(dev.redismaintenance.api.NodeMaintenance.class)
                        .inNamespace(scene.ground.namespace)
                        .list()
                        .getItems());
    }

    private static PolicyRule rule(String group, String resource, String... verbs) {
        return new PolicyRuleBuilder()
                .withApiGroups(group)
                .withResources(resource)
                .withVerbs(verbs)
                .build();
    }

    /** Returns a user who has only these permissions, and whose context is the namespace. */
    private Rladmin user(String name, PolicyRule... rules) throws IOException {
        Ground ground = scene.ground;
        ground.client
                .resource(new RoleBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName(name)
                        .endMetadata()
                        .withRules(rules)
                        .build())
                .create();
        ground.client
                .resource(new RoleBindingBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName(name)
                        .endMetadata()
                        .withNewRoleRef("rbac.authorization.k8s.io", "Role", name)
                        .addNewSubject()
                        .withKind("User")
                        .withName(name)
                        .withApiGroup("rbac.authorization.k8s.io")
                        .endSubject()
                        .build())
                .create();
        Path kubeconfig = Files.writeString(
                directory.resolve(name),
                ground.api
                        .kubeconfig()
                        .replace("namespace: default", "namespace: " + ground.namespace)
                        .replace("user: {token:", "user: {as: " + name + ", token:"));
        return new Rladmin(Path.of(Kubectl.program()), Map.of("KUBECONFIG", kubeconfig.toString()));
    }

    private Rladmin.Result ok(String line) throws Exception {
        Rladmin.Result result = rladmin.run(line.split(" "));
        assertEquals(0, result.status(), () -> line + "\n" + result.out() + result.err());
        return result;
    }

    private Rladmin.Result refused(int status, String line) throws Exception {
        Rladmin.Result result = rladmin.run(line.split(" "));
        assertEquals(status, result.status(), () -> line + "\n" + result.out() + result.err());
        assertTrue(result.err().lines().reduce((a, b) -> b).orElse("").startsWith("ERROR: "), result::err);
        return result;
    }

    private static List<MatchResult> found(Pattern pattern, Rladmin.Result result) {
        return result.lines().stream()
                .map(String::strip)
                .map(pattern::matcher)
                .filter(m -> pattern == NODE ? m.find() : m.matches())
                .map(m -> (MatchResult) m.toMatchResult())
                .toList();
    }

    private String shardsOf(String node) throws Exception {
        String[] words = ok("status nodes").lines().stream()
                .filter(line -> line.startsWith(node + " "))
                .findFirst()
                .orElseThrow()
                .split("\\s+");
        assertEquals("OK", words[words.length - 1]);
        return words[5];
    }

    @Core
    @Test
    void a_node_goes_into_maintenance_and_comes_back_as_a_runbook_has_it() throws Exception {
        assertEquals("1/1", shardsOf("node:2"));
        Rladmin.Result on = ok("node 2 maintenance_mode on demote_node");
        assertEquals(
                "Performing maintenance_on action on node:2: 0%", on.lines().get(0));
        assertTrue(on.out().contains("\ncreated snapshot NodeSnapshot<name=maintenance-cache-1-"), on::out);
        assertTrue(on.out().contains("\nnode:2 will not accept any more shards\n"), on::out);
        assertTrue(on.out().endsWith("\nPerforming maintenance_on action on node:2: 100%\nOK\n"), on::out);
        scene.maintenances.awaitReady("rladmin-cache-1", Reason.InMaintenance);

        assertEquals("0/0", shardsOf("node:2"));
        assertEquals("1/1", shardsOf("node:5"));
        List<String> shards = ok("status shards db cache").lines();
        // A demo of github.com/redis-applied-ai/redis-sre-agent waits until node 2 has no master.
        assertTrue(
                shards.stream().noneMatch(line -> line.contains(" master ") && line.contains("node:2")),
                shards::toString);
        assertEquals("enabled", quorumOnly("2"));
        assertEquals("disabled", quorumOnly("1"));
        assertEquals("OK", ok("node cache-1 maintenance_mode on").lastLine());

        Rladmin.Result off = ok("node 2 maintenance_mode off");
        assertTrue(off.out().contains("\nFound snapshot: NodeSnapshot<name=maintenance-cache-1-"), off::out);
        assertEquals("OK", off.lastLine());
        scene.assertRestored();
        assertEquals("1/1", shardsOf("node:2"));
        assertEquals(
                List.of("node:2 is not in maintenance: nothing to restore", "OK"),
                ok("node 2 maintenance_mode off").lines());
    }

    private String quorumOnly(String id) throws Exception {
        MatchResult found = QUORUM_ONLY
                .matcher(ok("info node " + id).out())
                .results()
                .findFirst()
                .orElseThrow();
        return found.group(1);
    }

    @Test
    void status_is_read_by_the_patterns_of_public_scripts() throws Exception {
        Rladmin.Result status = ok("status");
        assertEquals(
                List.of("CLUSTER NODES:", "DATABASES:", "ENDPOINTS:", "SHARDS:"),
                status.lines().stream().filter(line -> line.matches("[A-Z ]+:")).toList());
        List<MatchResult> nodes = found(NODE, status);
        assertEquals(
                List.of("1", "2", "3", "4", "5", "6"),
                nodes.stream().map(m -> m.group(1)).toList());
        nodes.forEach(m -> assertEquals(scene.cluster.ip("cache-" + (Integer.parseInt(m.group(1)) - 1)), m.group(4)));

        List<MatchResult> shards = found(SHARD, ok("status shards"));
        assertEquals(6, shards.size());
        assertEquals(
                List.of("node:1", "node:2", "node:3"),
                shards.stream()
                        .filter(m -> m.group(4).equals("master"))
                        .map(m -> m.group(3))
                        .toList());
        assertEquals("redis:1", shards.get(0).group(2));
        assertEquals(
                List.of("node:1", "node:2", "node:3"),
                found(ENDPOINT, ok("status endpoints")).stream()
                        .map(m -> m.group(3))
                        .toList());

        String lines = rladmin.shell("rladmin status | grep -v endpoint | grep node")
                .out()
                .strip();
        assertEquals(12, lines.lines().count(), lines);
        assertFalse(NOT_OK.matcher(lines).find(), lines);
        String[] master = MASTER.matcher(status.out())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1)
                .split("\\s+");
        assertEquals(scene.cluster.ip("cache-0"), master[3]);
        assertEquals("cache-0", master[4]);
        assertEquals(
                1,
                rladmin.shell("rladmin status issues_only | grep " + scene.cluster.ip("cache-0"))
                        .status());

        // redis-py looks for a database by its name below this heading
        String[] database = status.out()
                .split("DATABASES:\n")[1]
                .lines()
                .skip(1)
                .findFirst()
                .orElseThrow()
                .split("\\s+");
        assertEquals(List.of("db:1", "cache"), List.of(database).subList(0, 2));
        new ShownOutput("docs/rladmin.md", scene.ground.api, scene.ground.namespace)
                .check("RladminIT status", "k8s/rladmin/kubectl-rladmin status shards");
    }

    @Test
    void what_is_refused_has_changed_nothing_and_does_not_begin_later() throws Exception {
        ok("node 1 maintenance_mode on");
        List<String> steps = scene.steps();
        // Node 1 has failed over to a replica on the worker of node 2. Taking that worker down too would stop the last
        // copy of node 1's shard, so the operator refuses.
        Rladmin.Result refused = refused(1, "node 2 maintenance_mode on");
        assertTrue(refused.err().contains("Nothing was changed"), refused::err);
        assertEquals(steps, scene.steps());
        assertTrue(scene.maintenances.get("rladmin-cache-1").isEmpty(), "it would begin when node 1 is back");
        ok("node 1 maintenance_mode off");
    }

    @Test
    void whole_machines_are_serviced_as_status_says() throws Exception {
        List<String> machines = scene.ground.kubelet.nodes();
        String first = machine(" best next");
        ok("machine " + first + " maintenance_mode on");
        assertEquals(first, machine("it may be serviced now"));
        String second = machine(" best next");
        ok("machine " + second + " maintenance_mode on");
        String last = machines.stream()
                .filter(m -> !m.equals(first) && !m.equals(second))
                .findFirst()
                .orElseThrow();
        assertEquals(last, machine(" NOT_OK "));
        assertTrue(refused(1, "machine " + last + " maintenance_mode on").err().contains("Nothing was changed"));
        ok("machine " + second + " maintenance_mode off");
        ok("machine " + first + " maintenance_mode off");
        assertTrue(refused(1, "machine worker-99 maintenance_mode on").err().contains("worker-99"));
    }

    /** Returns the first word of the first line that contains the text. */
    private String machine(String text) throws Exception {
        Rladmin.Result status = ok("status machines");
        return status.lines().stream()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(status.out()))
                .split(" ")[0];
    }

    @Test
    void each_failure_has_its_exit_code_and_one_line() throws Exception {
        assertTrue(refused(1, "node 7 maintenance_mode on").err().contains("6 (cache-5)"));
        assertTrue(refused(1, "node nobody-0 maintenance_mode off").err().contains("there is no node:nobody-0"));
        refused(2, "node 2 maintenance_mode perhaps");
        refused(1, "-n " + scene.ground.namespace + "-other node 2 maintenance_mode on");
        scene.maintenances.on("by-hand", "cache-1");
        scene.maintenances.awaitReady("by-hand", Reason.InMaintenance);
        assertTrue(refused(1, "node 2 maintenance_mode off").err().contains("by-hand"));
        ok("node 2 maintenance_mode on");
        assertTrue(refused(1, "node 2 maintenance_mode off").err().contains("by-hand"));
        scene.maintenances.delete("by-hand");
        scene.maintenances.awaitGone("by-hand");
    }

    @Test
    void snapshots_are_made_listed_restored_from_and_deleted() throws Exception {
        assertEquals("Done.", ok("node 2 snapshot create nightly_snapshot_1").lastLine());
        refused(1, "node 2 snapshot create nightly_snapshot_1");
        assertTrue(ok("node 2 snapshot list")
                .out()
                .matches("Name +Node +Time\nnightly_snapshot_1 +2 +\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d\n"));
        assertEquals("Name  Node  Time\n", ok("node 3 snapshot list").out());
        ok("node 2 maintenance_mode on");
        refused(1, "node 2 maintenance_mode off snapshot_name weekly");
        ok("node 2 maintenance_mode off snapshot_name nightly_snapshot_1");
        assertEquals(scene.placement(), scene.cluster.placement());
        assertEquals("Done.", ok("node 2 snapshot delete nightly_snapshot_1").lastLine());
        refused(1, "node 2 snapshot delete nightly_snapshot_1");
    }

    @Test
    void who_may_only_look_sees_the_nodes_and_is_told_what_is_missing() throws Exception {
        Rladmin viewer = user(
                "viewer",
                rule("redis-maintenance.dev", "nodemaintenances", "get", "list", "watch"),
                rule("", "pods", "get", "list"));
        Rladmin.Result status = viewer.run("status");
        assertEquals(0, status.status(), status::err);
        assertEquals(6, found(NODE, status).size());
        assertTrue(status.err().startsWith("note: only what the pods tell is shown"), status::err);
        assertTrue(status.err().contains("{podName: cache-0, mode: \"Off\", reportCluster: true}"), status::err);
        assertEquals(1, viewer.run("status", "shards").status(), "no line would mean that there is no shard");
        Rladmin.Result on = viewer.run("node", "2", "maintenance_mode", "on");
        assertEquals(1, on.status());
        assertTrue(on.err().contains("you may not create NodeMaintenances"), on::err);
    }

    @Test
    void what_is_going_on_is_listed() throws Exception {
        assertEquals("No active tasks", ok("cluster running_actions").lastLine());
        scene.stopOperator();
        scene.maintenances.on("waits", "cache-1");
        assertTrue(ok("cluster running_actions")
                .out()
                .matches("1\\) Task: maintenance_on \\([-0-9a-f]{36}\\) Node: 2 Status: queued\n"));
        scene.maintenances.delete("waits");
        scene.startOperator();
        scene.maintenances.awaitGone("waits");
    }
}
