package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.slots.Databases;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Keys that lie on the target in slots that it does not own and that nobody has open: left by a move that was broken off and closed
 * backwards. No client reaches them, but once the slot is open they would stand in for keys that were deleted since. They are deleted
 * before the source sends anybody here:
 * <ol>
 * <li>the target lets itself be asked for such a slot only while it is IMPORTING; so that state and the deletions go in one write, and a
 * worker that is killed cannot leave the one without the other. Keys of a slot that was found IMPORTING are not left over: they may be
 * the only copy. Valkey 9.1.0 can hold back the end of a long write for a round trip (see askAll), and a kill then leaves keys;</li>
 * <li>key by key, each after ASKING.</li>
 * </ol>
 */
final class Leftovers {
    private final Line target;
    private final Databases databases;
    private final ForeignKeys keys;
    private final NodeId from;
    private final SlotRanges found;

    /** @param fresh slots that nobody has open */
    Leftovers(Line target, NodeId from, SlotRanges fresh) throws ServerException {
        this.target = target;
        this.databases = Databases.of(target);
        this.from = from;
        this.keys = ForeignKeys.at(target);
        this.found = SlotRanges.of(keys.count(fresh).keySet());
    }

    /** Leaves those of the slots that had some IMPORTING. */
    void clear(SlotRanges slots) throws ServerException {
        for (int slot : slots.common(found).stream().toArray()) {
            clear(slot);
        }
    }

    private void clear(int slot) throws ServerException {
        List<byte[][]> orders = new ArrayList<>(List.<byte[][]>of(SlotCommands.setSlot(slot, "IMPORTING", from)));
        databases.each(database -> {
            orders.addAll(databases.selection(database));
            for (byte[] key : keys.keys(slot)) {
                orders.addAll(SlotCommands.unlink(key));
            }
        });
        orders.addAll(databases.selection(0));
        // asked last: a server that owns the slot refuses IMPORTING, but not the deletions behind it
        if (Answers.nodes(target).stream().filter(NodeRow::myself).anyMatch(own -> own.slots().contains(slot))) {
            throw new ServerException(Kind.Refused, target.server() + " owns slot " + slot + " now: someone else has moved it");
        }
        List<Object> answers = askAll(slot, orders);
        target.requireOk("CLUSTER SETSLOT " + slot + " IMPORTING", answers.get(0));
        for (int i = 1; i < answers.size(); i++) {
            if (orders.get(i)[0] == SlotCommands.UNLINK) {
                Answers.number(target, "UNLINK", answers.get(i));
            } else {
                target.requireOk(new String(orders.get(i)[0], StandardCharsets.UTF_8), answers.get(i));
            }
        }
    }

    /**
     * Valkey 9.1.0 stops within a pipeline whose end arrives while SETSLOT waits for the replicas (measured; valkey-io/valkey#4531).
     * Any further command makes it go on, so one follows the answer to SETSLOT.
     */
    private List<Object> askAll(int slot, List<byte[][]> orders) throws ServerException {
        target.send(orders);
        List<Object> answers = new ArrayList<>(target.receive(1));
        target.send(List.<byte[][]>of(SlotCommands.count(slot)));
        answers.addAll(target.receive(orders.size() - 1));
        Answers.number(target, SlotCommands.COUNT, target.receive(1).get(0));
        return answers;
    }
}
