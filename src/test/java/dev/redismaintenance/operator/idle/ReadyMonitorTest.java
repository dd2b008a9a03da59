package dev.redismaintenance.operator.idle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.memory.IdleState;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idle maintenance causes almost no requests, and its Ready stays true. */
class ReadyMonitorTest {
    private final World world = new World(Topology.of(3, 1, 0));
    private final AtomicInteger changes = new AtomicInteger();
    private final AtomicInteger lists = new AtomicInteger();
    private final MaintenanceLoop operator = world.operator(new CallCounter(0), watched());

    /** Returns a Kubernetes API whose version of the namespace the test controls. */
    private Kubernetes watched() {
        return (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(), new Class<?>[] {Kubernetes.class}, (proxy, method, args) -> {
                    if (method.getName().equals("version")) {
                        return Optional.of(changes.get());
                    }
                    if (method.getName().equals("pods")) {
                        lists.incrementAndGet();
                    }
                    return method.invoke(world.kubernetes, args);
                });
    }

    private List<String> outdated() {
        List<String> woken = new ArrayList<>();
        operator.wakeThrough(resource -> woken.add(resource.getName()));
        operator.checkReady();
        return woken;
    }

    private void settle() {
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        for (int i = 0; i < 5; i++) {
            world.turn(operator);
        }
    }

    @Test
    void a_settled_maintenance_is_looked_at_in_full_once_a_minute() throws Exception {
        settle();
        lists.set(0);
        for (int i = 0; i < 600; i++) {
            world.turn(operator);
        }
        assertTrue(lists.get() <= 11, () -> lists + " full looks in ten minutes");
        assertEquals(List.of(), outdated());
    }

    @Test
    void slots_that_it_is_given_show_at_the_next_turn() throws Exception {
        settle();
        Thread.sleep(600);
        world.foreignHands();
        world.cluster.personMovesSlots("cache-0", "cache-1", SlotRanges.of(0, 9));
        assertEquals(List.of("patch"), outdated());
        operator.reconcile(InMemoryKubernetes.NAMESPACE, "patch");
        assertTrue(world.ready("patch").startsWith("False"), world.ready("patch"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void a_server_that_does_not_answer_delays_no_check_of_another_cluster(String slow) throws Exception {
        NamespaceMemory namespace = operator.memory().of(InMemoryKubernetes.NAMESPACE);
        for (String name : List.of("a", "b")) {
            world.kubernetes.apply(name, name + "-0", spec -> {});
            Endpoint server = new Endpoint(name, 6379, ConnectionSettings.PLAIN);
            IdleState.Reading before =
                    new IdleState.Reading(Optional.of(0), Set.of(), Map.of(server, "as before"), Optional.empty());
            namespace
                    .of(world.kubernetes.get(name).orElseThrow())
                    .idle()
                    .setBaseline(Optional.of(new IdleState.Baseline(before, Set.of(server), Set.of(), Instant.MAX)));
        }
        CompletableFuture<String> late = new CompletableFuture<>();
        Servers servers = (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(),
                new Class<?>[] {Servers.class},
                (proxy, method, args) -> ((Endpoint) args[0]).host().equals(slow) ? late.join() : "changed");
        BlockingQueue<String> woken = new LinkedBlockingQueue<>();
        try {
            new ReadyMonitor(watched(), servers, task -> new Thread(task).start())
                    .check(List.of(namespace), (in, name) -> woken.add(name));

            assertEquals(slow.equals("a") ? "b" : "a", woken.poll(30, TimeUnit.SECONDS));
            assertEquals(slow, woken.poll(30, TimeUnit.SECONDS));
        } finally {
            late.complete("as before");
        }
    }

    @Test
    void a_change_in_Kubernetes_brings_a_full_look() {
        settle();
        lists.set(0);
        changes.incrementAndGet();
        world.turn(operator);
        assertEquals(1, lists.get());
    }

    @Test
    void an_exception_of_the_operators_own_stands_in_the_status_until_it_is_over() {
        settle();
        MaintenanceLoop broken = world.operator(new CallCounter(0), (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(), new Class<?>[] {Kubernetes.class}, (proxy, method, args) -> {
                    if (method.getName().equals("snapshots")) {
                        throw new IllegalStateException("what nobody thought of");
                    }
                    return method.invoke(world.kubernetes, args);
                }));
        try {
            broken.reconcile(InMemoryKubernetes.NAMESPACE, "patch");
        } catch (Exception expected) {
            assertEquals("what nobody thought of", expected.getMessage());
        }
        assertEquals("False " + Reason.InternalError, world.ready("patch"));
        assertTrue(world.message("patch").contains("what nobody thought of"), world.message("patch"));
        assertEquals(
                ConditionStatus.True,
                ConditionList.find(world.kubernetes.get("patch").orElseThrow(), ConditionType.Closed)
                        .orElseThrow()
                        .getStatus());
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }
}
