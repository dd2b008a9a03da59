package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.reply.WayAnswers;
import dev.redismaintenance.server.slots.Databases;
import dev.redismaintenance.server.slots.Owners;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Reads the keys that a primary holds in slots that it does not own. Such keys are left by an interrupted migration, or
 * are the only copy of a slot without an owner.
 *
 * <p>Redis 8.4 and later hides these keys unless the slot is IMPORTING ({@code clusterCanAccessKeysInSlot}; measured,
 * 8.6 and 8.8). On those servers, this class sets the slot to IMPORTING, reads it, and sets it to STABLE again. The
 * three commands are sent in one small write to the socket, so that a killed operator cannot leave the slot IMPORTING.
 * Other servers are read directly.
 */
public final class UnownedSlotKeys {
    /** The commands for this many slots fit into one write to the socket. */
    private static final int SLOTS_PER_WRITE = 30;

    private final Line line;
    private final boolean hidden;

    private UnownedSlotKeys(Line line, boolean hidden) {
        this.line = line;
        this.hidden = hidden;
    }

    /**
     * Creates a reader, and finds out whether this server hides the keys of slots that it does not own. The versions
     * that do so are those with the command {@code CLUSTER MIGRATION}. Any reply but "unknown command", even a
     * permission error, proves that the server has the command.
     */
    public static UnownedSlotKeys at(Line line) throws ServerException {
        Reply reply = Reply.of(line.ask(WayAnswers.OF_REDIS.words().toArray(String[]::new)));
        return new UnownedSlotKeys(line, !(reply instanceof Reply.Failure failure && failure.unknownCommand()));
    }

    /** Returns the number of keys by slot, over all databases. Slots without keys are absent. */
    public Map<Integer, Long> count(SlotRanges slots) throws ServerException {
        SlotRanges hiddenSlots = hiddenSlots(slots);
        Map<Integer, Long> counts = Databases.of(line).count(slots.minus(hiddenSlots));
        for (List<Integer> batch : SlotCommands.portions(hiddenSlots, SLOTS_PER_WRITE)) {
            counts.putAll(SlotCommands.counts(line, batch, whileOpen(batch, SlotCommands::count)));
        }
        return counts;
    }

    /** Returns the keys of the slot in the selected database. */
    List<byte[]> keys(int slot) throws ServerException {
        if (hiddenSlots(SlotRanges.of(slot, slot)).isEmpty()) {
            return SlotCommands.keys(line, slot);
        }
        List<Object> answers = whileOpen(List.of(slot), one -> SlotCommands.keys(one, Integer.MAX_VALUE));
        return Answers.keys(line, SlotCommands.KEYS, answers.get(0));
    }

    /**
     * Returns the slots that must be set to IMPORTING for a moment before the server shows their keys. Slots that are
     * already IMPORTING or MIGRATING are omitted, because setting them to STABLE afterwards would break their
     * migration.
     */
    private SlotRanges hiddenSlots(SlotRanges slots) throws ServerException {
        if (!hidden) {
            return SlotRanges.NONE;
        }
        NodeRow own = Answers.own(line, Answers.nodes(line));
        return slots.minus(own.slots()).minus(Owners.openSlots(own));
    }

    /**
     * Sets each slot to IMPORTING, sends the command for it, and sets it to STABLE again. Returns the command's
     * answers.
     */
    private List<Object> whileOpen(List<Integer> slots, IntFunction<byte[][]> command) throws ServerException {
        // SETSLOT IMPORTING must name a source node. No key is moved, so any other primary will do.
        NodeRow other = Answers.nodes(line).stream()
                .filter(row -> !row.myself() && row.role() == Role.PRIMARY && !row.handshake())
                .findFirst()
                .orElseThrow(() -> new ServerException(Kind.Refused, line.server() + " knows no other primary"));
        List<byte[][]> commands = new ArrayList<>();
        for (int slot : slots) {
            commands.addAll(List.of(
                    SlotCommands.setSlot(slot, "IMPORTING", other.id()),
                    command.apply(slot),
                    SlotCommands.stable(slot)));
        }
        List<Object> answers = line.askAll(commands);
        List<Object> results = new ArrayList<>();
        for (int i = 0; i < answers.size(); i += 3) {
            line.requireOk("CLUSTER SETSLOT IMPORTING", answers.get(i));
            results.add(answers.get(i + 1));
            line.requireOk("CLUSTER SETSLOT STABLE", answers.get(i + 2));
        }
        return results;
    }
}
