package dev.redismaintenance.operator.underway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Threads are a list that the test works off, so that it says who runs when. */
class SlotWorkersTest {
    private static final NodeId FROM = id(0);
    private static final List<Transfer> TRANSFERS = IntStream.rangeClosed(1, 3).mapToObj(i -> new Transfer(FROM, id(i), SlotRanges.of(i, i))).toList();

    private final Deque<Runnable> threads = new ArrayDeque<>();
    private final List<Integer> begun = new ArrayList<>();
    private final List<Transfer> known = new ArrayList<>();
    private final List<NodeId> asked = new ArrayList<>();
    private final Set<NodeId> failing = new HashSet<>();
    private boolean breaksOff;
    private String how = "gone";

    private final SlotWorkers workers = new SlotWorkers(new SlotWork() {
        @Override
        public Inventory countEveryKey(Endpoint server, NodeId node, SlotRanges slots, Listener listener) throws ServerException {
            return count(server, node, slots, listener);
        }

        @Override
        public Inventory count(Endpoint server, NodeId node, SlotRanges slots, Listener listener) throws ServerException {
            asked.add(node);
            if (failing.contains(node)) {
                throw new ServerException(ServerException.Kind.Unreachable, "gone");
            }
            return new Inventory(node, slots, Map.of(), true, List.of(), Set.of());
        }

        @Override
        public void startSave(Endpoint server) {
            throw new AssertionError("a move has saved by itself");
        }

        @Override
        public void move(Order order, Listener listener) throws ServerException {
            if (failing.contains(order.transfer().to())) {
                throw new ServerException(ServerException.Kind.Refused, "not like this");
            }
            begun.add(order.transfer().slots().stream().sum());
            order.inventory().ifPresent(inventory -> known.add(order.transfer()));
            listener.moved(order.transfer().slots(), 1, 1);
            if (breaksOff) {
                throw new ServerException(ServerException.Kind.Unreachable, how);
            }
        }
    }, threads::add, Clock.systemUTC(), () -> true);

    @Test
    void as_many_transfers_run_side_by_side_as_is_asked_for() {
        workers.move("pod", TRANSFERS, new SlotWorkers.Terms(2, KeyLoss.NONE, Set.of()), endpoints(), List.of());
        assertEquals(2, threads.size());
        work();
        assertEquals(List.of(1, 2, 3), begun);
    }

    @Test
    void there_are_no_more_threads_than_transfers() {
        workers.move("pod", TRANSFERS, new SlotWorkers.Terms(Integer.MAX_VALUE, KeyLoss.NONE, Set.of()), endpoints(), List.of());
        assertEquals(3, threads.size());
    }

    @Test
    void a_transfer_that_has_ended_makes_room_for_the_next_whatever_it_said_and_each_is_told_once() {
        move(1);
        assertEquals(List.of(1, 2, 3), begun);
        assertEquals(TRANSFERS, workers.takeFinished("pod").stream().map(SlotWorkers.Finished::transfer).toList());
        assertTrue(workers.seen("pod", SlotRanges.NONE, Clock.systemUTC().instant()).working().isEmpty());
    }

    @Test
    void what_has_arrived_when_a_move_is_broken_off_is_told_too() {
        breaksOff = true;
        workers.move("pod", TRANSFERS.subList(0, 1), new SlotWorkers.Terms(1, KeyLoss.NONE, Set.of()), endpoints(), List.of());
        work();
        assertEquals("gone", seen(0).failure().orElseThrow().message());
        assertEquals(TRANSFERS.subList(0, 1), workers.takeFinished("pod").stream().map(SlotWorkers.Finished::transfer).toList());
    }

    /** As one whose disk is full, each time it has to write its nodes.conf. */
    @Test
    void a_server_that_ends_at_a_move_twice_in_a_row_is_left_alone_for_minutes() {
        breaksOff = true;
        how = "127.0.0.1:6379 closed the connection before it had answered";
        move(1);
        assertTrue(seen(1_500).failure().isEmpty(), "it may have been an accident");
        move(1);
        String message = seen(9 * 60_000).failure().orElseThrow().message();
        assertTrue(message.contains("2 times in a row") && message.contains("free disk space"), message);
        assertTrue(seen(11 * 60_000).failure().isEmpty());
    }

    @Test
    void a_move_is_not_told_a_count_of_other_slots() {
        workers.count("pod", Map.of(FROM, SlotRanges.of(1, 2)), endpoints(), Set.of());
        work();
        move(1);
        assertEquals(TRANSFERS.subList(0, 2), known);
    }

    @Test
    void several_servers_are_counted_side_by_side() {
        count(IntStream.rangeClosed(0, 5));
        assertEquals(4, threads.size());
        work();
        assertEquals(IntStream.rangeClosed(0, 5).mapToObj(SlotWorkersTest::id).toList(), asked.stream().sorted().toList(), "each once");
        assertEquals(Set.copyOf(asked), seen(0).counted().keySet());
        assertTrue(seen(0).working().isEmpty());
    }

    @Test
    void while_a_thread_of_a_count_is_at_work_no_other_begins() {
        count(IntStream.rangeClosed(0, 1));
        threads.poll().run();
        assertTrue(seen(0).working().isPresent());
        count(IntStream.rangeClosed(0, 1));
        assertEquals(1, threads.size());
        work();
        assertTrue(seen(0).working().isEmpty());
    }

    @Test
    void servers_that_cannot_be_counted_do_not_keep_the_others_from_it_and_are_one_failure() {
        failing.addAll(List.of(id(0), id(3)));
        count(IntStream.rangeClosed(0, 5));
        work();
        assertEquals(Set.of(id(1), id(2), id(4), id(5)), seen(0).counted().keySet());
        assertEquals("gone", seen(0).failure().orElseThrow().message());
        assertTrue(seen(1_500).failure().isEmpty(), "after a second it may be tried again, not after two");
    }

    @Test
    void a_move_that_fails_before_anything_has_moved_does_not_cost_another_count_and_is_tried_more_and_more_seldom() {
        failing.add(id(1));
        count(IntStream.of(0));
        work();
        move(1);
        assertEquals(Set.of(FROM), seen(0).counted().keySet());
        assertTrue(seen(1_500).failure().isEmpty());
        count(IntStream.of(0));
        work();
        move(1);
        assertEquals("not like this", seen(1_500).failure().orElseThrow().message(), "whatever was counted in between");
    }

    @Test
    void what_was_counted_is_forgotten_when_some_of_it_has_moved() {
        failing.add(id(2));
        count(IntStream.of(0));
        work();
        move(1);
        assertEquals(Set.of(), seen(0).counted().keySet());
        assertEquals("not like this", seen(0).failure().orElseThrow().message());
    }

    private void count(IntStream servers) {
        Map<NodeId, SlotRanges> slots = servers.boxed().collect(Collectors.toMap(SlotWorkersTest::id, i -> SlotRanges.of(i, i)));
        workers.count("pod", slots, slots.keySet().stream().collect(Collectors.toMap(id -> id, id -> new Endpoint("127.0.0.1", 6379, ConnectionSettings.PLAIN))),
                Set.of());
    }

    private SlotsSeen seen(int millisFromNow) {
        return workers.seen("pod", SlotRanges.NONE, Clock.systemUTC().instant().plusMillis(millisFromNow));
    }

    @Test
    void what_nobody_names_any_more_is_stopped_and_forgotten() {
        workers.move("pod", TRANSFERS, new SlotWorkers.Terms(1, KeyLoss.NONE, Set.of()), endpoints(), List.of());
        workers.move("another", TRANSFERS, new SlotWorkers.Terms(1, KeyLoss.NONE, Set.of()), endpoints(), List.of());
        workers.keep(Set.of("another"));
        work();
        assertEquals(List.of(1, 2, 3), begun, "those of the other pod");
        assertTrue(workers.takeFinished("pod").isEmpty());
    }

    private void move(int atOnce) {
        workers.move("pod", TRANSFERS, new SlotWorkers.Terms(atOnce, KeyLoss.NONE, Set.of()), endpoints(), List.of());
        work();
    }

    private void work() {
        while (!threads.isEmpty()) {
            threads.poll().run();
        }
    }

    private static Map<NodeId, Endpoint> endpoints() {
        return Stream.of(0, 1, 2, 3).collect(Collectors.toMap(SlotWorkersTest::id, i -> new Endpoint("127.0.0.1", 6379, ConnectionSettings.PLAIN)));
    }

    private static NodeId id(int number) {
        return new NodeId(String.format("%040d", number));
    }
}
