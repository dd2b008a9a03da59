package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * May slots go this way between two servers, beside the other orders that this operator has at work there? A Valkey refuses
 * {@code SETSLOT} while it is at an atomic migration, and that while it has a slot open (measured, 9.1.2): after an upgrade of some nodes there may be
 * orders of both kinds. And a Redis is at one atomic task at a time, whether it takes or gives (server's code, 8.4).
 *
 * <p>Key by key, a source gives slots to one target at a time. Two targets can raise their config epochs to the same number, and the one
 * that then raises it again tells nobody (clusterHandleConfigEpochCollision). If it dies before its replica has heard of that, the other
 * primaries deny that replica their votes for good (measured, redis 7.0).
 *
 * <p>No slot is moved by two orders at once: several maintenances may want to finish the same ones that somebody has left half-way, and two movers can
 * leave a slot without an owner (measured, redis 8.0). For any number of threads.
 */
final class WaysInUse {
    private final Map<Transfer, MoveWay> used = new HashMap<>();

    /** True until {@link #ended}; else it has to ask again. */
    synchronized boolean begins(Transfer transfer, MoveWay way) {
        boolean free = used.entrySet().stream().filter(e -> meet(e.getKey(), transfer))
                .allMatch(e -> e.getValue() == way && together(way, e.getKey(), transfer)
                        && !e.getKey().slots().intersects(transfer.slots()));
        if (free) {
            used.put(transfer, way);
        }
        return free;
    }

    synchronized void ended(Transfer transfer) {
        used.remove(transfer);
    }

    private static boolean together(MoveWay way, Transfer one, Transfer other) {
        return switch (way) {
            case ATOMIC_FROM_SOURCE -> true;
            case ATOMIC_FROM_TARGET -> false;
            case KEY_BY_KEY -> one.to().equals(other.to());
        };
    }

    private static boolean meet(Transfer one, Transfer other) {
        Set<NodeId> both = Set.of(one.from(), one.to());
        return both.contains(other.from()) || both.contains(other.to());
    }
}
