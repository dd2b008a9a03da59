package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.node.Precaution;
import dev.redismaintenance.cluster.node.ServerFaults;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.List;
import java.util.Optional;

/**
 * Stops a move when a client begins to send {@code MSETEX} to either end, if the source would accept it for slots that have left. The
 * planner refuses such a move too, but many slots can leave between two of its observations.
 */
final class MsetexWatch {
    private final List<Line> ends;
    private final boolean faulty;

    MsetexWatch(Line source, Line target) throws ServerException {
        InfoText server = Answers.info(source, "server");
        this.ends = List.of(source, target);
        this.faulty = ServerFaults.demand(Precaution.NO_MOVE_UNDER_MSETEX, server.flavour(), server.version());
    }

    /** Returns why no further slot may be opened. */
    Optional<ServerException> objection() throws ServerException {
        if (!faulty) {
            return Optional.empty();
        }
        for (Line end : ends) {
            if (Answers.info(end, "commandstats").hasRun("msetex")) {
                return Optional.of(new ServerException(
                        Kind.Refused,
                        end.server() + " has received MSETEX, and such writes to slots that have moved would be lost"));
            }
        }
        return Optional.empty();
    }
}
