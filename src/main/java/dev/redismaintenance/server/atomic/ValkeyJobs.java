package dev.redismaintenance.server.atomic;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.reply.SlotJobsText;
import dev.redismaintenance.server.reply.WayAnswers;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What two Valkey servers tell of the atomic migrations between them, and the orders to the one that gives. */
public final class ValkeyJobs {
    /** What a Valkey says, as source and as target, while a module is loaded that has not declared that it can stand this (9.1.2). */
    private static final String MODULE = "does not support atomic slot migration";

    private final Line source;
    private final Line target;

    public ValkeyJobs(Line source, Line target) {
        this.source = source;
        this.target = target;
    }

    public static boolean refusedForModule(String text) {
        return text.contains(MODULE);
    }

    /** Of the source, newest first. */
    List<SlotJob> exports() throws ServerException {
        return jobs(source).stream().filter(SlotJob::export).toList();
    }

    List<SlotJob> imports() throws ServerException {
        return jobs(target).stream().filter(job -> !job.export()).toList();
    }

    /** The same job as the target tells of it: it knows better why it failed. Empty also when the target does not answer. */
    Optional<SlotJob> atTarget(String id) {
        try {
            return imports().stream().filter(job -> job.id().equals(id)).findFirst();
        } catch (ServerException e) {
            return Optional.empty();
        }
    }

    public void issue(SlotRanges slots, NodeId to) throws ServerException {
        List<String> words = new ArrayList<>(List.of("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"));
        slots.ranges().forEach(range -> words.addAll(List.of(String.valueOf(range[0]), String.valueOf(range[1]))));
        words.addAll(List.of("NODE", to.value()));
        source.requireOk("CLUSTER MIGRATESLOTS", source.ask(words.toArray(String[]::new)));
    }

    /** All that the source has begun; that there is none is well. */
    void cancel() throws ServerException {
        Object answer = source.ask("CLUSTER", "CANCELSLOTMIGRATIONS");
        if (!(Reply.of(answer) instanceof Reply.Failure none && none.text().startsWith(SlotJobsText.NO_JOBS))) {
            source.requireOk("CLUSTER CANCELSLOTMIGRATIONS", answer);
        }
    }

    private static List<SlotJob> jobs(Line line) throws ServerException {
        Reply reply = Answers.reply(line, WayAnswers.OF_VALKEY);
        try {
            return SlotJobsText.ofValkey(reply);
        } catch (IllegalArgumentException e) {
            throw ServerException.unreadable(line.server(), e);
        }
    }
}
