package dev.redismaintenance.cluster.node;

import java.util.Optional;
import java.util.Set;

/**
 * Which of the users and modules that were asked about are in use on a server.
 *
 * @param users those with which a client is connected
 * @param modules those of which a command has run since the statistics were reset
 * @param failure why the server could not be asked; all that were asked about then count as in use
 */
public record Usage(Set<String> users, Set<String> modules, Optional<String> failure) {
    public static final Usage NONE = new Usage(Set.of(), Set.of());

    public Usage {
        users = Set.copyOf(users);
        modules = Set.copyOf(modules);
    }

    public Usage(Set<String> users, Set<String> modules) {
        this(users, modules, Optional.empty());
    }

    public boolean isEmpty() {
        return users.isEmpty() && modules.isEmpty();
    }
}
