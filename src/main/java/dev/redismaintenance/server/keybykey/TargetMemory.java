package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.text.BacklogText;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.Optional;

/**
 * Has the target room for what comes next? Bytes on the source times {@link Memory#BELOW_EVICTION} have to fit below {@code maxmemory},
 * under each {@code maxmemory-policy}: one that evicts would take the keys and throw others away (measured: 71,070 of 99,981 keys lost),
 * one that does not would stop in the middle of a slot. Where there is room for {@link #PLENTY}, {@link #AHEAD} goes before it is asked
 * again, since few slots may go at a time and each question is a round trip in which none goes; others may be writing there, too. A target
 * that began to evict during the move is told then.
 *
 * <p>Where keys may be lost, a target that evicts has room for as much as it may evict.
 */
final class TargetMemory {
    static final long AHEAD = 2 << 20;
    static final long PLENTY = 16 * AHEAD;

    private final Line target;
    private final KeyLoss allowed;
    private final long evictedBefore;
    /** Bytes that may go before the next question; negative before the first, so that a slot without keys does not go unasked. */
    private long ahead = -1;

    TargetMemory(Line target, KeyLoss allowed) throws ServerException {
        this.target = target;
        this.allowed = allowed;
        this.evictedBefore = evicted(look());
    }

    private InfoText look() throws ServerException {
        return Answers.memory(target);
    }

    /** Empty when they fit, and they count as gone there; else why not, with the way out. */
    Optional<ServerException> lacksRoomFor(long bytes) throws ServerException {
        if (bytes > ahead) {
            InfoText info = look();
            Optional<ServerException> full = lacksRoomFor(bytes, info);
            if (full.isPresent()) {
                return full;
            }
            ahead = lacksRoomFor(bytes + PLENTY, info).isEmpty() ? Math.max(bytes, AHEAD) : bytes;
        }
        ahead -= bytes;
        return Optional.empty();
    }

    /** Empty unless it has begun to evict, or is over its maxmemory by now. */
    Optional<ServerException> isFull() throws ServerException {
        return allowed == KeyLoss.NONE ? lacksRoomFor(0, look()) : Optional.empty();
    }

    private Optional<ServerException> lacksRoomFor(long bytes, InfoText info) {
        long needed = (long) (bytes * Memory.BELOW_EVICTION);
        if (allowed != KeyLoss.NONE && info.memory().takesByEvicting(needed)) {
            return Optional.empty();
        }
        long evicted = allowed == KeyLoss.NONE ? evicted(info) - evictedBefore : 0;
        long used = info.memory().withFullBacklog();
        long most = info.memory().fillable(allowed);
        String policy = info.field("maxmemory_policy").orElse("");
        if (evicted > 0) {
            return Optional.of(full(target.server() + " has evicted " + evicted + " keys since slots began to move to it (maxmemory "
                    + Bytes.text(most) + ", " + policy + "): raise its maxmemory, or choose another target"));
        }
        return most == 0 || used + needed <= most ? Optional.empty() : Optional.of(full(target.server() + " has no room for the next slots: they need "
                + Bytes.text(needed) + " (" + Bytes.text(bytes) + " and a margin), and it uses " + Bytes.text(used) + " of " + Bytes.text(most)
                + BacklogText.growth(info.memory().backlogToFill()) + " (maxmemory, " + policy
                + "): raise its maxmemory, or choose another target"));
    }

    private static long evicted(InfoText info) {
        return info.number("evicted_keys").orElse(0L);
    }

    private static ServerException full(String words) {
        return new ServerException(Kind.OutOfMemory, words);
    }
}
