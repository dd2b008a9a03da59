package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.SlotJob;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which atomic migrations does a server tell of? Both kinds of server answer a list of jobs, each a list of name and value.
 * Valkey's is {@code CLUSTER GETSLOTMIGRATIONS} (measured, 9.1.2), Redis's {@code CLUSTER MIGRATION STATUS ALL} (measured, 8.8).
 */
public final class SlotJobsText {
    /** Valkey\'s answer when there is nothing to cancel (measured, 9.1.2). */
    public static final String NO_JOBS = "ERR No migrations ongoing";
    private static final Set<String> ENDED_IN_VALKEY = Set.of("success", "failed", "cancelled");
    private static final Set<String> ENDED_IN_REDIS = Set.of("completed", "canceled");
    /** Redis's target begins such a task anew each second. */
    public static final String FAILED = "failed";
    /**
     * Of a Redis target that has all that was copied. Its source may have said its last word already ({@code STREAM-EOF}), and then takes
     * no writes until it hears from the target, or for {@code cluster-slot-migration-write-pause-timeout} (server's code; 9.65 s measured,
     * 8.8).
     */
    private static final Set<String> HANDING_OVER = Set.of("streaming-buffer", "wait-stream-eof", "takeover");
    /** Valkey's, before its source copies (server's code). */
    static final List<String> BEFORE_COPY = List.of("connecting", "sending-auth-command", "reading-auth-response",
            "sending-establish-command", "reading-establish-response", "waiting-to-snapshot");
    public static final String COPYING = "snapshotting";
    /** Valkey's, while its target takes what is copied. */
    public static final String ARRIVING = "receiving-snapshot";

    private SlotJobsText() {
    }

    /**
     * Of {@code CLUSTER GETSLOTMIGRATIONS}. Left out is what a server only keeps in mind for its primary, or has read from its disk
     * (its code): it has no nodes, and is no work of this server.
     */
    public static List<SlotJob> ofValkey(Reply reply) {
        return rows(reply).stream().filter(job -> job.containsKey("source_node")).map(SlotJobsText::ofValkey).toList();
    }

    private static SlotJob ofValkey(Map<String, String> job) {
        String state = required(job, "state");
        return new SlotJob(required(job, "name"), required(job, "operation").equals("EXPORT"), SlotRanges.parse(required(job, "slot_ranges")),
                new NodeId(required(job, "source_node")), new NodeId(required(job, "target_node")), state, !ENDED_IN_VALKEY.contains(state),
                job.getOrDefault("message", ""));
    }

    /** Of {@code CLUSTER MIGRATION STATUS ALL}. */
    public static List<SlotJob> ofRedis(Reply reply) {
        return rows(reply).stream().map(SlotJobsText::ofRedis).toList();
    }

    /** An import that failed is taken up again by the server itself (its code); a failed export is over, the import side begins anew. */
    private static SlotJob ofRedis(Map<String, String> job) {
        String state = required(job, "state");
        boolean export = required(job, "operation").equals("migrate");
        boolean ended = ENDED_IN_REDIS.contains(state) || state.equals(FAILED) && export;
        return new SlotJob(required(job, "id"), export, SlotRanges.parse(required(job, "slots")), new NodeId(required(job, "source")),
                new NodeId(required(job, "dest")), state, !ended, job.getOrDefault("last_error", ""));
    }

    /** Is a Redis target in this state to be let end? */
    public static boolean handingOver(String state) {
        return HANDING_OVER.contains(state);
    }

    /** Of Valkey's. One that is being copied may hand over at any moment: its target asks for that as soon as all has arrived (server's code). */
    public static boolean noneCopiedYet(Collection<SlotJob> jobs) {
        return jobs.stream().filter(SlotJob::active).allMatch(job -> BEFORE_COPY.contains(job.state()));
    }

    private static List<Map<String, String>> rows(Reply reply) {
        if (reply instanceof Reply.Nested nested) {
            return nested.items().stream().map(SlotJobsText::row).toList();
        }
        if (reply instanceof Reply.Items none && none.items().isEmpty()) {
            return List.of();
        }
        throw new IllegalArgumentException("no list of slot migrations: " + reply);
    }

    private static Map<String, String> row(Reply reply) {
        if (!(reply instanceof Reply.Items pairs)) {
            throw new IllegalArgumentException("no slot migration: " + reply);
        }
        Map<String, String> row = new HashMap<>();
        for (int i = 0; i + 1 < pairs.items().size(); i += 2) {
            row.put(pairs.items().get(i), pairs.items().get(i + 1));
        }
        return row;
    }

    private static String required(Map<String, String> job, String name) {
        String value = job.get(name);
        if (value == null) {
            throw new IllegalArgumentException("a slot migration has no " + name + ": " + job);
        }
        return value;
    }
}
