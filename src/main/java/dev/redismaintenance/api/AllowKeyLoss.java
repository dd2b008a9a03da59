package dev.redismaintenance.api;

/** Says whether keys may be lost when slots must move and no other primary has room for them. */
public enum AllowKeyLoss {
    Never,
    /**
     * Slots may move to a full primary whose {@code maxmemory-policy} evicts keys. That primary evicts keys to make
     * room.
     */
    Evict,
    /** Like {@code Evict}. In addition, a slot moves without its keys if the target primary has no room for them. */
    Drop
}
