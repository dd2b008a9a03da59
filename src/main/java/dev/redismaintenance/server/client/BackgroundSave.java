package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork;
import dev.redismaintenance.server.atomic.AtomicMove;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.reply.Refusals;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs one {@code BGSAVE} on the target of a slot migration. The moved keys were saved only in the RDB file of the
 * source. If the target restarted before its next save point, it would own the slots but lack their keys.
 */
final class BackgroundSave {
    private static final Command SAVE = Command.of("BGSAVE");
    private static final Duration LONGEST = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(50);

    /**
     * The errors of {@code BGSAVE} while another child process runs. A server has only one child process at a time
     * ({@code bgsaveCommand}).
     */
    private static final List<String> BUSY =
            List.of("ERR Background save already in progress", "ERR Another child process is active");

    private final Line line;
    private final SlotWork.Listener listener;
    private final long deadline = System.nanoTime() + LONGEST.toNanos();

    BackgroundSave(Line line, SlotWork.Listener listener) {
        this.line = line;
        this.listener = listener;
    }

    /**
     * Returns whether the server needs a save. It needs none if it uses an append-only file, or has no save points.
     * Throws if a save is needed, but the permission or the memory for the fork is missing.
     */
    static boolean isDue(Endpoint server, NodeReport report, Predicate<NodeReport> roomToFork) throws ServerException {
        if (report.setting(Setting.SAVE).orElse("").isEmpty()
                || report.setting(Setting.APPEND_ONLY).orElse("").equals("yes")) {
            return false;
        }
        if (report.profile().denied().contains(OptionalPermission.BGSAVE)) {
            throw Refusals.notPermitted(server, List.of(OptionalPermission.BGSAVE.right()));
        }
        if (!roomToFork.test(report)) {
            throw new ServerException(
                    Kind.OutOfMemory, server + " has no room for a fork within its container memory limit");
        }
        return true;
    }

    void run() throws ServerException {
        // A save that is already running does not suffice, because it began before the last keys arrived.
        while (!begin()) {
            if (listener.stopped()) {
                throw new ServerException(Kind.Refused, line.server() + " was busy with another child process");
            }
            pause();
        }
        while (!listener.stopped() && !hasEnded()) {
            pause();
        }
    }

    private boolean begin() throws ServerException {
        if (!(Reply.of(line.ask("BGSAVE")) instanceof Reply.Failure failure)) {
            return true;
        }
        if (BUSY.stream().noneMatch(failure.text()::startsWith)) {
            throw Refusals.of(line.server(), SAVE, failure);
        }
        return false;
    }

    private boolean hasEnded() throws ServerException {
        InfoText info = Answers.info(line, "persistence");
        boolean ended = info.number("rdb_bgsave_in_progress").orElse(0L) == 0;
        if (ended && info.field("rdb_last_bgsave_status").filter("err"::equals).isPresent()) {
            throw new ServerException(
                    Kind.Refused,
                    "the background save of " + line.server()
                            + " failed: check its log for a lack of disk space or memory");
        }
        return ended;
    }

    private void pause() throws ServerException {
        if (System.nanoTime() - deadline > 0) {
            throw new ServerException(
                    Kind.Refused, line.server() + " has not saved within " + LONGEST.toMinutes() + " minutes");
        }
        AtomicMove.sleep(POLL);
    }
}
