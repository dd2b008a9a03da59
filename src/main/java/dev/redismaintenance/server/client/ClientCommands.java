package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.server.ClientFilter;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.ClientListText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists and closes the connections of a server's clients. */
final class ClientCommands {
    /**
     * The number of IDs in one {@code CLIENT LIST ID}. A server lists this many connections in about 2 ms (measured),
     * and serves its other clients between two such commands.
     */
    private static final int PAGE = 500;
    /**
     * The number of {@code CLIENT KILL ID} commands in one pipeline. It is small, because each command scans all
     * connections, which takes 0.3 to 0.7 ms with 10,000 connections (measured).
     */
    private static final int KILLS_AT_ONCE = 10;

    private static final String LIST = "CLIENT LIST";
    private static final Pattern REJECTED = Pattern.compile("(?m)^cmdstat_([^:|]+)[^:]*:.*rejected_calls=[1-9]");

    private ClientCommands() {}

    static List<ClientConnection> list(Line line, ClientFilter filter) throws ServerException {
        if (filter instanceof ClientFilter.ById wanted) {
            return byId(line, wanted.ids());
        }
        if (filter instanceof ClientFilter.Subscribers) {
            return ofType(line, "pubsub");
        }
        if (filter instanceof ClientFilter.RejectedCommand) {
            Set<String> rejected = rejectedCommands(line);
            return ofType(line, "normal").stream()
                    .filter(c -> rejected.contains(c.command()))
                    .toList();
        }
        return Stream.concat(ofType(line, "normal").stream(), ofType(line, "pubsub").stream())
                .toList();
    }

    /** Closes the connections with these IDs, and returns how many of them still existed. */
    static long close(Line line, List<Long> ids) throws ServerException {
        long closed = 0;
        for (List<Long> page : pages(ids, KILLS_AT_ONCE)) {
            for (Object answer : line.askAll(page.stream()
                    .map(id -> Line.words("CLIENT", "KILL", "ID", id.toString()))
                    .toList())) {
                closed += Answers.number(line, "CLIENT KILL", answer);
            }
        }
        return closed;
    }

    /**
     * Returns the commands that have {@code rejected_calls} in {@code INFO commandstats}. The names are in lower case,
     * because the server lists a module's commands as the module spells them, such as {@code JSON.SET}.
     */
    private static Set<String> rejectedCommands(Line line) throws ServerException {
        return REJECTED.matcher(Answers.text(line, "INFO", line.ask("INFO", "commandstats")))
                .results()
                .map(match -> match.group(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    private static List<ClientConnection> ofType(Line line, String type) throws ServerException {
        return parse(line, line.ask("CLIENT", "LIST", "TYPE", type));
    }

    private static List<ClientConnection> byId(Line line, List<Long> ids) throws ServerException {
        List<ClientConnection> found = new ArrayList<>();
        for (List<Long> page : pages(ids, PAGE)) {
            Stream<String> words = Stream.concat(
                    Stream.of("CLIENT", "LIST", "ID"), page.stream().map(String::valueOf));
            found.addAll(parse(line, line.ask(words.toArray(String[]::new))));
        }
        return found.stream()
                .filter(c -> !c.flags().contains("M") && !c.flags().contains("S"))
                .toList();
    }

    private static List<List<Long>> pages(List<Long> ids, int size) {
        return IntStream.iterate(0, first -> first < ids.size(), first -> first + size)
                .mapToObj(first -> ids.subList(first, Math.min(first + size, ids.size())))
                .toList();
    }

    private static List<ClientConnection> parse(Line line, Object answer) throws ServerException {
        try {
            return ClientListText.parse(Answers.text(line, LIST, answer));
        } catch (IllegalArgumentException e) {
            throw ServerException.unreadable(line.server(), e);
        }
    }
}
