package dev.redismaintenance.server.atomic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.Inventory.Content;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobSizeTest {
    private static final SlotRanges SLOTS = SlotRanges.of(0, 999);
    private final JobSize size = JobSize.ofValkey();

    private static Inventory inventory(long keys, long bytes) {
        Map<Integer, Content> slots = new HashMap<>();
        SLOTS.stream().forEach(slot -> slots.put(slot, new Content(keys, bytes)));
        return new Inventory(new NodeId("0".repeat(40)), SLOTS, slots, false, List.of(), Set.of());
    }

    @Test
    void a_job_carries_so_many_keys_or_so_many_bytes_and_what_is_left_is_the_last_one() {
        assertEquals(SlotRanges.of(0, 399), size.next(SLOTS, inventory(100, 1)));
        assertEquals(SlotRanges.of(0, 255), size.next(SLOTS, inventory(1, 1 << 20)));
        assertEquals(SlotRanges.of(800, 999), size.next(SlotRanges.of(800, 999), inventory(100, 1)));
    }

    @Test
    void a_slot_that_holds_more_goes_alone() {
        assertEquals(SlotRanges.of(0, 0), size.next(SLOTS, inventory(JobSize.KEYS + 1, 1)));
        assertEquals(SlotRanges.of(0, 0), size.next(SLOTS, inventory(1, JobSize.BYTES + 1)));
    }

    /** It deletes what it has given in a thread of its own. */
    @Test
    void a_redis_gives_any_number_of_keys_at_once() {
        assertEquals(SLOTS, JobSize.ofRedis().next(SLOTS, inventory(1_000_000, 1)));
        assertEquals(SlotRanges.of(0, 0), JobSize.ofRedis().next(SLOTS, inventory(1, JobSize.BYTES_OF_REDIS)));
    }

    @Test
    void after_a_failure_a_job_carries_half_until_one_has_ended_well() {
        size.failed();
        assertEquals(SlotRanges.of(0, 199), size.next(SLOTS, inventory(100, 1)));
        size.carried();
        assertEquals(SlotRanges.of(0, 399), size.next(SLOTS, inventory(100, 1)));
        IntStream.range(0, 100).forEach(i -> size.failed());
        assertEquals(SlotRanges.of(0, 0), size.next(SLOTS, inventory(100, 1)));
    }
}
