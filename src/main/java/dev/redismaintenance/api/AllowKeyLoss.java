package dev.redismaintenance.api;

/** Says whether keys may be lost when slots must move and no other primary has room for them. */
public enum AllowKeyLoss {
    Never,
    /** Primaries that are full take slots too where they evict keys, and evict by their own policy. */
    Evict,
    /** In addition, slots for which a primary has no room move there without their keys. */
    Drop
}
