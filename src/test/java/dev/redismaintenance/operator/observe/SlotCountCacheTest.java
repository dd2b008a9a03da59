package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SlotCountCacheTest {
    private static final NodeId NODE = new NodeId("a".repeat(40));
    private static final SlotRanges SLOTS = SlotRanges.of(0, 99);
    private static final Step.CountSlots STEP = new Step.CountSlots(Map.of(NODE, SLOTS));

    private final Queue<Runnable> background = new ArrayDeque<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private Optional<ServerException> failure = Optional.empty();
    private final SlotCountCache counts =
            new SlotCountCache(new TenSeconds(), background::add, () -> now, Duration.ofMillis(1));

    private final class TenSeconds implements SlotWork {
        @Override
        public Inventory count(Endpoint server, NodeId node, SlotRanges slots, Listener listener)
                throws ServerException {
            now = now.plusSeconds(10);
            if (failure.isPresent()) {
                throw failure.get();
            }
            return new Inventory(node, slots, Map.of(), true, List.of(), Set.of());
        }

        @Override
        public Inventory countEveryKey(Endpoint server, NodeId node, SlotRanges slots, Listener listener)
                throws ServerException {
            return count(server, node, slots, listener);
        }

        @Override
        public void move(Order order, Listener listener) {
            throw new AssertionError("a preview has moved slots");
        }

        @Override
        public void startSave(Endpoint server) {
            throw new AssertionError("a preview has saved");
        }
    }

    private SlotsSeen ask(SlotsSeen known) {
        return counts.add(
                STEP,
                new Observation(
                        null,
                        Situation.NOTHING_SEEN.with(known),
                        Map.of(),
                        Map.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Copies.NONE,
                        Optional.empty(),
                        null));
    }

    private SlotsSeen countInBackground() {
        assertTrue(ask(SlotsSeen.NOTHING).working().isPresent());
        assertTrue(ask(SlotsSeen.NOTHING).working().isPresent());
        assertEquals(1, background.size());
        background.remove().run();
        now = now.plusSeconds(30);
        return ask(SlotsSeen.NOTHING);
    }

    @Test
    void a_slow_count_runs_once_in_the_background_and_is_used_for_a_hundred_times_as_long() {
        assertEquals(Set.of(NODE), countInBackground().counted().keySet());

        now = now.plusSeconds(960);
        assertEquals(Set.of(NODE), ask(SlotsSeen.NOTHING).counted().keySet());
        now = now.plusSeconds(10);
        assertTrue(ask(SlotsSeen.NOTHING).working().isPresent());
    }

    @Test
    void a_count_that_the_planner_rejects_is_repeated() {
        assertTrue(ask(countInBackground()).working().isPresent());
    }

    @Test
    void a_failure_is_reported_once_and_the_next_check_counts_again() {
        failure = Optional.of(new ServerException(ServerException.Kind.Unreachable, "no answer"));

        assertEquals("no answer", countInBackground().failure().orElseThrow().message());
        assertEquals(Optional.empty(), ask(SlotsSeen.NOTHING).failure());
        assertEquals(1, background.size());
    }
}
