package dev.redismaintenance.server.atomic;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;

/**
 * Which slots does the next atomic job carry?
 *
 * <p>At the end of each job a Valkey source takes no writes until it has handed the slots over and deleted their keys on its main thread
 * (server's code, 9.1.2), which takes longer with more keys. A Redis deletes them in a thread of its own: with 110,000 keys in one task it
 * took no writes for 6 ms (measured, 8.8). Each further job costs another fork, for which Valkey waits until its next timer
 * tick of 100 ms (measured, 9.1.2). A job that failed is tried again with half as much.
 */
public final class JobSize {
    public static final long KEYS = 40_000;
    /** Of what a forked process copies, and what is lost with a job that fails. */
    static final long BYTES = 256L << 20;
    static final long BYTES_OF_REDIS = 1L << 30;
    private static final int SMALLEST = 12;

    private final long mostKeys;
    private final long mostBytes;
    private int halved;

    private JobSize(long mostKeys, long mostBytes) {
        this.mostKeys = mostKeys;
        this.mostBytes = mostBytes;
    }

    static JobSize ofValkey() {
        return new JobSize(KEYS, BYTES);
    }

    static JobSize ofRedis() {
        return new JobSize(Long.MAX_VALUE, BYTES_OF_REDIS);
    }

    void failed() {
        halved = Math.min(SMALLEST, halved + 1);
    }

    void carried() {
        halved = Math.max(0, halved - 1);
    }

    /** The first of the slots, as many as go into one job. A slot is never cut: one that holds more is a job of its own. */
    SlotRanges next(SlotRanges left, Inventory inventory) {
        long keys = mostKeys >> halved;
        long bytes = mostBytes >> halved;
        List<Integer> chosen = new ArrayList<>();
        for (PrimitiveIterator.OfInt slots = left.stream().iterator(); slots.hasNext(); ) {
            int slot = slots.nextInt();
            keys -= inventory.keys(slot);
            bytes -= inventory.bytes(slot);
            if ((keys < 0 || bytes < 0) && !chosen.isEmpty()) {
                break;
            }
            chosen.add(slot);
        }
        return SlotRanges.of(chosen);
    }
}
