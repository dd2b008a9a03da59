package dev.redismaintenance.server.atomic;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.text.BacklogText;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.slots.Databases;
import dev.redismaintenance.server.slots.SlotCount;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.List;

/**
 * Can the target take these slots without losing anything, and did it? Atomic migration does not look: a target that drops keys to
 * make room reports {@code success} (measured, Valkey 9.1: 71,070 of 99,981 keys gone; Redis 8.8: 10,067).
 *
 * <p>Before: no slot is half-way in a key-by-key move on either side (the source then refuses every job, and the target fails them
 * later: measured), and below {@code maxmemory} there is room for the bytes and a margin, which is looked at again before each job: a
 * quarter where it would drop keys, a tenth with {@code noeviction}. There a Valkey's job that finds no room is rolled back; a Redis's ends
 * well, above the limit, and from then on clients cannot write (measured, 8.8).
 * After each job: no key was evicted meanwhile, and the keys are there, but for those that expired or a tenth that clients may have
 * deleted. Where keys may be lost, a target that evicts has room for as much as it may evict, and nothing is asked afterwards.
 */
final class TargetGuard {
    private static final int MAY_BE_DELETED = 10;
    private static final long FEW = 100;

    private final Line source;
    private final Line target;
    private final KeyLoss allowed;
    private final long evicted;
    private long expired;

    private TargetGuard(Line source, Line target, KeyLoss allowed, long evicted, long expired) {
        this.allowed = allowed;
        this.source = source;
        this.target = target;
        this.evicted = evicted;
        this.expired = expired;
    }

    /** Refuses what cannot end well, before anything has moved. */
    static TargetGuard before(Line source, Line target, SlotRanges slots, Inventory inventory, KeyLoss allowed) throws ServerException {
        refuseHalfWay(source);
        refuseHalfWay(target);
        Databases.of(source).requireAlsoAt(target);
        InfoText info = Answers.memory(target);
        requireRoom(target, info, inventory.bytes(slots), allowed);
        return new TargetGuard(source, target, allowed, number(info, "evicted_keys"), expired(source) + number(info, "expired_keys"));
    }

    /** Is there still room for the next job? Others may be moving slots there too. */
    void requireRoom(long bytes) throws ServerException {
        requireRoom(target, Answers.memory(target), bytes, allowed);
    }

    static void requireRoom(Line target, InfoText info, long bytes, KeyLoss allowed) throws ServerException {
        long limit = info.memory().fillable(allowed);
        String policy = info.field("maxmemory_policy").orElse("");
        boolean evicts = !policy.equals("noeviction");
        // no more than the gate CapacityAvailable asks for: what it lets pass would be refused here again and again
        long needed = (long) (bytes * (evicts ? Memory.BELOW_EVICTION : Memory.OVERHEAD));
        long room = limit - info.memory().withFullBacklog();
        boolean byEvicting = allowed != KeyLoss.NONE && info.memory().takesByEvicting(needed);
        if (limit > 0 && needed > room && !byEvicting) {
            throw new ServerException(Kind.OutOfMemory, target.server() + " has room for " + Bytes.text(Math.max(0, room))
                    + " below its maxmemory" + BacklogText.growth(info.memory().backlogToFill()) + ", but needs " + Bytes.text(needed)
                    + " for the " + Bytes.text(bytes) + " that move there"
                    + (evicts ? "; with maxmemory-policy " + policy + " it would evict keys" : "")
                    + ": raise its maxmemory, or move fewer slots there");
        }
    }

    /** @param left how many keys the slots held when their job began */
    long after(SlotRanges slots, long left) throws ServerException {
        long arrived = SlotCount.sum(target, slots);
        if (allowed != KeyLoss.NONE) {
            return arrived;
        }
        InfoText info = Answers.info(target, "memory", "stats", "keyspace");
        long dropped = number(info, "evicted_keys") - evicted;
        if (dropped > 0) {
            throw new ServerException(Kind.OutOfMemory, target.server() + " has evicted " + dropped + " keys (maxmemory-policy "
                    + info.field("maxmemory_policy").orElse("unknown") + ") while slots were moving there: raise its maxmemory");
        }
        if (arrived < left - left / MAY_BE_DELETED - FEW) {
            long all = expired(source) + number(info, "expired_keys");
            long gone = all - expired;
            expired = all;
            if (arrived < left - left / MAY_BE_DELETED - FEW - gone) {
                throw new ServerException(Kind.Refused, "slots " + slots + " held " + left + " keys on " + source.server() + " when their move to "
                        + target.server() + " began, and " + arrived + " are there now; " + gone + " have expired");
            }
        }
        return arrived;
    }

    private static void refuseHalfWay(Line line) throws ServerException {
        List<String> open = Answers.nodes(line).stream().filter(NodeRow::myself).flatMap(row -> row.openSlots().stream()).sorted().toList();
        if (!open.isEmpty()) {
            throw new ServerException(Kind.Refused, line.server() + " has open slots of a key-by-key migration (" + String.join(" ", open)
                    + "), which prevent an atomic migration: complete or close them first");
        }
    }

    private static long expired(Line line) throws ServerException {
        return number(Answers.info(line, "memory", "stats", "keyspace"), "expired_keys");
    }

    private static long number(InfoText info, String name) {
        return info.number(name).orElse(0L);
    }
}
