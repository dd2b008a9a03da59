package dev.redismaintenance.cluster.node;

/** What the operator does about a {@link ServerFault}. */
public enum Precaution {
    KEY_BY_KEY("Slots move key by key from and to this server."),
    KEY_BY_KEY_WITH_MIN_REPLICAS("Slots move key by key to this server if it has `min-replicas-to-write`."),
    STREAMS_KEY_BY_KEY("Slots that hold a stream move key by key."),
    NO_MOVE_UNDER_MSETEX("No slot leaves this server while the statistics of a server show `MSETEX`. "
            + "Its keys in slots that it does not own are never deleted."),
    COMPARE_LISTPACKS(
            "No slot moves between this server and a version without the fault, unless the target validates listpacks."),
    NO_FOREIGN_LISTPACKS("This server takes no slots from a version that writes listpacks differently."),
    NO_PROMOTION_WITH_SLOT_STATS("This server is not promoted while `cluster-slot-stats-enabled` is `yes`."),
    NO_FAILOVER_WHILE_LOADING("A failover waits until this replica has loaded its copy."),
    MERGED_RANGES("The operator never sends adjacent ranges."),
    GATHER_REPLICAS("After a failover, the operator sends each replica to the new primary."),
    RESET_BEFORE_JOINING("The operator resets a replica before it joins another shard."),
    AWAIT_SYNC("The operator promotes a replica only when it is in sync."),
    NONE("Nothing, because no answer of a server shows it. Update the servers.");

    private final String sentence;

    Precaution(String sentence) {
        this.sentence = sentence;
    }

    public String sentence() {
        return sentence;
    }
}
