package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.slots.KeyLoss;

/**
 * A server's memory, in bytes.
 *
 * @param dataset   what the keys take
 * @param used      all that the allocator gave out
 * @param limit     {@code maxmemory}; 0 is no limit
 * @param evictable which share of the keys it may evict when it is full, by its policy: from 0, none, to 1, all of them
 */
public record Memory(long dataset, long used, long limit, double evictable) {
    /** Slots take so many times their bytes at the server that takes them. */
    public static final double OVERHEAD = 1.1;
    /** The same where it evicts: it would drop keys in silence (measured: 71,070 of 99,981 keys lost on a full one). */
    public static final double BELOW_EVICTION = 1.25;

    /**
     * What slots may fill where keys may be lost. A server that evicts nothing refuses every write when it is full, so a tenth is left to
     * clients, which write what they miss.
     */
    public long fillable(KeyLoss allowed) {
        return allowed == KeyLoss.DROPPED && evictable == 0 ? limit / 10 * 9 : limit;
    }

    /** Returns the memory of the same server when it has no keys. */
    public Memory withoutData() {
        return new Memory(0, Math.max(0, used - dataset), limit, evictable);
    }

    /** Is there room for new keys of so many bytes if others may be evicted for them? */
    public boolean takesByEvicting(long bytes) {
        return limit == 0 || evictable == 1 || used + bytes <= limit + (long) (dataset * evictable);
    }
}
