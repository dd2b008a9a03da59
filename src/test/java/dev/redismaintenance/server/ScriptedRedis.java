package dev.redismaintenance.server;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A source and a target that answer as Redis 8.8 does (measured), as far as a move asks them. A task goes on by one state each time its
 * target is asked for it.
 */
public final class ScriptedRedis implements AutoCloseable {
    /** Of a thousand keys. */
    public static final long BYTES_PER_SLOT = 30_000_000;
    public static final NodeId SOURCE = new NodeId("1111111111111111111111111111111111111111");
    public static final NodeId TARGET = new NodeId("2222222222222222222222222222222222222222");
    private static final List<String> STATES = List.of("none", "connecting", "accumulate-buffer", "streaming-buffer",
            "wait-stream-eof", "takeover");

    public final List<SlotRanges> imports = new ArrayList<>();
    public final List<String> cancelled = new ArrayList<>();
    private final FakeServer source = FakeServer.answering(words -> answer(words, SOURCE));
    private final FakeServer target = FakeServer.answering(words -> answer(words, TARGET));
    private SlotRanges sourceHas;
    private SlotRanges targetHas = SlotRanges.NONE;
    private Task task;
    /** What every task fails with; empty for success. */
    public volatile String error = "";
    public volatile long targetsMaxmemory;

    private static final class Task {
        private final String id;
        private final SlotRanges slots;
        private final NodeId from;
        private int looks;
        private String state = STATES.get(0);
        private String error = "";
        private int retries;

        Task(String id, SlotRanges slots, NodeId from) {
            this.id = id;
            this.slots = slots;
            this.from = from;
        }
    }

    public ScriptedRedis(SlotRanges slots) {
        sourceHas = slots;
    }

    public Endpoint source() {
        return source.endpoint(ConnectionSettings.PLAIN);
    }

    public Endpoint target() {
        return target.endpoint(ConnectionSettings.PLAIN);
    }

    public synchronized SlotRanges targetHas() {
        return targetHas;
    }

    public synchronized void targetHas(SlotRanges slots) {
        targetHas = slots;
    }

    public synchronized void underWay(SlotRanges slots, NodeId from) {
        task = new Task("there", slots, from);
    }

    public synchronized String state() {
        return task == null ? "" : task.state;
    }

    private synchronized String answer(List<String> words, NodeId self) {
        String what = String.join(" ", words).toUpperCase(Locale.ROOT);
        if (what.equals("CLUSTER NODES")) {
            return bulk(row(SOURCE, self, sourceHas) + row(TARGET, self, targetHas));
        }
        if (what.startsWith("CLUSTER COUNTKEYSINSLOT")) {
            boolean here = (self.equals(SOURCE) ? sourceHas : targetHas).contains(Integer.parseInt(words.get(2)));
            return here ? ":1000\r\n" : ":0\r\n";
        }
        if (what.startsWith("INFO")) {
            long limit = self.equals(TARGET) ? targetsMaxmemory : 0;
            return bulk(String.join("\r\n", "redis_version:8.8.0", "run_id:1", "role:master", "master_repl_offset:0", "used_memory:2000000",
                    "used_memory_dataset:" + BYTES_PER_SLOT, "maxmemory:" + limit, "maxmemory_policy:noeviction", "evicted_keys:0",
                    "expired_keys:0", "db0:keys=1000,expires=0", ""));
        }
        if (what.equals("FUNCTION LIST") && self.equals(SOURCE)) {
            return "*1\r\n*2\r\n" + bulk("library_name") + bulk("mine");
        }
        if (what.startsWith("SCAN")) {
            return "*2\r\n" + bulk("0") + "*0\r\n";
        }
        if (what.equals("CLUSTER INFO")) {
            return bulk("cluster_state:ok\r\ncluster_current_epoch:1\r\n");
        }
        if (what.equals("FUNCTION LIST") || what.startsWith("CONFIG GET")) {
            return "*0\r\n";
        }
        if (what.startsWith("CLUSTER MIGRATION IMPORT")) {
            return begin(words.subList(3, words.size()));
        }
        if (what.startsWith("CLUSTER MIGRATION STATUS")) {
            return status(self);
        }
        if (what.startsWith("CLUSTER MIGRATION CANCEL")) {
            if (!self.equals(TARGET)) {
                throw new AssertionError("the target begins anew when its source is told to cancel");
            }
            cancelled.add(task.id);
            task.error = "Cancelled due to user request (state: " + task.state + ", rdb_channel_state: none)";
            task.state = "canceled";
            return ":1\r\n";
        }
        return "-ERR unknown subcommand '" + words.get(words.size() > 1 ? 1 : 0) + "'. Try CLUSTER HELP.\r\n";
    }

    private String begin(List<String> bounds) {
        if (task != null && !task.state.equals("completed") && !task.state.equals("canceled")) {
            return "-ERR another ASM task is already in progress\r\n";
        }
        SlotRanges slots = SlotRanges.NONE;
        for (int i = 0; i < bounds.size(); i += 2) {
            slots = slots.plus(SlotRanges.of(Integer.parseInt(bounds.get(i)), Integer.parseInt(bounds.get(i + 1))));
        }
        imports.add(slots);
        task = new Task("task" + imports.size(), slots, SOURCE);
        return bulk(task.id);
    }

    private String status(NodeId self) {
        if (task == null) {
            return "*0\r\n";
        }
        if (self.equals(TARGET)) {
            goOn();
        }
        boolean failedExport = self.equals(SOURCE) && task.retries > 0;
        List<String> fields = List.of("id", task.id, "slots", task.slots.toString(), "source", task.from.value(), "dest", TARGET.value(),
                "operation", self.equals(TARGET) ? "import" : "migrate", "state", failedExport ? "failed" : task.state,
                "last_error", failedExport ? "Main and RDB channel clients are disconnected." : task.error,
                "retries", String.valueOf(task.retries), "create_time", "1", "start_time", "1", "end_time", "1", "write_pause_ms", self.equals(TARGET) ? "0" : "12");
        StringBuilder text = new StringBuilder("*1\r\n*" + fields.size() + "\r\n");
        fields.forEach(field -> text.append(bulk(field)));
        return text.toString();
    }

    private void goOn() {
        if (task.state.equals("completed") || task.state.equals("canceled")) {
            return;
        }
        task.looks++;
        if (task.looks < STATES.size()) {
            task.state = STATES.get(task.looks);
        } else if (!error.isEmpty()) {
            task.error = error;
            task.state = "failed";
            task.retries++;
            task.looks = 0;
        } else {
            task.state = "completed";
            sourceHas = sourceHas.minus(task.slots);
            targetHas = targetHas.plus(task.slots);
        }
    }

    private static String row(NodeId id, NodeId self, SlotRanges slots) {
        return id + " 127.0.0.1:6379@16379 " + (id.equals(self) ? "myself," : "") + "master - 0 0 1 connected" + (slots.isEmpty() ? "" : " " + slots) + "\n";
    }

    private static String bulk(String text) {
        return "$" + text.getBytes(StandardCharsets.UTF_8).length + "\r\n" + text + "\r\n";
    }

    @Override
    public void close() throws IOException {
        source.close();
        target.close();
    }
}
