package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.node.UserAndModuleUsage;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds out which users and modules the clients of a server use. */
final class UserAndModuleReader {
    /** No value in a line of {@code CLIENT LIST} can contain a space. */
    private static final Pattern USER = Pattern.compile(" user=([^ \\r\\n]+)");

    /** The types of the application's connections. Replication links have other types. */
    private static final List<String> CLIENT_TYPES = List.of("normal", "pubsub");

    private UserAndModuleReader() {}

    static UserAndModuleUsage read(Line line, UserAndModuleUsage asked) throws ServerException {
        return new UserAndModuleUsage(
                asked.users().isEmpty() ? Set.of() : connected(line, asked.users()),
                asked.modules().isEmpty() ? Set.of() : called(line, asked.modules()));
    }

    /**
     * Lists all clients and filters them here, because Redis cannot filter {@code CLIENT LIST} by user (measured, 7.0
     * and 8.8).
     */
    private static Set<String> connected(Line line, Set<String> users) throws ServerException {
        Set<String> connected = new HashSet<>();
        for (String type : CLIENT_TYPES) {
            String clients = Answers.text(line, "CLIENT LIST", line.ask("CLIENT", "LIST", "TYPE", type));
            connected.addAll(USER.matcher(clients)
                    .results()
                    .map(m -> m.group(1))
                    .filter(users::contains)
                    .collect(Collectors.toSet()));
        }
        return connected;
    }

    private static Set<String> called(Line line, Set<String> modules) throws ServerException {
        String statistics = Answers.text(line, "INFO", line.ask("INFO", "commandstats"));
        // Command names are compared in lower case, because the server lists a module's commands as the module spells
        // them, such as JSON.SET.
        InfoText calls = InfoText.parse(statistics.toLowerCase(Locale.ROOT));
        Set<String> called = new HashSet<>();
        for (String module : modules) {
            boolean used =
                    Answers.keys(line, "COMMAND LIST", line.ask("COMMAND", "LIST", "FILTERBY", "MODULE", module))
                            .stream()
                            .map(command -> new String(command, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT))
                            .flatMap(command -> calls.field("cmdstat_" + command).stream())
                            .anyMatch(counts -> !counts.startsWith("calls=0,"));
            if (used) {
                called.add(module);
            }
        }
        return called;
    }
}
