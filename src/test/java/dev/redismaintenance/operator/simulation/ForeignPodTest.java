package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.MemorySlotWork;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.OperatorSettings;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pod of another application answers like a node of the cluster. No server of the cluster is changed on its word. */
class ForeignPodTest {
    private static final String FOREIGN = "web-0";
    private static final int PORT = 6379;

    private final World world = new World(Topology.of(3, 1, 0));
    private Answer answer = () -> report(FOREIGN);

    private interface Answer {
        NodeReport get() throws ServerException;
    }

    /** @param owner the StatefulSet in the pod's owner reference, which a patch can change */
    private MaintenanceLoop operatorBesideForeignPod(String owner) {
        world.pods.create("cache", FOREIGN, "worker-of-web");
        world.pods.inStatefulSet(FOREIGN, owner);
        world.pods.lookLikeServers();
        return new MaintenanceLoop(
                world.kubernetes,
                servers(),
                new MemorySlotWork(world.cluster, new CallCounter(0), () -> {}),
                Runnable::run,
                Runnable::run,
                (resource, decision) -> {},
                world.clock(),
                Pace.DEFAULT,
                new OperatorSettings(false, false, 0, EvictionSettings.DEFAULT, Duration.ZERO),
                NamespaceLease.Candidate.named(
                        "process",
                        World.LEASE,
                        () -> Duration.between(Instant.EPOCH, world.clock().instant())
                                .toNanos()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "cache"})
    void a_slot_that_only_the_foreign_pod_reports_as_open_is_not_moved(String owner) {
        MaintenanceLoop operator = operatorBesideForeignPod(owner);
        String before = world.cluster.placement();
        answer = () -> asMember(world.cluster.id(FOREIGN), Set.of("[7->-" + world.cluster.id("cache-1") + "]"));
        world.kubernetes.apply("patch", FOREIGN, spec -> {});

        forAMinute(operator);

        assertEquals(before, world.cluster.placement());
        assertEquals(List.of(), changesOfCluster());
        assertTrue(world.message("patch").contains("does not list pod web-0"), world.message("patch"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "cache"})
    void a_foreign_pod_with_the_node_id_and_run_id_of_a_primary_causes_no_failover(String owner) {
        MaintenanceLoop operator = operatorBesideForeignPod(owner);
        answer = () -> report("cache-0").at(world.cluster.ip(FOREIGN));
        world.kubernetes.apply("patch", FOREIGN, spec -> {});

        forAMinute(operator);

        assertEquals(List.of(), changesOfCluster());
        assertEquals(List.of(), world.kubernetes.snapshotNames());
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "cache"})
    void no_server_meets_a_foreign_pod_that_has_the_node_id_of_a_stopped_replica(String owner) throws ServerException {
        MaintenanceLoop operator = operatorBesideForeignPod(owner);
        NodeReport replica = report("cache-3");
        world.cluster.kill("cache-3");
        world.cluster.tick(30);
        answer = () -> replica;
        world.kubernetes.apply("patch", FOREIGN, spec -> {});

        forAMinute(operator);

        assertEquals(List.of(), changesOfCluster());
        assertTrue(world.message("patch").contains("does not list pod web-0"), world.message("patch"));
    }

    private MaintenanceLoop joinAndStopInMaintenance() throws ServerException {
        MaintenanceLoop operator = operatorBesideForeignPod("web");
        world.cluster.personMeets("cache-0", world.cluster.ip(FOREIGN));
        world.cluster.tick(10);
        world.kubernetes.apply("patch", FOREIGN, spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.cluster.kill(FOREIGN);
        return operator;
    }

    @Test
    void no_server_meets_a_foreign_pod_whose_snapshot_names_the_nodes_of_the_cluster() throws ServerException {
        MaintenanceLoop operator = joinAndStopInMaintenance();
        world.cluster.personForgets(FOREIGN);
        world.pods.recreateEmpty(FOREIGN);
        world.pods.inStatefulSet(FOREIGN, "cache");
        assertTrue(report(FOREIGN).alone());
        world.kubernetes.delete("patch");

        forAMinute(operator);

        assertFalse(world.cluster.isMember(FOREIGN));
        assertEquals(List.of(), changesOfCluster());
        assertTrue(world.message("patch").contains("CLUSTER MEET"), world.message("patch"));

        world.cluster.personMeets("cache-0", world.cluster.ip(FOREIGN));
        world.until(
                operator,
                "ended after the advice",
                () -> world.kubernetes.names().isEmpty());
    }

    @Test
    void a_member_with_another_name_joins_again_after_it_has_lost_its_files() throws ServerException {
        MaintenanceLoop operator = joinAndStopInMaintenance();
        world.pods.recreateEmpty(FOREIGN);
        assertTrue(report(FOREIGN).alone());

        world.kubernetes.delete("patch");

        world.until(operator, "ended", () -> world.kubernetes.names().isEmpty());
        assertTrue(world.cluster.isMember(FOREIGN));
    }

    @Test
    void the_refused_maintenance_of_a_foreign_pod_does_not_hold_up_the_cluster() {
        MaintenanceLoop operator = operatorBesideForeignPod("cache");
        answer = () -> report("cache-1").at(world.cluster.ip(FOREIGN));
        world.kubernetes.apply("first", FOREIGN, spec -> {});
        MachineScene.turns(world, operator, 5);

        world.kubernetes.apply("patch", "cache-0", spec -> {});

        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertTrue(world.cluster.slots("cache-0").isEmpty());
        assertFalse(world.cluster.slots("cache-1").isEmpty());
    }

    private void forAMinute(MaintenanceLoop operator) {
        for (int i = 0; i < 20; i++) {
            world.turn(operator);
            world.skip(Duration.ofSeconds(2));
        }
    }

    private List<Call> changesOfCluster() {
        List<String> members =
                world.topology.pods().stream().map(world.cluster::ip).toList();
        return world.cluster.changes().stream()
                .filter(call -> members.contains(call.host()))
                .toList();
    }

    /** Returns the answer of an empty primary that lists all nodes of the cluster. */
    private NodeReport asMember(NodeId id, Set<String> openSlots) throws ServerException {
        List<NodeRow> rows = new ArrayList<>(
                report("cache-0").rows().stream().filter(row -> !row.myself()).toList());
        rows.add(report("cache-1").row(world.cluster.id("cache-0")).orElseThrow());
        rows.add(new NodeRow(
                id,
                new Address(world.cluster.ip(FOREIGN), PORT),
                Set.of("myself", "master"),
                Optional.empty(),
                0,
                true,
                SlotRanges.NONE,
                openSlots,
                PORT + NodeRow.BUS,
                ""));
        NodeReport own = report(FOREIGN);
        return own.with(own.replication(), rows).inOrder();
    }

    private NodeReport report(String pod) throws ServerException {
        return world.cluster.report(new Endpoint(world.cluster.ip(pod), PORT, ConnectionSettings.PLAIN));
    }

    private Servers servers() {
        return (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(), new Class<?>[] {Servers.class}, (proxy, method, args) -> {
                    if (method.getName().equals("report")
                            && ((Endpoint) args[0]).host().equals(world.cluster.ip(FOREIGN))) {
                        return answer.get();
                    }
                    try {
                        return method.invoke(world.cluster, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
