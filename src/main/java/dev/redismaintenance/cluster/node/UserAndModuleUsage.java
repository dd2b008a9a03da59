package dev.redismaintenance.cluster.node;

import java.util.Optional;
import java.util.Set;

/**
 * Lists the ACL users and modules that are in use on a server. Only the users and modules that the operator asked about
 * are listed.
 *
 * @param users the users as whom at least one client is connected
 * @param modules the modules whose commands have run since the server's statistics were reset
 * @param failure why the operator could not ask the server. All users and modules in question then count as in use
 */
public record UserAndModuleUsage(Set<String> users, Set<String> modules, Optional<String> failure) {
    public static final UserAndModuleUsage NONE = new UserAndModuleUsage(Set.of(), Set.of());

    public UserAndModuleUsage {
        users = Set.copyOf(users);
        modules = Set.copyOf(modules);
    }

    public UserAndModuleUsage(Set<String> users, Set<String> modules) {
        this(users, modules, Optional.empty());
    }

    public boolean isEmpty() {
        return users.isEmpty() && modules.isEmpty();
    }
}
