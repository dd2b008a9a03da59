package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.client.ClientActivity;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes the users, modules, function libraries and clients of one server. Replication and slot migration do not
 * carry these over to another server, except that a full copy replaces the function libraries.
 *
 * @param users the names of the server's ACL users; empty if the operator may not read them
 * @param modules the names of the server's modules
 * @param connections the number of connections that count against {@code maxclients}, from clients and from the cluster
 *     bus
 * @param databasesInUse one more than the number of the highest database with keys
 * @param hasPrimaryAuth whether {@code masterauth} is set; the value is never kept
 * @param libraries for the name of each function library, a digest of its code or {@link #CODE_NOT_READ}. The Optional
 *     is empty if the server has libraries that the operator may not list
 * @param denied the optional permissions that the operator lacks on this server
 * @param usage the users and modules that clients use. The operator reads this only if another node lacks a user or a
 *     module of this server
 * @param clients the server's counters about its clients
 * @param credentials the credentials with which the operator has connected to the server
 */
public record ServerProfile(
        Optional<Set<String>> users,
        Set<String> modules,
        long connections,
        int databasesInUse,
        boolean hasPrimaryAuth,
        Optional<Map<String, String>> libraries,
        Set<OptionalPermission> denied,
        UserAndModuleUsage usage,
        ClientActivity clients,
        Credentials credentials) {
    /** The profile of a freshly installed server. */
    public static final ServerProfile PLAIN = new ServerProfile(
            Optional.of(Set.of("default")),
            Set.of(),
            0,
            0,
            false,
            Optional.of(Map.of()),
            Set.of(),
            UserAndModuleUsage.NONE,
            ClientActivity.NONE);

    public static final String CODE_NOT_READ = "";

    /**
     * Replaces a server's password and certificate authority with numbers. The code that plans a maintenance can then
     * check whether two servers share a secret, without seeing the secret. Different secrets have different numbers,
     * and 0 means unknown.
     *
     * @param password the number of the default user's password
     * @param authority the number of the certificate authority that vouches for the server
     * @param fromFile whether the password is the one in the configuration file. The pod's variables then do not have it
     */
    public record Credentials(int password, int authority, boolean fromFile) {
        public static final Credentials UNKNOWN = new Credentials(0, 0);
        public static final int NO_PASSWORD = -1;

        public Credentials(int password, int authority) {
            this(password, authority, false);
        }
    }

    public ServerProfile {
        users = users.map(Set::copyOf);
        modules = Set.copyOf(modules);
        libraries = libraries.map(Map::copyOf);
        denied = Set.copyOf(denied);
    }

    public ServerProfile(
            Optional<Set<String>> users,
            Set<String> modules,
            long connections,
            int databasesInUse,
            boolean hasPrimaryAuth,
            Optional<Map<String, String>> libraries,
            Set<OptionalPermission> denied,
            UserAndModuleUsage usage,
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

    public ServerProfile with(Credentials used) {
        return new ServerProfile(
                users, modules, connections, databasesInUse, hasPrimaryAuth, libraries, denied, usage, clients, used);
    }

    public ServerProfile with(UserAndModuleUsage read) {
        return new ServerProfile(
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

    public ServerProfile with(ClientActivity other) {
        return new ServerProfile(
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

    public ServerProfile withLibraries(Optional<Map<String, String>> others) {
        return new ServerProfile(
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

    /**
     * Returns whether the operator knows which commands its Redis user may run. It needs {@code ACL DRYRUN} to find
     * that out.
     */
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
    public Set<String> usersMissingOn(ServerProfile other) {
        return users.flatMap(own -> other.users.map(theirs -> minus(own, theirs)))
                .orElse(Set.of());
    }

    public Set<String> modulesMissingOn(ServerProfile other) {
        return minus(modules, other.modules);
    }

    private static Set<String> minus(Set<String> all, Set<String> others) {
        return all.stream().filter(name -> !others.contains(name)).collect(Collectors.toUnmodifiableSet());
    }
}
