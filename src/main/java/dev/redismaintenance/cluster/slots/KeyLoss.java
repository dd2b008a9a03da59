package dev.redismaintenance.cluster.slots;

/** Which keys may be lost where slots move and there is no room for them? Each allows what those before it do. */
public enum KeyLoss {
    NONE,
    /** Those that a full server evicts by its own policy. */
    EVICTED,
    /** Also those that moved and found no room. */
    DROPPED
}
