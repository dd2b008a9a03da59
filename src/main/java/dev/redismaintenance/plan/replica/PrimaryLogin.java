package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.Profile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import java.util.Optional;

/**
 * Judges whether a node can log in at a primary in order to replicate it. A primary never uses its {@code masterauth}, so a missing or
 * outdated one shows only after a failover. A wrong password cannot be foreseen, because the operator knows only whether one is set.
 */
public final class PrimaryLogin {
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

    /** Returns what to check if the link of a replica is down, as the end of a message. Returns nothing if the link is not down. */
    public static String adviceIfDown(Member replica, Member primary) {
        boolean down = replica.replicaOf(primary.id())
                && replica.report()
                        .filter(r -> !r.loading()
                                && !r.replication().linkUp()
                                && !r.replication().syncing())
                        .isPresent();
        if (!down) {
            return "";
        }
        String log = "If the link stays down, the log of pod " + replica.name() + " gives the reason";
        String login = ", such as a wrong " + prefix(replica) + "auth or " + prefix(replica) + "user";
        return doubt(replica, primary)
                .map(why -> ". " + replica.name() + " " + why + ". " + log)
                .orElse(". " + log + login);
    }

    private static boolean hasAuth(Member m) {
        return m.profile().filter(Profile::hasPrimaryAuth).isPresent();
    }

    /** Valkey 8 has renamed the settings, and still accepts the old names. */
    private static String prefix(Member m) {
        boolean renamed = m.report()
                .filter(r -> r.flavour().equals("valkey") && !r.version().startsWith("7."))
                .isPresent();
        return renamed ? "primary" : "master";
    }
}
