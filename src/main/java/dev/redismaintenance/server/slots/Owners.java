package dev.redismaintenance.server.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.List;

/** Who owns slots, in the eyes of the two servers between which they move? Never one of them alone. */
public final class Owners {
    private final SlotRanges source;
    private final SlotRanges target;

    private Owners(SlotRanges source, SlotRanges target) {
        this.source = source;
        this.target = target;
    }

    public static Owners look(Line source, NodeId from, Line target, NodeId to) throws ServerException {
        List<NodeRow> one = Answers.nodes(source);
        List<NodeRow> other = Answers.nodes(target);
        return new Owners(of(one, from).common(of(other, from)), of(one, to).common(of(other, to)));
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

    private static SlotRanges of(List<NodeRow> rows, NodeId id) {
        return rows.stream().filter(row -> row.id().equals(id)).map(NodeRow::slots).findFirst().orElse(SlotRanges.NONE);
    }
}
