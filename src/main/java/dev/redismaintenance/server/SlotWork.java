package dev.redismaintenance.server;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Work on slots that takes as long as there is data. Done by a worker thread, never by a turn of the loop; it may be cut
 * anywhere, and what it leaves is seen at the next look.
 */
public interface SlotWork {

    /** Counts keys and bytes of a primary's slots; where slots move key by key, or servers drop keys, it looks at every key. Reads only. */
    Inventory count(Endpoint server, NodeId node, SlotRanges slots, Listener listener) throws ServerException;

    /** Counts for a move that goes key by key, whichever other way the server knows. */
    Inventory countEveryKey(Endpoint server, NodeId node, SlotRanges slots, Listener listener) throws ServerException;

    /**
     * Moves the slots of one transfer; what has already moved, or is half-way between the two, is gone on with. Returns when all
     * are the target's, or soon after {@link Listener#stopped()}, with no slot left half-way.
     *
     * @throws ServerException when it cannot go on; slots may then be half-way, and the same order goes on with them
     */
    void move(Order order, Listener listener) throws ServerException;

    /** Has a server begin a background save, and returns at once. */
    void startSave(Endpoint server) throws ServerException;

    /**
     * @param witnesses the other primaries, which are told the new owner
     * @param inventory what the slots hold, where it was counted
     * @param allowed   which keys may be lost where the target has no room for them
     * @param mayFork   false where the source has no room for an atomic migration: the slots go key by key
     * @param members   all nodes that the operator can reach
     */
    record Order(Transfer transfer, Endpoint source, Endpoint target, List<Endpoint> witnesses, Optional<Inventory> inventory,
                 KeyLoss allowed, boolean mayFork, Map<NodeId, Endpoint> members) {
        public Order {
            witnesses = List.copyOf(witnesses);
            members = Map.copyOf(members);
        }

        public Order(Transfer transfer, Endpoint source, Endpoint target, List<Endpoint> witnesses, Optional<Inventory> inventory,
                     KeyLoss allowed, boolean mayFork) {
            this(transfer, source, target, witnesses, inventory, allowed, mayFork, Map.of());
        }
    }

    /** How the work is followed and stopped. Called from the worker's threads. */
    interface Listener {
        /** True once the work is to come to an end. */
        boolean stopped();

        /** These slots belong to the target now. */
        void moved(SlotRanges slots, long keys, long bytes);

        /** So many keys were deleted, since there was no room for them. */
        default void dropped(long keys) {
            // only where the order allows it
        }
    }
}
