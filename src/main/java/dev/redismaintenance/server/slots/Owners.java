package dev.redismaintenance.server.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.slots.OpenSlot;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.List;

/** Who owns slots, in the eyes of the two servers between which they move? Never one of them alone. */
public record Owners(SlotRanges source, SlotRanges target) {

    public static Owners look(Line source, NodeId from, Line target, NodeId to) throws ServerException {
        List<NodeRow> one = Answers.nodes(source);
        List<NodeRow> other = Answers.nodes(target);
        return new Owners(slotsOf(one, from).common(slotsOf(other, from)), slotsOf(one, to).common(slotsOf(other, to)));
    }

    /** Both say that the source owns these. */
    public SlotRanges atSource(SlotRanges slots) {
        return source.common(slots);
    }

    /** Both say that the target owns these. */
    public SlotRanges atTarget(SlotRanges slots) {
        return target.common(slots);
    }

    /** Somebody else's, or the two do not agree. */
    public SlotRanges elsewhere(SlotRanges slots) {
        return slots.minus(source).minus(target);
    }

    /** Returns the slots that are MIGRATING or IMPORTING on this node. */
    public static SlotRanges openSlots(NodeRow row) {
        return SlotRanges.of(row.openSlots().stream().map(text -> OpenSlot.parse(row.id(), text).slot()).toList());
    }

    public static SlotRanges slotsOf(List<NodeRow> rows, NodeId id) {
        return rows.stream().filter(row -> row.id().equals(id)).map(NodeRow::slots).findFirst().orElse(SlotRanges.NONE);
    }
}
