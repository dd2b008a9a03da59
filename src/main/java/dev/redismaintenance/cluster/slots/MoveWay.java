package dev.redismaintenance.cluster.slots;

/** How a server lets slots move to another primary. {@code NodeReport.wayTo} chooses between two servers. */
public enum MoveWay {
    /** {@code CLUSTER MIGRATESLOTS} on the source (Valkey 9): the servers move whole ranges, keys never lie half here, half there. */
    ATOMIC_FROM_SOURCE("the servers' own atomic migration (CLUSTER MIGRATESLOTS)"),
    /** {@code CLUSTER MIGRATION IMPORT} on the target (Redis 8.4). */
    ATOMIC_FROM_TARGET("the servers' own atomic migration (CLUSTER MIGRATION)"),
    /** {@code SETSLOT} and {@code MIGRATE}: all servers. */
    KEY_BY_KEY("key by key (MIGRATE)");

    private final String words;

    MoveWay(String words) {
        this.words = words;
    }

    public String words() {
        return words;
    }

    public boolean atomic() {
        return this != KEY_BY_KEY;
    }

    /** Do the function libraries of the source come along? Each Redis task begins with them. */
    public boolean bringsLibraries() {
        return this == ATOMIC_FROM_TARGET;
    }
}
