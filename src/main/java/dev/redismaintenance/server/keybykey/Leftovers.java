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
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Keys that lie on the target in slots that it does not own and that nobody has open: left by a move that was broken off and closed
 * backwards. No client reaches them, but once the slot is open they would stand in for keys that were deleted since. They are deleted
 * before the source sends anybody here:
 * <ol>
 * <li>the target lets itself be asked for such a slot only while it is IMPORTING. Keys of a slot that is found IMPORTING may be the only
 * copy, so a {@link StaleKeysMarker} is stored in the same small write that sets this state;</li>
 * <li>key by key, each after ASKING;</li>
 * <li>the marker goes last. A move that finds it completes the deletion.</li>
 * </ol>
 */
final class Leftovers {
    private final Line target;
    private final Databases databases;
    private final NodeId from;
    private final SlotRanges found;

    /** @param fresh slots that nobody has open */
    Leftovers(Line target, NodeId from, SlotRanges fresh) throws ServerException {
        this.target = target;
        this.databases = Databases.of(target);
        this.from = from;
        this.found = SlotRanges.of(UnownedSlotKeys.at(target).count(fresh).keySet());
    }

    /** Leaves those of the slots that had some IMPORTING. */
    void clear(SlotRanges slots) throws ServerException {
        for (int slot : slots.common(found).stream().toArray()) {
            StaleKeysMarker marker = StaleKeysMarker.of(slot, from);
            open(slot, marker);
            delete(slot, marker);
        }
    }

    /** @param importing slots that only the target has open */
    void completeInterrupted(SlotRanges importing) throws ServerException {
        for (int slot : SlotCommands.count(target, importing).keySet()) {
            StaleKeysMarker marker = StaleKeysMarker.of(slot, from);
            if (SlotCommands.keys(target, slot).stream().anyMatch(marker::is)) {
                delete(slot, marker);
            }
        }
    }

    private void open(int slot, StaleKeysMarker marker) throws ServerException {
        List<byte[][]> orders = new ArrayList<>(List.<byte[][]>of(SlotCommands.setSlot(slot, "IMPORTING", from)));
        orders.addAll(marker.store());
        requireForeign(slot);
        List<Object> answers = target.askAll(orders);
        target.requireOk("CLUSTER SETSLOT " + slot + " IMPORTING", answers.get(0));
        Object stored = answers.get(orders.size() - 1);
        // a full server stores no marker, but the deletions make room
        if (stored instanceof JedisDataException refusal && !String.valueOf(refusal.getMessage()).startsWith("OOM")) {
            target.requireOk("CLUSTER SETSLOT " + slot + " STABLE", target.ask(SlotCommands.stable(slot)));
            target.requireOk("RESTORE", stored);
        }
    }

    private void delete(int slot, StaleKeysMarker marker) throws ServerException {
        databases.each(database -> unlink(slot, SlotCommands.keys(target, slot).stream().filter(key -> !marker.is(key)).toList()));
        unlink(slot, List.of(marker.key()));
    }

    private void unlink(int slot, List<byte[]> keys) throws ServerException {
        List<byte[][]> orders = keys.stream().flatMap(key -> SlotCommands.unlink(key).stream()).toList();
        requireForeign(slot);
        List<Object> answers = target.askAll(orders);
        for (int i = 0; i < answers.size(); i += 2) {
            target.requireOk("ASKING", answers.get(i));
            Answers.number(target, "UNLINK", answers.get(i + 1));
        }
    }

    /** Asked last before each write: a server that owns the slot refuses IMPORTING, but no command on its keys. */
    private void requireForeign(int slot) throws ServerException {
        if (Answers.nodes(target).stream().filter(NodeRow::myself).anyMatch(own -> own.slots().contains(slot))) {
            throw new ServerException(Kind.Refused, target.server() + " owns slot " + slot + " now: someone else has moved it");
        }
    }
}
