package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.Profile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import java.util.Optional;
import java.util.Set;

/**
 * Judges whether a node can log in at a primary in order to replicate it. A primary never uses its {@code masterauth}, so a missing or
 * outdated one shows only after a failover. A wrong one cannot be foreseen, because the operator knows only whether it is set.
 */
final class PrimaryLogin {
    private PrimaryLogin() {}

    /** Returns why the login will probably fail, with the next step, as a clause that follows the name of the node. */
    static Optional<String> doubt(Member node, Member primary) {
        if (!node.reachable() || !primary.reachable()) {
            return Optional.empty();
        }
        if (!hasAuth(node)) {
            return Optional.of("has no " + prefix(node) + "auth, unlike " + primary.name()
                            + ", so it will probably be unable to replicate " + primary.name()
                            + ": set it with CONFIG SET and in its configuration")
                    .filter(text -> hasAuth(primary));
        }
        return node.setting(Setting.PRIMARY_USER)
                .filter(user -> !user.isEmpty())
                .filter(user -> primary.profile()
                        .flatMap(Profile::users)
                        .filter(users -> !users.contains(user))
                        .isPresent())
                .map(user -> "cannot replicate " + primary.name() + ", which lacks the user in its " + prefix(node)
                        + "user: create that user, or correct the setting");
    }

    /** Returns whether the replica logs in as the default user, which has another password on its primary than on itself. */
    static boolean passwordsDiffer(Member replica, Member primary) {
        int own = replica.credentials().password();
        int other = primary.credentials().password();
        boolean byDefault = Set.of("", "default")
                .contains(replica.setting(Setting.PRIMARY_USER).orElse(""));
        return byDefault && own != 0 && other != 0 && own != other;
    }

    private static boolean hasAuth(Member m) {
        return m.profile().filter(Profile::hasPrimaryAuth).isPresent();
    }

    /** Valkey 8 has renamed the settings, and still accepts the old names. */
    static String prefix(Member m) {
        boolean renamed = m.report()
                .filter(r -> r.flavour().equals("valkey") && !r.version().startsWith("7."))
                .isPresent();
        return renamed ? "primary" : "master";
    }
}
