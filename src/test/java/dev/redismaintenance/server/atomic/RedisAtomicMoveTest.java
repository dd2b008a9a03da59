package dev.redismaintenance.server.atomic;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.Refused;
import dev.redismaintenance.server.ScriptedRedis;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link RedisAtomicMoveIT} has the real servers; here they fail when they are to. */
class RedisAtomicMoveTest {
    private static final SlotRanges SLOTS = SlotRanges.of(0, 99);
    private static final Duration SOON = Duration.ofSeconds(5);

    private final ScriptedRedis redis = new ScriptedRedis(SLOTS);
    private final List<SlotRanges> told = new ArrayList<>();

    @AfterEach
    void end() throws Exception {
        redis.close();
    }

    private Order order(SlotRanges slots) {
        return Values.order(new Transfer(ScriptedRedis.SOURCE, ScriptedRedis.TARGET, slots), redis.source(), redis.target(), List.of(), Optional.empty());
    }

    private void move(SlotRanges slots, BooleanSupplier stopped) throws ServerException {
        try (Line source = new Exchange(SOON, SOON).open(redis.source()); Line target = new Exchange(SOON, SOON).open(redis.target())) {
            new RedisAtomicMove(source, target, order(slots), new SlotWork.Listener() {
                @Override
                public boolean stopped() {
                    return stopped.getAsBoolean();
                }

                @Override
                public void moved(SlotRanges some, long keys, long bytes) {
                    assertEquals(some.count() * 1000L, keys);
                    told.add(some);
                }
            }).run();
        }
    }

    @Test
    void tasks_go_to_the_target_one_after_the_other() throws Exception {
        redis.targetHas(SlotRanges.of(100, 199));
        move(SLOTS, () -> false);
        assertEquals(SlotRanges.of(0, 199), redis.targetHas());
        assertTrue(redis.imports.size() > 1, () -> redis.imports.toString());
        assertEquals(redis.imports, told);
        assertEquals(SLOTS, told.stream().reduce(SlotRanges.NONE, SlotRanges::plus));
    }

    @Test
    void a_target_without_slots_that_is_to_get_all_of_the_source_s_gets_a_single_one_first() throws Exception {
        move(SLOTS, () -> false);
        assertEquals(SlotRanges.of(0, 0), redis.imports.get(0));
        assertEquals(SLOTS, redis.targetHas());
    }

    @Test
    void a_target_without_slots_that_is_to_get_some_gets_them_at_once() throws Exception {
        move(SlotRanges.of(0, 9), () -> false);
        assertEquals(List.of(SlotRanges.of(0, 9)), redis.imports);
    }

    @Test
    void a_task_of_this_order_that_is_under_way_is_taken_over_and_another_is_not_touched() throws Exception {
        redis.underWay(SlotRanges.of(0, 49), ScriptedRedis.SOURCE);
        move(SLOTS, () -> false);
        assertEquals(SlotRanges.of(0, 49), told.get(0));
        assertEquals(SLOTS.minus(SlotRanges.of(0, 49)), redis.imports.stream().reduce(SlotRanges.NONE, SlotRanges::plus));
    }

    @Test
    void somebody_else_s_task_is_named() {
        redis.underWay(SlotRanges.of(5000, 5001), new NodeId("3333333333333333333333333333333333333333"));
        Refused.as(Kind.Refused, () -> move(SLOTS, () -> false), "someone else is moving slots 5000-5001", "CANCEL ID there");
        assertEquals(List.of(), redis.imports);
    }

    /** It takes one task at a time. */
    @Test
    void two_orders_to_the_same_target_wait_for_each_other() throws Exception {
        redis.targetHas(SlotRanges.of(100, 199));
        JedisSlotWork work = new JedisSlotWork();
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> work.move(order(SlotRanges.of(50, 99)), new Steps())));
        work.move(order(SlotRanges.of(0, 49)), new Steps());
        other.join();
        assertEquals(SlotRanges.of(0, 199), redis.targetHas());
    }

    /** As where a stream outgrows the buffer of its source. Redis tells of the cancellation afterwards, and no longer of the cause. */
    @Test
    void a_task_that_fails_is_tried_again_with_half_as_much_and_in_the_end_its_own_error_is_told() {
        redis.targetHas(SlotRanges.of(100, 199));
        redis.error = "Main channel - Connection is closed (state: wait-stream-eof, rdb_channel_state: completed)";
        ServerException e = Refused.as(Kind.Refused, () -> move(SLOTS, () -> false), "4 times in a row", redis.error,
                "clients are disconnected", "client-output-buffer-limit");
        assertFalse(e.getMessage().contains("user request"), e::getMessage);
        assertEquals(List.of(35, 17, 8, 4), redis.imports.stream().map(SlotRanges::count).toList());
        assertEquals(4, redis.cancelled.size(), "or the server would go on with it");
        assertEquals(SlotRanges.of(100, 199), redis.targetHas());
    }

    /** What a task brings may exceed maxmemory, and the server says that all is well. */
    @Test
    void before_each_task_the_target_is_asked_whether_there_is_room() {
        redis.targetHas(SlotRanges.of(100, 199));
        Refused.as(Kind.OutOfMemory, () -> move(SLOTS, () -> {
            redis.targetsMaxmemory = told.isEmpty() ? 0 : 100_000_000;
            return false;
        }), "has room for 93.5 MiB");
        assertEquals(1, redis.imports.size());
        assertEquals(redis.imports, told);
    }

    @Test
    void a_move_that_is_stopped_cancels_its_task_and_returns() throws Exception {
        redis.targetHas(SlotRanges.of(100, 199));
        move(SLOTS, stoppedOnce("accumulate-buffer"));
        assertEquals(1, redis.cancelled.size());
        assertEquals(List.of(), told);
        assertEquals(SlotRanges.of(100, 199), redis.targetHas());
    }

    /** Its source takes no writes any more and would go on so, for up to ten seconds. */
    @ParameterizedTest
    @ValueSource(strings = {"streaming-buffer", "wait-stream-eof", "takeover"})
    void a_task_that_may_be_handing_over_when_the_move_is_stopped_is_let_end(String state) throws Exception {
        redis.targetHas(SlotRanges.of(100, 199));
        move(SLOTS, stoppedOnce(state));
        assertEquals(List.of(), redis.cancelled);
        assertEquals(redis.imports, told);
        assertEquals(1, told.size(), "no other is begun");
    }

    private BooleanSupplier stoppedOnce(String state) {
        AtomicBoolean reached = new AtomicBoolean();
        return () -> {
            reached.compareAndSet(false, redis.state().equals(state));
            return reached.get();
        };
    }

    @Test
    void a_task_that_an_operator_has_left_is_cancelled_at_its_target_only() throws Exception {
        redis.underWay(SlotRanges.of(0, 49), ScriptedRedis.SOURCE);
        JedisServers servers = new JedisServers();
        servers.cancelJobs(redis.source());
        assertEquals(List.of(), redis.cancelled);
        servers.cancelJobs(redis.target());
        assertEquals(List.of("there"), redis.cancelled);
        servers.cancelJobs(redis.target());
        assertEquals(List.of("there"), redis.cancelled);
    }
}
