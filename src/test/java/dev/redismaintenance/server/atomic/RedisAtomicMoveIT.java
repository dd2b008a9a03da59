package dev.redismaintenance.server.atomic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.AnyData;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.KeyByKey;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.server.Refused;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.SlotWriter;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.Tags;
import dev.redismaintenance.server.ThreePrimaries;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import dev.redismaintenance.tier.Core;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the atomic slot migration of Redis 8.8 with three primaries. The target fetches whole ranges of slots from the
 * source in one background job, which Redis calls a task.
 */
class RedisAtomicMoveIT {
    private static final SlotRanges SLOTS = SlotRanges.of(0, 999);
    private static final String LIBRARY = "#!lua name=mine\nredis.register_function('f', function() return 1 end)";

    private final JedisServers servers = new JedisServers();
    private final JedisSlotWork work = new JedisSlotWork();
    private final ThreePrimaries cluster = new ThreePrimaries(Flavour.REDIS_88);

    @AfterEach
    void end() {
        cluster.close();
    }

    private List<SlotJob> tasks(LocalServer server) {
        try {
            return servers.report(server.endpoint()).jobs();
        } catch (ServerException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean active(LocalServer server) {
        return tasks(server).stream().anyMatch(SlotJob::active);
    }

    private long all(LocalServer server) {
        return Long.parseLong(cluster.tell(server, "DBSIZE"));
    }

    /** Slows a task down: the source sleeps after each key. */
    private void slow(String microseconds) {
        cluster.tell(cluster.source, "CONFIG", "SET", "rdb-key-save-delay", microseconds);
    }

    private void populate(int slot, int keys, int bytes) {
        cluster.tell(
                cluster.source,
                "DEBUG",
                "POPULATE",
                String.valueOf(keys),
                "{" + Tags.of(slot) + "}k",
                String.valueOf(bytes));
    }

    @Core
    @Test
    void all_kinds_of_data_go_and_come_back_as_they_were_and_no_acknowledged_write_is_lost() throws Exception {
        assertEquals(
                MoveWay.ATOMIC_FROM_TARGET,
                servers.report(cluster.source.endpoint()).way());
        AnyData data = new AnyData(cluster.source);
        data.write();
        Map<String, String> before = data.digests(List.of(cluster.source));
        cluster.fill(SLOTS, 50, 1000);
        Steps out = new Steps();
        Steps back = new Steps();
        try (SlotWriter writer = new SlotWriter(cluster.servers())) {
            work.move(cluster.order(ThreePrimaries.OF_SOURCE), out);
            assertEquals(before, data.digests(List.of(cluster.target)));
            Transfer home =
                    new Transfer(cluster.id(cluster.target), cluster.id(cluster.source), ThreePrimaries.OF_SOURCE);
            work.move(
                    Values.order(
                            home, cluster.target.endpoint(), cluster.source.endpoint(), List.of(), Optional.empty()),
                    back);
            writer.stopAndCheck();
        }
        assertEquals(ThreePrimaries.OF_SOURCE, out.moved);
        assertTrue(out.keys >= 50_000 && back.keys >= out.keys, () -> out.keys + " out and " + back.keys + " back");
        assertEquals(ThreePrimaries.OF_SOURCE, cluster.own(cluster.source).slots());
        assertEquals(before, data.digests(List.of(cluster.source)));
    }

    /** Redis copies the source's function libraries to the target at the start of each atomic migration. */
    @Test
    void the_function_libraries_of_the_source_come_along() throws Exception {
        cluster.tell(cluster.source, "FUNCTION", "LOAD", LIBRARY);
        cluster.tell(cluster.witness, "FUNCTION", "LOAD", LIBRARY);
        work.move(cluster.order(SLOTS), new Steps());
        assertTrue(cluster.tell(cluster.target, "FUNCTION", "LIST").contains("mine"));
    }

    /**
     * Redis lets an atomic migration fill the target beyond maxmemory without an error, so the operator has to check
     * the free memory itself.
     */
    @Test
    void a_target_that_has_no_room_any_more_gets_no_further_task() throws Exception {
        LocalServer empty = cluster.addEmpty(Flavour.REDIS_88);
        cluster.fill(SLOTS, 10, 1000);
        Transfer transfer = new Transfer(cluster.id(cluster.source), cluster.id(empty), ThreePrimaries.OF_SOURCE);
        // If an empty target is to receive all slots of the source, the operator first moves a single slot.
        Steps steps = new Steps(one -> cluster.tell(empty, "CONFIG", "SET", "maxmemory", "1mb"));
        Order order = Values.order(transfer, cluster.source.endpoint(), empty.endpoint(), List.of(), Optional.empty());
        Refused.as(Kind.OutOfMemory, () -> work.move(order, steps), empty.address(), "raise its maxmemory");
        assertEquals(SlotRanges.of(0, 0), steps.moved);
        assertEquals(10_000, all(cluster.source) + all(empty));
    }

    @Test
    void a_task_whose_source_hangs_is_cancelled_before_that_can_hand_over_old_data() {
        slowCopyAndQuickSuspicion();
        CompletableFuture<Void> move = CompletableFuture.runAsync(
                () -> Refused.as(Kind.Unreachable, () -> work.move(cluster.order(SLOTS), new Steps())));
        freezeSourceDuringCopy();
        try {
            ThreePrimaries.eventually("cancelled", () -> !active(cluster.target));
            move.join();
        } finally {
            cluster.source.thaw();
        }
        assertEquals(ThreePrimaries.OF_SOURCE, cluster.slots(cluster.target, cluster.source));
    }

    @Test
    void a_task_that_waits_for_a_failing_source_can_be_cancelled_by_a_new_process() throws Exception {
        slowCopyAndQuickSuspicion();
        cluster.tell(cluster.target, "CLUSTER", "MIGRATION", "IMPORT", "0", "999");
        freezeSourceDuringCopy();
        try {
            ThreePrimaries.eventually(
                    "waiting for a source that is failing",
                    () -> tasks(cluster.target).stream()
                            .anyMatch(task -> task.state().equals("wait-stream-eof")
                                    && cluster.rows(cluster.target).stream()
                                            .anyMatch(row -> row.isLostSourceOf(task))));
            servers.cancelJobs(cluster.target.endpoint());
            assertFalse(active(cluster.target));
        } finally {
            cluster.source.thaw();
        }
    }

    /**
     * Prepares a test that freezes the source during a migration. The source's forked child keeps running, and is timed
     * to finish sending the keys before the other nodes suspect the source of having failed. The target then has all
     * keys, and waits for the frozen source to hand the slots over.
     */
    private void slowCopyAndQuickSuspicion() {
        cluster.servers().forEach(server -> cluster.tell(server, "CONFIG", "SET", "cluster-node-timeout", "3000"));
        populate(0, 1000, 10);
        slow("1500");
    }

    private void freezeSourceDuringCopy() {
        ThreePrimaries.eventually("copying", () -> cluster.source.log().contains("Background RDB transfer started"));
        cluster.source.freeze();
    }

    @Test
    void a_move_that_is_stopped_while_a_task_is_copied_leaves_the_slots_and_no_task() throws Exception {
        cluster.fill(SLOTS, 10, 10);
        slow("1000");
        Steps steps = new Steps();
        CompletableFuture<Void> stop = CompletableFuture.runAsync(() -> {
            ThreePrimaries.eventually(
                    "copied",
                    () -> tasks(cluster.target).stream().anyMatch(t -> t.state().equals("accumulate-buffer")));
            steps.stop();
        });
        work.move(cluster.order(SLOTS), steps);
        stop.join();
        assertEquals(SlotRanges.NONE, steps.moved);
        assertEquals(ThreePrimaries.OF_SOURCE, cluster.own(cluster.source).slots());
        assertFalse(active(cluster.target));
        ThreePrimaries.eventually("the source has ended it", () -> !active(cluster.source));
    }

    /**
     * The operator must cancel an abandoned migration on the target. If only the source cancels it, the target starts
     * it again within a second.
     */
    @Test
    void a_task_that_an_operator_has_left_is_ended_for_good_where_it_was_begun() throws Exception {
        cluster.fill(SLOTS, 10, 10);
        slow("1000");
        cluster.tell(cluster.target, "CLUSTER", "MIGRATION", "IMPORT", "0", "999");
        ThreePrimaries.eventually("copied", () -> active(cluster.source));
        String id = tasks(cluster.source).get(0).id();
        servers.cancelJobs(cluster.source.endpoint());
        assertTrue(active(cluster.source) && active(cluster.target), "its source leaves it alone");
        servers.cancelJobs(cluster.target.endpoint());
        Thread.sleep(1500);
        assertFalse(active(cluster.source) || active(cluster.target));
        assertEquals(
                List.of(id), tasks(cluster.target).stream().map(SlotJob::id).toList());
        assertEquals(ThreePrimaries.OF_SOURCE, cluster.own(cluster.source).slots());
    }

    /**
     * Writes during the migration overflow the source's output buffer, so each attempt fails. The test moves a single
     * slot, so that the operator cannot retry with fewer slots and has to report the setting to raise.
     */
    @Test
    void where_the_stream_outgrows_the_sources_buffer_each_time_a_person_is_told_what_to_change() throws Exception {
        populate(0, 20_000, 10);
        slow("100");
        cluster.tell(cluster.source, "CONFIG", "SET", "client-output-buffer-limit", "replica 1mb 1mb 1");
        SlotRanges one = SlotRanges.of(0, 0);
        CompletableFuture<Optional<ServerException>> move = CompletableFuture.supplyAsync(() -> {
            try {
                work.move(cluster.order(one), new Steps());
                return Optional.empty();
            } catch (ServerException e) {
                return Optional.of(e);
            }
        });
        byte[] big = new byte[8 << 20];
        try (Line line = new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(20)).open(cluster.source.endpoint())) {
            while (!move.isDone()) {
                if (active(cluster.source)) {
                    line.ask(Line.bytes("SET"), Line.bytes(ThreePrimaries.key(0, 1)), big);
                }
                Thread.sleep(10);
            }
        }
        ServerException e = move.join().orElseThrow();
        assertEquals(Kind.Refused, e.kind(), e::getMessage);
        for (String words :
                List.of("4 times in a row", "client-output-buffer-limit replica of " + cluster.source.address())) {
            assertTrue(e.getMessage().contains(words), e::getMessage);
        }
        assertFalse(e.getMessage().contains("user request"), e::getMessage);
        assertEquals(ThreePrimaries.OF_SOURCE, cluster.own(cluster.source).slots());
        assertFalse(active(cluster.target));
    }

    /**
     * Redis 8.8 reports no keys for a slot without an owner, unless the slot is open for a migration. The operator
     * therefore opens the slot to count its keys, and must close it again.
     */
    @Test
    void keys_of_a_slot_that_nobody_owns_are_counted_and_the_slot_is_closed_again() throws Exception {
        cluster.fill(SlotRanges.of(7, 7), 3, 10);
        cluster.servers().forEach(server -> cluster.tell(server, "CLUSTER", "DELSLOTS", "7"));
        assertEquals(0, servers.keysInSlot(cluster.source.endpoint(), 7));
        assertEquals(3, servers.keysInUnownedSlot(cluster.source.endpoint(), 7));
        assertEquals(0, servers.keysInUnownedSlot(cluster.target.endpoint(), 7));
        KeyByKey.assertNothingOpen(cluster);
    }
}
