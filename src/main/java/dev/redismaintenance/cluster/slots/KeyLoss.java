package dev.redismaintenance.cluster.slots;

/** The keys that may be lost when slots move to a server without enough memory. Each level includes the earlier ones. */
public enum KeyLoss {
    NONE,
    /** Keys that a full server evicts by its own policy. */
    EVICTED,
    /** Evicted keys, and also migrated keys for which the target has no room. */
    DROPPED
}
