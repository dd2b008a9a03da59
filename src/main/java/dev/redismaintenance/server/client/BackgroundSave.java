package dev.redismaintenance.server.client;

import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Refusals;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Line;
import java.util.List;

/** Starts a {@code BGSAVE}. The server's next report shows whether the save has begun, and how it has ended. */
final class BackgroundSave {
    private static final Command SAVE = Command.of("BGSAVE");

    /**
     * The errors of {@code BGSAVE} while another child process runs. A server has only one child process at a time
     * ({@code bgsaveCommand}).
     */
    private static final List<String> BUSY =
            List.of("ERR Background save already in progress", "ERR Another child process is active");

    private BackgroundSave() {}

    /** A busy server is no failure, because it is asked again as long as its report shows no new save. */
    static void start(Line line) throws ServerException {
        if (Reply.of(line.ask("BGSAVE")) instanceof Reply.Failure failure
                && BUSY.stream().noneMatch(failure.text()::startsWith)) {
            throw Refusals.of(line.server(), SAVE, failure);
        }
    }
}
