package dev.redismaintenance.server.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.Inventory.Content;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.reply.FunctionListParser;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * How many keys do slots hold, in all {@link Databases}? Asked with {@code CLUSTER COUNTKEYSINSLOT}, in portions ({@link SlotCommands#count}): 10 to 16 ms
 * for 5461 slots when it was all in one go (measured, Valkey 9.1), and no key is looked at. Bytes are each slot's share of {@code used_memory_dataset} by number of keys: within 6 % of the
 * truth for a half of a server (measured), but blind to a slot of few big keys.
 */
public final class SlotCount {
    private SlotCount() {
    }

    public static long sum(Line line, SlotRanges slots) throws ServerException {
        return Databases.of(line).sum(slots);
    }

    public static Inventory inventory(Line line, NodeId node, SlotRanges slots) throws ServerException {
        Map<Integer, Long> keys = Databases.of(line).count(slots);
        InfoText info = Answers.info(line, "memory", "keyspace");
        double bytesPerKey = info.keys() == 0 ? 0 : (double) info.memory().dataset() / info.keys();
        Map<Integer, Content> contents = new HashMap<>();
        keys.forEach((slot, count) -> contents.put(slot, new Content(count, Math.round(count * bytesPerKey))));
        return new Inventory(node, slots, contents, false, List.of(), libraries(line));
    }

    /** The names of the function libraries. */
    static Set<String> libraries(Line line) throws ServerException {
        Reply reply = Answers.reply(line, FunctionListParser.NAMES);
        return new TreeSet<>(FunctionListParser.digests(reply)
                .orElseThrow(() -> Answers.unexpected(line, FunctionListParser.NAMES, reply)).keySet());
    }
}
