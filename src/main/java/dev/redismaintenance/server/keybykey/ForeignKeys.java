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
 * Keys that a primary holds in slots that it does not own: what a broken-off move has left, or the only copy where a slot has no owner.
 *
 * <p>Redis 8.4 and later hides them. It counts 0 and lists none as long as the slot is not IMPORTING there ({@code
 * clusterCanAccessKeysInSlot}; measured, 8.6 and 8.8). So such a slot is opened, asked for and closed in one small write: a process that is
 * killed cannot leave it open. Other servers are just asked.
 */
public final class ForeignKeys {
    /** What is sent for so many slots fits into one write. */
    private static final int AT_ONCE = 30;

    private final Line line;
    private final boolean hidden;

    private ForeignKeys(Line line, boolean hidden) {
        this.line = line;
        this.hidden = hidden;
    }

    /** The servers that hide them are those that have {@code CLUSTER MIGRATION}; one that does not permit it has it. */
    public static ForeignKeys at(Line line) throws ServerException {
        Reply reply = Reply.of(line.ask(WayAnswers.OF_REDIS.words().toArray(String[]::new)));
        return new ForeignKeys(line, !(reply instanceof Reply.Failure failure && failure.unknownCommand()));
    }

    /** Keys by slot, of all databases together; slots without keys are absent. */
    public Map<Integer, Long> count(SlotRanges slots) throws ServerException {
        SlotRanges closed = closed(slots);
        Map<Integer, Long> counts = Databases.of(line).count(slots.minus(closed));
        for (List<Integer> some : SlotCommands.portions(closed, AT_ONCE)) {
            counts.putAll(SlotCommands.counts(line, some, whileOpen(some, SlotCommands::count)));
        }
        return counts;
    }

    /** The slot's keys in the database that is selected. */
    List<byte[]> keys(int slot) throws ServerException {
        if (closed(SlotRanges.of(slot, slot)).isEmpty()) {
            return SlotCommands.keys(line, slot);
        }
        List<Object> answers = whileOpen(List.of(slot), one -> SlotCommands.keys(one, Integer.MAX_VALUE));
        return Answers.keys(line, SlotCommands.KEYS, answers.get(0));
    }

    /** Those whose keys the server hides. One that somebody has open there is not to be closed. */
    private SlotRanges closed(SlotRanges slots) throws ServerException {
        if (!hidden) {
            return SlotRanges.NONE;
        }
        NodeRow own = Answers.own(line, Answers.nodes(line));
        return slots.minus(own.slots()).minus(Owners.openSlots(own));
    }

    /** @param question asked of each of the slots */
    private List<Object> whileOpen(List<Integer> slots, IntFunction<byte[][]> question) throws ServerException {
        // whom it is said to come from does not matter
        NodeRow other = Answers.nodes(line).stream()
                .filter(row -> !row.myself() && row.role() == Role.PRIMARY && !row.handshake())
                .findFirst()
                .orElseThrow(() -> new ServerException(Kind.Refused, line.server() + " knows no other primary"));
        List<byte[][]> orders = new ArrayList<>();
        for (int slot : slots) {
            orders.addAll(List.of(
                    SlotCommands.setSlot(slot, "IMPORTING", other.id()),
                    question.apply(slot),
                    SlotCommands.stable(slot)));
        }
        List<Object> answers = line.askAll(orders);
        List<Object> told = new ArrayList<>();
        for (int i = 0; i < answers.size(); i += 3) {
            line.requireOk("CLUSTER SETSLOT IMPORTING", answers.get(i));
            told.add(answers.get(i + 1));
            line.requireOk("CLUSTER SETSLOT STABLE", answers.get(i + 2));
        }
        return told;
    }
}
