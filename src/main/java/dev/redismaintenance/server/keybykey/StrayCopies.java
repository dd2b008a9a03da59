package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.slots.Owners;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies of moved keys on a node that has neither given nor taken them. A replica that takes over from a target while slots are being closed may have
 * heard of the keys and not of the slots: it never owns them, and a Redis keeps such keys for good, where no client reaches them. When it restarts it takes their
 * slots for half-way (measured, 7.0 and 8.0).
 *
 * <p>They are deleted when the slots have arrived, and only what is certainly a copy; all else stays:
 * <ol>
 * <li>source, target and every other primary say that the slot is the target's, and none of them has it open. One that does not answer might say
 * something else, so then nothing is deleted;</li>
 * <li>the target has the key. One that only the other node has may be the last: of a half-way slot of which both ends were failed over;</li>
 * <li>the node lets itself be asked only while it is IMPORTING, so the slot is opened and closed in the same write that deletes, a small one:
 * a worker that is killed cannot leave it open.</li>
 * </ol>
 */
final class StrayCopies {
    private static final int AT_ONCE = 100;

    private final Line source;
    private final Line target;
    private final Transfer transfer;

    StrayCopies(Line source, Line target, Transfer transfer) {
        this.source = source;
        this.target = target;
        this.transfer = transfer;
    }

    /** @param others all other primaries */
    void clear(List<Fan> others) throws ServerException {
        List<Line> found = new ArrayList<>();
        for (Fan other : others) {
            if (other.keepsKeysOfOthers() && !UnownedSlotKeys.at(other.first()).count(transfer.slots()).isEmpty()) {
                found.add(other.first());
            }
        }
        if (found.isEmpty()) {
            return;
        }
        SlotRanges arrived = arrived(source).common(arrived(target));
        for (Fan other : others) {
            arrived = arrived.common(arrived(other.first()));
        }
        for (Line node : found) {
            UnownedSlotKeys keys = UnownedSlotKeys.at(node);
            for (int slot : keys.count(arrived).keySet()) {
                clear(node, slot, keys.keys(slot));
            }
        }
    }

    /** Those of the slots that are the target's and not open, if one asks this node. */
    private SlotRanges arrived(Line node) throws ServerException {
        return arrived(Answers.nodes(node));
    }

    private SlotRanges arrived(List<NodeRow> rows) {
        SlotRanges slots = SlotRanges.NONE;
        SlotRanges open = SlotRanges.NONE;
        for (NodeRow row : rows) {
            if (row.id().equals(transfer.to())) {
                slots = row.slots();
            }
            open = open.plus(Owners.openSlots(row));
        }
        return transfer.slots().common(slots).minus(open);
    }

    /**
     * As {@link #arrived}, and the node itself has nothing to do with them. It might be the target, where an address is another pod's by now, or a replica,
     * which may be about to take over from the target.
     */
    private SlotRanges elsewhere(Line node) throws ServerException {
        List<NodeRow> rows = Answers.nodes(node);
        return rows.stream().filter(NodeRow::myself).filter(own -> own.role() == Role.PRIMARY && !own.id().equals(transfer.to())).findFirst()
                .map(own -> arrived(rows).minus(own.slots())).orElse(SlotRanges.NONE);
    }

    private void clear(Line node, int slot, List<byte[]> keys) throws ServerException {
        List<byte[]> copies = copies(keys);
        for (int from = 0; from < copies.size(); from += AT_ONCE) {
            List<byte[][]> orders = new ArrayList<>(List.<byte[][]>of(SlotCommands.setSlot(slot, "IMPORTING", transfer.to())));
            for (byte[] key : copies.subList(from, Math.min(copies.size(), from + AT_ONCE))) {
                orders.addAll(SlotCommands.unlink(key));
            }
            orders.add(SlotCommands.stable(slot));
            // asked last: a server that owns the slot refuses IMPORTING, but not the deletions behind it
            if (!elsewhere(node).contains(slot)) {
                return;
            }
            node.askAll(orders);
        }
    }

    /** Those of the keys that the target has too. It refuses to be asked when the slot is no longer its own. */
    private List<byte[]> copies(List<byte[]> keys) throws ServerException {
        List<Long> bytes = SlotCommands.usage(target, keys, AT_ONCE);
        List<byte[]> copies = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (bytes.get(i) > 0) {
                copies.add(keys.get(i));
            }
        }
        return copies;
    }
}
