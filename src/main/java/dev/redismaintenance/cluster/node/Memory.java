package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.slots.KeyLoss;

/**
 * A server's memory, in bytes.
 *
 * @param dataset   what the keys take
 * @param used      all that the allocator gave out
 * @param limit     {@code maxmemory}; 0 is no limit
 * @param evictable which share of the keys it may evict when it is full, by its policy: from 0, none, to 1, all of them
 * @param backlogToFill what its replication backlog will still take; 0 if it keeps none
 */
public record Memory(long dataset, long used, long limit, double evictable, long backlogToFill) {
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

    /**
     * Returns what the server uses once its backlog is full. Keys that arrive fill the backlog too, and it counts against
     * {@code maxmemory} (measured, Valkey 9.1: 320 of 688 keys evicted, although the slots fitted beside {@code used_memory}).
     */
    public long withFullBacklog() {
        return used + backlogToFill;
    }

    /** Returns the memory of the same server when it has begun a backlog of this size, unless it is filling one already. */
    public Memory withBacklog(long size) {
        return backlogToFill > 0 ? this : new Memory(dataset, used, limit, evictable, size);
    }

    /** Returns the memory of the same server when it has no keys. */
    public Memory withoutData() {
        return new Memory(0, Math.max(0, used - dataset), limit, evictable, backlogToFill);
    }

    /** Is there room for new keys of so many bytes if others may be evicted for them? */
    public boolean takesByEvicting(long bytes) {
        return limit == 0 || evictable == 1 || withFullBacklog() + bytes <= limit + (long) (dataset * evictable);
    }
}
