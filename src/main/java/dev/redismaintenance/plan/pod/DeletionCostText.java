package dev.redismaintenance.plan.pod;

import dev.redismaintenance.plan.Situation;

/** Explains why a pod must not stop. The text completes a message like "pod a must not stop yet, because ...". */
public final class DeletionCostText {

    private DeletionCostText() {}

    public static String of(Situation s, DeletionCost cost) {
        return switch (cost) {
            case NOTHING, COPY -> "it returns to service";
            case VOLUME -> "its shard has no primary that serves and stays";
            case WRITES -> "min-replicas-to-write needs it";
            case PRIMARY_CRASH ->
                DeletionCost.endangeredPrimary(s).orElseThrow().name()
                        + " has failed to write to its disk, and has no other replica. Repair that, and run BGSAVE on it";
            case ELECTION -> "it is a primary";
            case LAST_COPY -> "it may be the last copy of its shard";
            case UNKNOWN -> "no answer shows that its shard is served elsewhere";
        };
    }
}
