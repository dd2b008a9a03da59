package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.SlotJob;
import java.util.Map;
import java.util.Optional;

/**
 * What the gates have to know of slots on their way.
 *
 * @param incoming by node, the bytes that the change brings to it
 * @param unplaced bytes that have to go and for which no node has room
 * @param ours     slots that this maintenance has told to go, or is to tell: half-way, or in a job, they are its own business
 * @param left     slots that somebody has left half-way: nothing has become of them for a while
 * @param allowed  which keys may be lost for want of room
 * @param sending  by node, the memory that it takes beside its data while it sends them
 * @param home     the node in maintenance: whatever goes there returns
 */
public record Moving(Map<NodeId, Long> incoming, long unplaced, SlotRanges ours, SlotRanges left, KeyLoss allowed,
                     Map<NodeId, Long> sending, Optional<NodeId> home) {
    public Moving {
        incoming = Map.copyOf(incoming);
        sending = Map.copyOf(sending);
    }

    Room.Data to(NodeId taker) {
        return home.filter(taker::equals).isPresent() ? Room.Data.OWN : Room.Data.OF_OTHERS;
    }

    boolean isOurs(SlotJob job) {
        return job.slots().minus(ours).isEmpty();
    }
}
