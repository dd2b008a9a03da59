package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.client.ClientActivity;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a server has of its own, apart from its settings. Replication and slot migration carry none of it over, except that a full copy
 * replaces the function libraries.
 *
 * @param users the names of its ACL users; empty if they may not be read
 * @param modules the names of its modules
 * @param connections those that count against {@code maxclients}: of clients and of the cluster bus
 * @param databasesInUse one more than the number of the highest database with keys
 * @param hasPrimaryAuth whether {@code masterauth} is set; the value is never kept
 * @param libraries a digest of each function library by its name, or {@link #CODE_NOT_READ}; empty if there are libraries that may not be
 *     listed
 * @param denied the optional permissions that the operator lacks on this server
 * @param usage what its clients use; read only if another node lacks one of its users or modules
 * @param clients the counters of its clients
 * @param credentials those with which the operator has read it
 */
public record Profile(
        Optional<Set<String>> users,
        Set<String> modules,
        long connections,
        int databasesInUse,
        boolean hasPrimaryAuth,
        Optional<Map<String, String>> libraries,
        Set<OptionalPermission> denied,
        Usage usage,
        ClientActivity clients,
        Credentials credentials) {
    /** A server as it is installed. */
    public static final Profile PLAIN = new Profile(
            Optional.of(Set.of("default")),
            Set.of(),
            0,
            0,
            false,
            Optional.of(Map.of()),
            Set.of(),
            Usage.NONE,
            ClientActivity.NONE);

    public static final String CODE_NOT_READ = "";

    /**
     * Numbers that let decisions compare secrets without seeing one. Servers with different secrets have different numbers; 0 is unknown.
     *
     * @param password that of the default user
     * @param authority the certificate authority that vouches for the server
     */
    public record Credentials(int password, int authority) {
        public static final Credentials UNKNOWN = new Credentials(0, 0);
        public static final int NO_PASSWORD = -1;
    }

    public Profile {
        users = users.map(Set::copyOf);
        modules = Set.copyOf(modules);
        libraries = libraries.map(Map::copyOf);
        denied = Set.copyOf(denied);
    }

    public Profile(
            Optional<Set<String>> users,
            Set<String> modules,
            long connections,
            int databasesInUse,
            boolean hasPrimaryAuth,
            Optional<Map<String, String>> libraries,
            Set<OptionalPermission> denied,
            Usage usage,
            ClientActivity clients) {
        this(
                users,
                modules,
                connections,
                databasesInUse,
                hasPrimaryAuth,
                libraries,
                denied,
                usage,
                clients,
                Credentials.UNKNOWN);
    }

    public Profile with(Credentials used) {
        return new Profile(
                users, modules, connections, databasesInUse, hasPrimaryAuth, libraries, denied, usage, clients, used);
    }

    public Profile with(Usage read) {
        return new Profile(
                users,
                modules,
                connections,
                databasesInUse,
                hasPrimaryAuth,
                libraries,
                denied,
                read,
                clients,
                credentials);
    }

    public Profile with(ClientActivity other) {
        return new Profile(
                users,
                modules,
                connections,
                databasesInUse,
                hasPrimaryAuth,
                libraries,
                denied,
                usage,
                other,
                credentials);
    }

    public Profile withLibraries(Optional<Map<String, String>> others) {
        return new Profile(
                users,
                modules,
                connections,
                databasesInUse,
                hasPrimaryAuth,
                others,
                denied,
                usage,
                clients,
                credentials);
    }

    /** Returns whether the server tells what the operator's user may run. */
    public boolean hasKnownPermissions() {
        return !denied.contains(OptionalPermission.ACL_DRYRUN);
    }

    /** Returns the names of the libraries, as far as they are known. */
    public Set<String> libraryNames() {
        return libraries.map(Map::keySet).orElse(Set.of());
    }

    public boolean hasLibraries() {
        return libraries.filter(Map::isEmpty).isEmpty();
    }

    /** Returns the users that the other server lacks. Returns none if the users of either server are not known. */
    public Set<String> usersMissingOn(Profile other) {
        return users.flatMap(own -> other.users.map(theirs -> minus(own, theirs)))
                .orElse(Set.of());
    }

    public Set<String> modulesMissingOn(Profile other) {
        return minus(modules, other.modules);
    }

    private static Set<String> minus(Set<String> all, Set<String> others) {
        return all.stream().filter(name -> !others.contains(name)).collect(Collectors.toUnmodifiableSet());
    }
}
