package dev.redismaintenance.server.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The commands on single slots, and the count of keys of many. */
public final class SlotCommands {
    public static final String COUNT = "CLUSTER COUNTKEYSINSLOT";
    public static final String KEYS = "CLUSTER GETKEYSINSLOT";
    static final String USAGE = "MEMORY USAGE";
    public static final byte[] UNLINK = Line.bytes("UNLINK");
    private static final byte[] CLUSTER = Line.bytes("CLUSTER");
    private static final byte[] COUNT_KEYS = Line.bytes("COUNTKEYSINSLOT");
    private static final byte[] MEMORY = Line.bytes("MEMORY");
    private static final byte[] MEMORY_USAGE = Line.bytes("USAGE");
    /** Counting a slot takes a server about a microsecond. */
    private static final int AT_ONCE = 500;

    private SlotCommands() {
    }

    public static byte[][] setSlot(int slot, String state, NodeId node) {
        return Line.words("CLUSTER", "SETSLOT", String.valueOf(slot), state, node.value());
    }

    /** Neither given nor taken. */
    public static byte[][] stable(int slot) {
        return Line.words("CLUSTER", "SETSLOT", String.valueOf(slot), "STABLE");
    }

    public static byte[][] count(int slot) {
        // thousands are sent before and after each job of a move that takes seconds
        return new byte[][] {CLUSTER, COUNT_KEYS, Line.bytes(String.valueOf(slot))};
    }

    public static byte[][] keys(int slot, long most) {
        return Line.words("CLUSTER", "GETKEYSINSLOT", String.valueOf(slot), String.valueOf(most));
    }

    /** The slot's keys in the database that is selected. */
    public static List<byte[]> keys(Line line, int slot) throws ServerException {
        long count = Answers.number(line, COUNT, line.ask(count(slot)));
        return Answers.keys(line, KEYS, line.ask(keys(slot, count)));
    }

    /** Of a slot that the server is IMPORTING. Key by key: a command on several would be told to try again when one of them has expired. */
    public static List<byte[][]> unlink(byte[] key) {
        return List.of(Line.words("ASKING"), new byte[][] {UNLINK, key});
    }

    /** Of a collection the servers look at five members, where nothing else is said. */
    public static byte[][] usage(byte[] key) {
        return new byte[][] {MEMORY, MEMORY_USAGE, key};
    }

    /** Keys by slot; slots without keys are absent. */
    public static Map<Integer, Long> count(Line line, SlotRanges slots) throws ServerException {
        Map<Integer, Long> counts = new LinkedHashMap<>();
        for (List<Integer> some : portions(slots, AT_ONCE)) {
            counts.putAll(counts(line, some, line.askAll(some.stream().map(SlotCommands::count).toList())));
        }
        return counts;
    }

    public static List<List<Integer>> portions(SlotRanges slots, int atOnce) {
        List<Integer> all = slots.stream().boxed().toList();
        return IntStream.range(0, (all.size() + atOnce - 1) / atOnce)
                .mapToObj(i -> all.subList(i * atOnce, Math.min(all.size(), (i + 1) * atOnce))).toList();
    }

    /** @param answers to {@link #count(int)} of each of the slots, and perhaps to more */
    public static Map<Integer, Long> counts(Line line, List<Integer> slots, List<Object> answers) throws ServerException {
        Map<Integer, Long> counts = new LinkedHashMap<>();
        for (int i = 0; i < slots.size(); i++) {
            long keys = Answers.number(line, COUNT, answers.get(i));
            if (keys > 0) {
                counts.put(slots.get(i), keys);
            }
        }
        return counts;
    }

    /** Bytes of each key; 0 for one that is gone. Asked in portions, so that others are served in between. */
    public static List<Long> usage(Line line, List<byte[]> keys, int atOnce) throws ServerException {
        List<Long> bytes = new ArrayList<>(keys.size());
        for (int from = 0; from < keys.size(); from += atOnce) {
            bytes.addAll(usage(line, line.askAll(keys.subList(from, Math.min(keys.size(), from + atOnce)).stream().map(SlotCommands::usage).toList())));
        }
        return bytes;
    }

    /** @param answers to {@link #usage(byte[])} */
    public static List<Long> usage(Line line, List<Object> answers) throws ServerException {
        List<Long> bytes = new ArrayList<>(answers.size());
        for (Object answer : answers) {
            bytes.add(answer == null ? 0 : Answers.number(line, USAGE, answer));
        }
        return bytes;
    }
}
