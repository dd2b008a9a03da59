package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.client.ClientActivity;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.view.Member;
import java.util.Optional;

/** Tells whether the operator can list and close the connections of a server. */
public final class ClientAccess {
    private ClientAccess() {}

    /** Returns the node's client counters, or zero counters if the server does not answer. */
    public static ClientActivity activity(Member node) {
        return node.profile().map(ServerProfile::clients).orElse(ClientActivity.NONE);
    }

    /** Returns why the operator cannot list the node's connections, as a clause for a message. */
    public static Optional<String> cannotList(Member node) {
        if (activity(node).connected() > ClientActivity.MOST_LISTED) {
            return Optional.of(node.name() + " has more than " + ClientActivity.MOST_LISTED
                    + " connections, which are too many to list");
        }
        return lacks(node, OptionalPermission.CLIENT_LIST);
    }

    /** Returns why the operator cannot close the node's sharded subscribers, as a clause for a message. */
    public static Optional<String> cannotClose(Member node) {
        return cannotList(node).or(() -> lacks(node, OptionalPermission.CLIENT_KILL));
    }

    private static Optional<String> lacks(Member node, OptionalPermission permission) {
        return node.profile()
                .filter(profile -> profile.denied().contains(permission))
                .map(profile -> "the Redis user of the operator lacks a permission; grant +" + permission.right());
    }
}
