package dev.redismaintenance.server.slots;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.FunctionListParser;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Would functions that clients call on the source's slots be there on the target? Slots take none along, but for Redis's atomic migration:
 * each of its tasks begins with all libraries of the source ({@code slotSnapshotSaveRio}; measured, 8.8).
 *
 * <p>A library that another primary does without as well is nobody's loss: somebody has loaded it on the source alone, and slots that came there from a
 * node without it go home all the same. That a node's own libraries are where its slots go to is seen to before ({@code LibrariesMissing}).
 */
public final class Libraries {
    private Libraries() {
    }

    /** Returns whether the target has a library of the source's name with other code. An atomic migration of Redis would replace it. */
    public static boolean conflict(Line source, Line target) throws ServerException {
        Map<String, String> own = digests(target);
        return !own.isEmpty() && digests(source).entrySet().stream()
                .anyMatch(library -> !own.getOrDefault(library.getKey(), library.getValue()).equals(library.getValue()));
    }

    private static Map<String, String> digests(Line line) throws ServerException {
        Reply reply = Answers.reply(line, FunctionListParser.WITH_CODE);
        return FunctionListParser.digests(reply).orElseThrow(() -> Answers.unexpected(line, FunctionListParser.WITH_CODE, reply));
    }

    /**
     * Empty when the target has every library that the source and the other primaries have; else which it lacks, with the way out.
     *
     * @param others asked only where something lacks; one that does not answer has no say
     */
    public static Optional<ServerException> lacking(Line source, Line target, List<Endpoint> others, Exchange exchange)
            throws ServerException {
        Set<String> lacking = new TreeSet<>(SlotCount.libraries(source));
        lacking.removeAll(SlotCount.libraries(target));
        for (int i = 0; i < others.size() && !lacking.isEmpty(); i++) {
            try (Line other = exchange.open(others.get(i))) {
                lacking.retainAll(SlotCount.libraries(other));
            } catch (ServerException silent) {
                // what the rest have is reason enough
            }
        }
        return lacking.isEmpty() ? Optional.empty() : Optional.of(new ServerException(Kind.Refused, target.server() + " lacks the function libraries "
                + String.join(", ", lacking) + " of " + source.server() + ", and functions do not migrate with slots: load them there "
                + "with FUNCTION LOAD"));
    }
}
