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
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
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

/**
 * Tests that a maintenance that only waits to be ended causes almost no requests, and that its condition Ready stays
 * correct.
 */
class ReadyConditionMonitorTest {
    private final World world = new World(Topology.of(3, 1, 0));
    private final AtomicInteger changes = new AtomicInteger();
    private final AtomicInteger lists = new AtomicInteger();
    private final MaintenanceLoop operator = world.operator(new CallCounter(0), watched());

    /**
     * Returns a Kubernetes API that counts the lists of pods. It reports a change in the namespace only when the test
     * increments {@link #changes}.
     */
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

    private List<WorkItem> outdated() {
        List<WorkItem> woken = new ArrayList<>();
        operator.checkReady(woken::add);
        return woken;
    }

    private WorkItem item() {
        return operator.itemOf(world.kubernetes.get("patch").orElseThrow());
    }

    private void settle() {
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        for (int i = 0; i < 5; i++) {
            world.turn(operator);
        }
        assertEquals(List.of(item()), outdated(), "a pass follows the first reading");
        world.turn(operator);
    }

    @Test
    void a_settled_maintenance_is_looked_at_in_full_once_a_minute() throws Exception {
        settle();
        lists.set(0);
        long due = 0;
        for (int second = 0; second < 600; second++) {
            if (second >= due) {
                due = second
                        + operator.pass(item(), any -> true)
                                .again()
                                .orElseThrow()
                                .toSeconds();
            }
            world.pass();
            assertEquals(List.of(), outdated());
        }
        assertTrue(lists.get() <= 11, () -> lists + " full looks in ten minutes");
    }

    @Test
    void slots_that_it_is_given_show_at_the_next_turn() throws Exception {
        settle();
        world.foreignHands();
        world.cluster.personMovesSlots("cache-0", "cache-1", SlotRanges.of(0, 9));
        assertEquals(List.of(item()), outdated());
        world.reconcile(operator, "patch");
        assertTrue(world.ready("patch").startsWith("False"), world.ready("patch"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void a_server_that_does_not_answer_delays_no_check_of_another_cluster(String slow) throws Exception {
        CompletableFuture<String> late = new CompletableFuture<>();
        Servers servers = (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(),
                new Class<?>[] {Servers.class},
                (proxy, method, args) -> ((Endpoint) args[0]).host().equals(slow) ? late.join() : "changed");
        BlockingQueue<String> woken = new LinkedBlockingQueue<>();
        try {
            ReadyConditionMonitor monitor =
                    new ReadyConditionMonitor(watched(), servers, task -> new Thread(task).start());
            for (String name : List.of("a", "b")) {
                Set<Endpoint> server = Set.of(new Endpoint(name, 6379, ConnectionSettings.PLAIN));
                monitor.monitor(
                        new WorkItem.Worker("cache", name),
                        Optional.of(new ReadyConditionMonitor.Scope(server, Set.of())));
            }
            monitor.check(item -> woken.add(((WorkItem.Worker) item).maintenance()));

            assertEquals(slow.equals("a") ? "b" : "a", woken.poll(30, TimeUnit.SECONDS));
            assertEquals(slow, woken.poll(30, TimeUnit.SECONDS));
        } finally {
            late.complete("as before");
        }
    }

    @Test
    void a_change_in_Kubernetes_brings_a_full_look() {
        settle();
        changes.incrementAndGet();
        assertEquals(List.of(item()), outdated());
        assertEquals(List.of(), outdated());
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
            world.reconcile(broken, "patch");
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
