package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lists which slots are to migrate to which primaries, and which slots fit nowhere.
 *
 * @param incoming the bytes that each target node receives
 * @param unplaced the bytes for which no target was found
 */
public record SlotPlan(List<Transfer> transfers, Map<NodeId, Long> incoming, long unplaced, SlotRanges unplacedSlots) {
    public static SlotPlan of(List<Transfer> transfers, Map<NodeId, Inventory> counted) {
        Map<NodeId, Long> incoming = new TreeMap<>();
        transfers.forEach(t -> incoming.merge(
                t.to(),
                Optional.ofNullable(counted.get(t.from()))
                        .map(i -> i.bytes(t.slots()))
                        .orElse(0L),
                Long::sum));
        return new SlotPlan(List.copyOf(transfers), incoming, 0, SlotRanges.NONE);
    }
}
