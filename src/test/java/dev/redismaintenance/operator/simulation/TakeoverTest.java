package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator compares users, modules and limits before a node takes over, both at the start and at the end
 * of a maintenance.
 */
class TakeoverTest {
    private static final String NAME = "patch";

    private World world;
    private InMemoryCluster cluster;
    private MaintenanceLoop operator;

    private void start(Topology topology) {
        world = new World(topology);
        cluster = world.cluster;
        operator = world.operator();
    }

    private void applicationUses(String user, String... pods) {
        cluster.createUser(user, pods);
        cluster.clientsUse(user, pods);
    }

    private void enter() {
        world.kubernetes.apply(NAME, "cache-0", spec -> {});
        world.untilReady(operator, NAME, Reason.InMaintenance);
    }

    private void assertRefused(Reason reason, String... parts) {
        world.until(operator, "refused", () -> world.stalled(NAME));
        assertEquals("False " + reason, world.ready(NAME), world.message(NAME));
        Stream.of(parts).forEach(part -> assertTrue(world.message(NAME).contains(part), world.message(NAME)));
    }

    private void awaitEnd() {
        world.until(operator, "gone", () -> world.kubernetes.get(NAME).isEmpty());
    }

    private Optional<Condition> note() {
        return ConditionList.find(world.kubernetes.get(NAME).orElseThrow(), ConditionType.NodesDiffer);
    }

    private void assertNoted(String part) {
        assertTrue(note().orElseThrow().getMessage().contains(part), note().get()::getMessage);
    }

    private long clientLists() {
        return cluster.calls().stream()
                .filter(call -> call.what().equals("usage"))
                .count();
    }

    @Test
    void a_user_with_clients_that_only_the_primary_has_is_a_refusal_until_it_is_created() {
        start(Topology.of(3, 1, 0));
        applicationUses("shop", "cache-0");
        world.kubernetes.apply(NAME, "cache-0", spec -> {});
        assertRefused(
                Reason.NoEligibleTaker,
                "cache-3 lacks the user shop",
                "ACL SETUSER on cache-3",
                "cache-1 lacks the user shop");
        assertFalse(world.message(NAME).contains("Update"), world.message(NAME));
        assertEquals(List.of(), cluster.changes());

        cluster.createUser("shop", "cache-3");
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertEquals(Role.PRIMARY, cluster.role("cache-3"));
        assertEquals(Optional.empty(), note());
    }

    @Test
    void a_module_in_use_that_the_replica_lacks_is_a_refusal() {
        start(Topology.of(3, 1, 0));
        cluster.loadModule("ReJSON", "cache-0");
        cluster.clientsUse("ReJSON", "cache-0");
        world.kubernetes.apply(NAME, "cache-0", spec -> spec.setDemoteNode(true));
        assertRefused(Reason.NoEligibleReplica, "lacks the module ReJSON", "load it on cache-3");
    }

    @Test
    void a_whole_worker_is_refused_before_anything_is_changed_whichever_of_its_primaries_has_the_user() {
        for (String pod : List.of("cache-0", "cache-1")) {
            start(Topology.of(5, 1, 0).onMachine("shared", "cache-0", "cache-1"));
            applicationUses("shop", pod);
            world.kubernetes.apply(NAME, null, spec -> spec.setNodeName("shared"));
            assertRefused(Reason.NoEligibleTaker, "lacks the user shop");
            assertEquals(List.of(), cluster.changes());
        }
    }

    @Test
    void a_user_without_clients_is_named_in_the_dry_run_and_in_a_status_that_stays_the_same() {
        start(Topology.of(3, 1, 0));
        cluster.createUser("backup", "cache-0");
        world.kubernetes.apply(NAME, "cache-0", spec -> spec.setDryRun(true));
        world.until(operator, "planned", () -> world.ready(NAME).endsWith(Reason.Planned.name()));
        assertNoted("cache-3 lacks the user backup of cache-0");

        world.kubernetes.change(NAME, spec -> spec.setDryRun(false));
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertNoted("cache-3 lacks the user backup of cache-0");
        IntStream.range(0, 5).forEach(i -> world.turn(operator));
        int writes = world.kubernetes.writes();
        long lists = clientLists();
        cluster.clientsUse("backup", "cache-0");
        IntStream.range(0, 100).forEach(i -> world.turn(operator));
        assertEquals(writes, world.kubernetes.writes());
        assertEquals(lists, clientLists());
    }

    @Test
    void no_clients_are_listed_if_all_nodes_are_alike() {
        start(Topology.of(3, 1, 0));
        applicationUses("shop", world.topology.pods().toArray(String[]::new));
        enter();
        world.kubernetes.delete(NAME);
        awaitEnd();
        assertEquals(0, clientLists());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-3", "cache-6"})
    void the_replica_that_matches_takes_over(String matching) {
        start(Topology.of(3, 2, 0));
        cluster.createUser("backup", "cache-0", matching);
        enter();
        assertEquals(Role.PRIMARY, cluster.role(matching));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-3", "cache-4"})
    void the_spare_that_matches_takes_over(String matching) {
        start(Topology.of(3, 0, 2));
        cluster.createUser("backup", "cache-0", matching);
        enter();
        assertEquals(SlotRanges.of(0, 5460), cluster.slots(matching));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-1", "cache-2"})
    void the_primary_that_matches_takes_the_slots(String matching) {
        start(Topology.of(3, 0, 0));
        cluster.createUser("backup", "cache-0", matching);
        enter();
        assertTrue(SlotRanges.of(0, 5460).minus(cluster.slots(matching)).isEmpty());
    }

    @Test
    void the_slots_move_if_only_the_primaries_have_the_user() {
        start(Topology.of(3, 1, 0));
        applicationUses("shop", "cache-0", "cache-1", "cache-2");
        enter();
        assertEquals(Role.REPLICA, cluster.role("cache-3"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_restarted_node_gets_nothing_back_before_it_has_the_user_again(int replicas) {
        start(Topology.of(3, replicas, 0));
        applicationUses("shop", world.topology.pods().toArray(String[]::new));
        enter();
        world.service("cache-0");
        world.kubernetes.delete(NAME);
        assertRefused(
                Reason.CannotRestore, "cache-0 lacks the user shop", "ACL SETUSER on cache-0", "skipShardsRestore");
        assertTrue(cluster.slots("cache-0").isEmpty());

        cluster.createUser("shop", "cache-0");
        awaitEnd();
        assertEquals(SlotRanges.of(0, 5460), cluster.slots("cache-0"));
    }

    @Test
    void a_user_for_the_slots_of_another_primary_does_not_hold_up_the_return() {
        start(Topology.of(3, 0, 0));
        applicationUses("reports", "cache-1");
        enter();
        world.kubernetes.delete(NAME);
        awaitEnd();
        assertEquals(SlotRanges.of(0, 5460), cluster.slots("cache-0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"acl|users", "client|list"})
    void a_missing_permission_is_a_note(String permission) {
        start(Topology.of(3, 1, 0));
        applicationUses("shop", "cache-0");
        world.topology.pods().forEach(pod -> cluster.deny(pod, permission));
        enter();
        assertNoted("grant +" + permission);
    }

    @Test
    void a_lower_maxclients_is_a_refusal_only_while_the_primary_has_more_connections() {
        start(Topology.of(3, 1, 0));
        cluster.configure("cache-0", Setting.MAX_CLIENTS, "10000");
        cluster.configure("cache-3", Setting.MAX_CLIENTS, "100");
        cluster.connections("cache-0", 101);
        world.kubernetes.apply(NAME, "cache-0", spec -> spec.setDemoteNode(true));
        assertRefused(Reason.NoEligibleReplica, "has maxclients 100 where cache-0 has 10000", "raise it");

        cluster.connections("cache-0", 100);
        world.untilReady(operator, NAME, Reason.InMaintenance);
        assertNoted("cache-3 has maxclients 100");
    }

    @Test
    void a_primary_without_a_password_for_replication_is_named_before_the_handover() {
        start(Topology.of(3, 1, 0));
        cluster.configure("cache-3", "masterauth", "secret");
        world.kubernetes.apply(NAME, "cache-0", spec -> spec.setDryRun(true));
        world.until(operator, "planned", () -> world.ready(NAME).endsWith(Reason.Planned.name()));
        assertNoted("cache-0 has no primaryauth, unlike cache-3");
    }
}
