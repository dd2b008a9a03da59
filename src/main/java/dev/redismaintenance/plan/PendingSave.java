package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import java.util.OptionalLong;

/**
 * Records that the RDB file of a server is older than a slot migration. The record is stored before the first key
 * moves, so that it survives the operator process.
 *
 * @param holds whether the maintenance must not go on without this save, because the moved keys were on a disk before
 *     and are on none now. Any other save is only tried
 * @param savesBefore how many saves the server had begun when the migration was first seen to be over. Only a later
 *     save has all keys
 * @param attempts how often the operator has asked the server to save, up to {@link #MOST_ATTEMPTS}
 */
public record PendingSave(NodeId node, boolean holds, OptionalLong savesBefore, int attempts) {
    static final int MOST_ATTEMPTS = 3;

    static PendingSave of(NodeId node, boolean holds) {
        return new PendingSave(node, holds, OptionalLong.empty(), 0);
    }

    PendingSave after(long saves) {
        return new PendingSave(node, holds, OptionalLong.of(saves), 0);
    }

    PendingSave attempted() {
        return new PendingSave(node, holds, savesBefore, Math.min(attempts + 1, MOST_ATTEMPTS));
    }
}
