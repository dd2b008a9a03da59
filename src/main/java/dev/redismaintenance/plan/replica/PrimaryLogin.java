package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.CliCommand;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Judges whether a node can log in at a primary in order to replicate it. A primary never uses its own
 * {@code masterauth}, so a missing or outdated value shows only after a failover. The operator cannot foresee a wrong
 * value, because it knows only whether the setting is set.
 */
final class PrimaryLogin {
    private PrimaryLogin() {}

    /**
     * Returns why the node will probably fail to authenticate at the primary, and how to fix that. The text continues a
     * sentence that begins with the name of the node.
     */
    static Optional<String> doubt(Member node, Member primary) {
        if (!node.reachable() || !primary.reachable()) {
            return Optional.empty();
        }
        if (!hasAuth(node)) {
            if (!hasAuth(primary)) {
                return Optional.of("has no " + prefix(node) + "auth, and " + primary.name()
                                + " demands a password: set it with CONFIG SET and in its configuration")
                        .filter(text -> lacksPassword(node, primary));
            }
            return Optional.of("has no " + prefix(node) + "auth, unlike " + primary.name()
                    + ", so it will probably be unable to replicate " + primary.name()
                    + ": set it with CONFIG SET and in its configuration");
        }
        return node.setting(Setting.PRIMARY_USER)
                .filter(user -> !user.isEmpty())
                .filter(user -> primary.profile()
                        .flatMap(ServerProfile::users)
                        .filter(users -> !users.contains(user))
                        .isPresent())
                .map(user -> "cannot replicate " + primary.name() + ", which lacks the user in its " + prefix(node)
                        + "user: create that user, or correct the setting");
    }

    /**
     * Returns whether the replica logs in as the default user, and that user has different passwords on the replica and
     * on the primary.
     */
    static boolean passwordsDiffer(Member replica, Member primary) {
        int own = replica.credentials().password();
        int other = primary.credentials().password();
        boolean byDefault = Set.of("", "default")
                .contains(replica.setting(Setting.PRIMARY_USER).orElse(""));
        return byDefault && own != 0 && other != 0 && own != other;
    }

    /**
     * Returns whether the node would log in without a password, although the operator needs a password for the
     * primary's default user.
     */
    static boolean lacksPassword(Member node, Member primary) {
        return node.reachable() && !hasAuth(node) && primary.credentials().password() > 0;
    }

    /**
     * Returns the advice to set {@code masterauth}. The command covers all servers that lack the setting, because a
     * primary needs it too after its handover. The text never contains the password.
     */
    static String setPassword(Collection<Member> nodes, Member replica, Member primary) {
        String setting = prefix(replica) + "auth";
        List<Member> servers = nodes.stream()
                .filter(m -> m.pod().isPresent() && lacksPassword(m, primary))
                .toList();
        boolean known = servers.stream()
                .allMatch(m -> m.credentials().fromFile()
                        || CliCommand.source(m.pod().orElseThrow().reach()).isPresent());
        boolean asks = !known || servers.stream().anyMatch(m -> m.credentials().fromFile());
        String login = known ? "" : "export REDISCLI_AUTH=\"$(cat)\"; ";
        return replica.name() + " cannot replicate, because it has no " + setting + " and " + primary.name()
                + " demands a password. Add " + setting + " to the configuration of the servers, and set it now"
                + (asks ? " (with the password in the variable PASSWORD): " : ": ")
                + CliCommand.script(
                        servers,
                        known ? "" : "printf %s \"$PASSWORD\"",
                        true,
                        cli -> login + cli + " CONFIG SET " + setting + " \"$REDISCLI_AUTH\"")
                + " . The link then comes up within seconds";
    }

    private static boolean hasAuth(Member m) {
        return m.profile().filter(ServerProfile::hasPrimaryAuth).isPresent();
    }

    /**
     * Returns the prefix of the names {@code masterauth} and {@code masteruser} on this server. Valkey 8 has renamed
     * these settings, and still accepts the old names.
     */
    static String prefix(Member m) {
        boolean renamed = m.report()
                .filter(r -> r.flavour().equals("valkey") && !r.version().startsWith("7."))
                .isPresent();
        return renamed ? "primary" : "master";
    }
}
