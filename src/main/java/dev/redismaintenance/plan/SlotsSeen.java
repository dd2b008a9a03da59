package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What this process knows of the slots of a maintenance beyond the cluster's view. Lost with the process, and found again by
 * looking.
 *
 * @param working what a worker is doing right now
 * @param counted by node, what its slots were found to hold
 * @param failure why the last work came to nothing, while it is not to be tried again yet
 * @param left    slots that somebody else has left half-way: nothing has become of them for a while
 * @param delivered what the worker has moved, since it last moved one of those slots again
 * @param unsaved the servers that have not saved since slots moved; unlike the rest, this is stored
 */
public record SlotsSeen(Optional<Working> working, Map<NodeId, Inventory> counted, Optional<Failure> failure, SlotRanges left,
        List<Transfer> delivered, PendingSaves unsaved) {
    public static final SlotsSeen NOTHING = new SlotsSeen(Optional.empty(), Map.of(), Optional.empty(), SlotRanges.NONE);

    /**
     * @param transfers what is being moved; empty while slots are counted
     * @param bytes     that have to move in all
     * @param moved     bytes that have arrived
     * @param millis    since it began
     */
    public record Working(List<Transfer> transfers, long bytes, long moved, long millis) {
        public Working {
            transfers = List.copyOf(transfers);
        }

        public boolean counting() {
            return transfers.isEmpty();
        }
    }

    /** @param outOfMemory the target had no room: another plan may help, the same one will not */
    public record Failure(boolean outOfMemory, String message) {
    }

    public SlotsSeen {
        counted = Map.copyOf(counted);
        delivered = List.copyOf(delivered);
    }

    public SlotsSeen(Optional<Working> working, Map<NodeId, Inventory> counted, Optional<Failure> failure, SlotRanges left) {
        this(working, counted, failure, left, List.of());
    }

    public SlotsSeen(Optional<Working> working, Map<NodeId, Inventory> counted, Optional<Failure> failure, SlotRanges left,
            List<Transfer> delivered) {
        this(working, counted, failure, left, delivered, PendingSaves.NONE);
    }

    public SlotsSeen with(PendingSaves saves) {
        return new SlotsSeen(working, counted, failure, left, delivered, saves);
    }

    public SlotsSeen with(SlotRanges leftHalfWay) {
        return new SlotsSeen(working, counted, failure, leftHalfWay, delivered, unsaved);
    }

    public boolean moving() {
        return working.filter(w -> !w.counting()).isPresent();
    }
}
