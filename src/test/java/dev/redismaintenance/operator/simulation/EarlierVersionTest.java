package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.KubernetesList;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator restores settings that an earlier version has changed, although the present version no longer
 * changes these settings.
 */
class EarlierVersionTest {
    /**
     * The test data comes from the operator at commit 6dd4899, which changed server settings while it moved the slots
     * of a Valkey 9.1.2 server. The test makes the same changes, and expects the present operator to undo them.
     */
    @Test
    void log_level_and_clock_of_the_servers_are_put_back() throws IOException {
        World world = new World(Topology.of(3, 1, 0), Flavour.VALKEY_9, Timing.PROMPT);
        Map<String, String> before = world.settings();
        String placement = world.cluster.placement();
        enter(world, "cache-1", ofToday(world));
        for (String pod : new String[] {"cache-0", "cache-1", "cache-2"}) {
            world.cluster.personSets(pod, Setting.LOG_LEVEL, "warning");
            world.cluster.personSets(pod, Setting.HZ, pod.equals("cache-0") ? "19" : "499");
        }
        MaintenanceLoop today = world.operator();
        world.kubernetes.delete("patch");
        world.until(today, "gone", () -> world.kubernetes.names().isEmpty());
        assertEquals(before, world.settings());
        assertEquals(placement, world.cluster.placement());
    }

    /** Returns the stored snapshot of version 6dd4899, with the IDs, names and addresses of this test's nodes. */
    private static UnaryOperator<String> ofToday(World world) throws IOException {
        ConfigMap released;
        try (InputStream file = EarlierVersionTest.class.getResourceAsStream("/released/6dd4899-slots-snapshot.yaml")) {
            released = (ConfigMap) Serialization.unmarshal(file, KubernetesList.class)
                    .getItems()
                    .get(0);
        }
        Map<String, String> pods = Map.of("cache-3", "cache-5", "cache-4", "cache-3", "cache-5", "cache-4");
        String text = released.getData().get("snapshot.yaml");
        for (Position was : SnapshotMap.placement(released).positions().values()) {
            String pod = pods.getOrDefault(was.podName(), was.podName());
            text = text.replace(was.id().value(), world.cluster.id(pod).value())
                    .replace("\"" + was.address().host() + "\"", "\"" + world.cluster.ip(pod) + "\"")
                    .replace("\"" + was.podName() + "\"", "\"now " + pod + "\"");
        }
        // In the real cluster that the snapshot comes from, the slot ranges end one slot later than in the simulation.
        String mapped =
                text.replace("\"now ", "\"").replace("5461-10922", "5461-10921").replace("10923-16383", "10922-16383");
        return now -> mapped.replaceAll("activation: .*", now.replaceAll("(?s).*\n(activation: [^\n]*).*", "$1"));
    }

    /**
     * Version 498532b had begun an automatic maintenance for the drain of worker n1. The test recreates the resources,
     * snapshots, pod marks and settings of that moment.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_automatic_maintenance_of_498532b_goes_on_and_ends_with_the_cordon(boolean seenBeforeTheUncordon)
            throws Exception {
        EarlierVersionDrain drain = new EarlierVersionDrain();
        World world = drain.world();
        String placement = world.cluster.placement();
        Map<String, String> settings = world.settings();
        drain.putBack();
        MaintenanceLoop today = world.operator();
        if (seenBeforeTheUncordon) {
            MachineScene.turns(world, today, 10);
            assertEquals(
                    "True " + Reason.InMaintenance,
                    world.ready(EarlierVersionDrain.NODE),
                    world.message(EarlierVersionDrain.NODE));
            assertEquals(List.of("n1", "n1-cache-0", "n1-cache-5"), world.kubernetes.names());
            assertEquals("no", world.cluster.setting("cache-0", Setting.REPLICA_NO_FAILOVER));
            assertEquals("no", world.cluster.setting("cache-5", Setting.REPLICA_NO_FAILOVER));
        }

        drain.uncordon(today);

        world.until(today, "gone", () -> world.kubernetes.names().isEmpty());
        assertEquals(settings, world.settings());
        assertEquals(placement, world.cluster.placement());
        assertEquals(Map.of(), world.pods.marks());
        assertEquals(List.of(), world.kubernetes.snapshotNames());
    }

    /**
     * An earlier operator version has changed {@code cluster-node-timeout} on a spare node that it borrowed as a
     * replica. After the upgrade, the operator must restore that setting before it makes the spare an empty primary.
     */
    @Test
    void a_spare_has_its_own_node_timeout_before_it_is_reset() {
        World world = withSpare();
        Map<String, String> before = world.settings();
        enter(world, "cache-0", EarlierVersionTest::withNodeTimeout);
        world.cluster.personSets("cache-3", Setting.NODE_TIMEOUT, "501");
        MaintenanceLoop today = world.operator();
        world.kubernetes.delete("patch");
        world.until(
                today,
                "a primary again",
                () -> world.cluster.role("cache-3") == Role.PRIMARY
                        && world.cluster.slots("cache-3").isEmpty());
        assertEquals("5000", world.cluster.setting("cache-3", Setting.NODE_TIMEOUT));
        world.until(today, "gone", () -> world.kubernetes.names().isEmpty());
        assertEquals(before, world.settings());
    }

    @Test
    void a_spare_whose_maintenance_is_on_again_has_its_own_node_timeout_at_once() {
        World world = withSpare();
        enter(world, "cache-0", EarlierVersionTest::withNodeTimeout);
        world.cluster.personSets("cache-3", Setting.NODE_TIMEOUT, "501");
        world.turn(world.operator());
        assertEquals("5000", world.cluster.setting("cache-3", Setting.NODE_TIMEOUT));
    }

    @Test
    void a_value_that_somebody_has_chosen_since_stays() {
        World world = withSpare();
        enter(world, "cache-0", EarlierVersionTest::withNodeTimeout);
        world.cluster.personSets("cache-3", Setting.NODE_TIMEOUT, "7000");
        world.kubernetes.apply("patch", "cache-0", spec -> spec.setMode(Mode.Off));
        world.untilReady(world.operator(), "patch", Reason.Restored);
        assertEquals("7000", world.cluster.setting("cache-3", Setting.NODE_TIMEOUT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stays on", "is deleted", "is a dry run now"})
    void the_node_can_be_promoted_again_and_the_backlog_is_as_recorded_after_the_first_turn(String meanwhile) {
        World world = new World(Topology.of(3, 1, 0));
        String before = world.state();
        Map<String, String> settings = world.settings();
        enterAsReleased(world);
        if (meanwhile.equals("is deleted")) {
            world.kubernetes.delete("patch");
        } else {
            world.kubernetes.apply("patch", "cache-0", spec -> spec.setDryRun(meanwhile.equals("is a dry run now")));
        }
        MaintenanceLoop today = world.operator();
        world.turn(today);
        settings.put(Setting.ALLOW_REPLICA_MIGRATION + " on cache-0", "no");
        assertEquals(settings, world.settings());
        world.kubernetes.delete("patch");
        world.until(today, "gone", () -> world.kubernetes.names().isEmpty());
        assertEquals(before, world.state());
    }

    @Test
    void a_shard_that_has_lost_its_primary_under_an_earlier_version_gets_one_again() {
        World world = new World(Topology.of(3, 1, 0));
        enterAsReleased(world);
        world.foreignHands();
        world.cluster.kill("cache-3");
        world.cluster.tick(30);
        assertEquals(Role.REPLICA, world.cluster.role("cache-0"));
        world.until(
                world.operator(),
                "promoted",
                () -> world.ready("patch").equals("False " + Reason.WaitingForFailedNode));
    }

    @Test
    void what_the_owner_had_set_before_and_has_set_on_other_servers_since_stays() {
        World world = new World(Topology.of(3, 1, 0));
        world.cluster.configure("cache-0", Setting.REPLICA_NO_FAILOVER, "yes");
        enter(world, "cache-0", EarlierVersionTest::asReleased);
        world.cluster.personSets("cache-4", Setting.REPLICA_NO_FAILOVER, "yes");
        world.cluster.personSets("cache-1", Setting.REPL_BACKLOG_SIZE, "67108864");
        world.kubernetes.delete("patch");
        world.until(world.operator(), "gone", () -> world.kubernetes.names().isEmpty());
        assertEquals("yes", world.cluster.setting("cache-0", Setting.REPLICA_NO_FAILOVER));
        assertEquals("yes", world.cluster.setting("cache-4", Setting.REPLICA_NO_FAILOVER));
        assertEquals("67108864", world.cluster.setting("cache-1", Setting.REPL_BACKLOG_SIZE));
    }

    /**
     * The snapshot must record {@code cluster-replica-no-failover}, although the present operator never sets it to yes.
     * After a rollback, the operator of commit 498532b would set it, and would restore it only if it is recorded.
     */
    @Test
    void a_snapshot_records_whether_the_node_may_be_promoted_but_a_ban_by_a_person_stays() {
        World world = new World(Topology.of(3, 1, 0));
        MaintenanceLoop today = world.operator();
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        world.untilReady(today, "patch", Reason.InMaintenance);
        ConfigMap snapshot =
                world.kubernetes.map(world.kubernetes.snapshotNames().get(0));
        assertEquals(
                Optional.of("no"),
                SnapshotMap.placement(snapshot).setting(world.cluster.id("cache-0"), Setting.REPLICA_NO_FAILOVER));

        world.cluster.personSets("cache-0", Setting.REPLICA_NO_FAILOVER, "yes");
        MachineScene.turns(world, today, 5);
        world.kubernetes.delete("patch");
        world.until(today, "gone", () -> world.kubernetes.names().isEmpty());

        assertEquals("yes", world.cluster.setting("cache-0", Setting.REPLICA_NO_FAILOVER));
    }

    @Test
    void a_ban_that_an_earlier_version_adds_to_a_maintenance_of_today_is_lifted() {
        World world = new World(Topology.of(3, 1, 0));
        MaintenanceLoop today = world.operator();
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        world.untilReady(today, "patch", Reason.InMaintenance);
        NodeMaintenance resource =
                Serialization.clone(world.kubernetes.get("patch").orElseThrow());
        resource.getStatus()
                .setConditions(resource.getStatus().getConditions().stream()
                        .filter(condition -> !condition.getType().equals("SameVersion"))
                        .toList());
        world.kubernetes.put(resource);
        MachineScene.turns(world, today, 2);

        world.cluster.personSets("cache-0", Setting.REPLICA_NO_FAILOVER, "yes");
        world.turn(world.operator());

        assertEquals("no", world.cluster.setting("cache-0", Setting.REPLICA_NO_FAILOVER));
    }

    /**
     * Starts a maintenance of cache-0, and changes the settings that the operator at commits 6dd4899 and 498532b
     * changed in a handover.
     */
    private static void enterAsReleased(World world) {
        enter(world, "cache-0", EarlierVersionTest::asReleased);
        world.cluster.personSets("cache-0", Setting.REPLICA_NO_FAILOVER, "yes");
        world.cluster.personSets("cache-3", Setting.REPL_BACKLOG_SIZE, "67108864");
    }

    private static String asReleased(String snapshot) {
        return snapshot.replaceAll(
                "( +)cluster-allow-replica-migration: \"yes\"\n", "$0$1repl-backlog-size: \"10485760\"\n");
    }

    private static World withSpare() {
        return new World(Topology.of(3, 0, 1), Flavour.REDIS_7, Timing.SLOW);
    }

    private static String withNodeTimeout(String snapshot) {
        return snapshot.replaceAll(
                "( +)cluster-allow-replica-migration: \"yes\"\n", "$0$1cluster-node-timeout: \"5000\"\n");
    }

    /** Starts a maintenance, and rewrites its snapshot to contain what the earlier version would have recorded. */
    private static void enter(World world, String pod, UnaryOperator<String> recorded) {
        MaintenanceLoop then = world.operator();
        world.kubernetes.apply("patch", pod, spec -> spec.setDemoteNode(pod.equals("cache-1") ? false : null));
        world.untilReady(then, "patch", Reason.InMaintenance);
        ConfigMap map = world.kubernetes.map(world.kubernetes.snapshotNames().get(0));
        Map<String, String> data = new TreeMap<>(map.getData());
        data.replaceAll((key, text) -> recorded.apply(text));
        ConfigMap earlier = new ConfigMapBuilder(map).withData(data).build();
        assertTrue(
                !data.equals(map.getData())
                        && SnapshotMap.placement(earlier).podName().equals(pod),
                data::toString);
        world.kubernetes.put(earlier);
    }
}
