package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;

/** Explains why a replica cannot replicate from its primary. */
public final class BrokenReplicationLink {
    private BrokenReplicationLink() {}

    /**
     * Returns the wait for a replica, with advice if its replication link is down. If only a person can repair the
     * link, the result is a refusal, so that the maintenance stalls at once.
     *
     * @param waitsFor the beginning of the message
     */
    public static Decision await(ClusterView view, Member replica, Member primary, String waitsFor) {
        return repair(view, replica, primary)
                .map(why -> Decisions.refuse(Reason.WaitingForReplica, why))
                .orElseGet(() -> Decisions.wait(Reason.WaitingForReplica, waitsFor + advice(replica, primary)));
    }

    /**
     * Returns whether the replica has no {@code masterauth} although its primary needs a password. A replica whose own
     * password differs from the primary's is a separate case.
     */
    public static boolean lacksPassword(Member replica, Member primary) {
        return PrimaryLogin.lacksPassword(replica, primary) && !PrimaryLogin.passwordsDiffer(replica, primary);
    }

    private static String advice(Member replica, Member primary) {
        if (!isDown(replica, primary)) {
            return "";
        }
        String prefix = PrimaryLogin.prefix(replica);
        return cause(replica, primary)
                .map(why -> ". " + why)
                .orElse(". That is normal for some seconds. If it lasts, check the log of pod " + replica.name()
                        + ", and its " + prefix + "auth and " + prefix + "user");
    }

    public static boolean isDown(Member replica, Member primary) {
        return replica.replicaOf(primary.id())
                && replica.report()
                        .filter(r -> !r.loading()
                                && !r.replication().linkUp()
                                && !r.replication().syncing())
                        .isPresent();
    }

    /**
     * Returns why the replica cannot connect to its primary, and what a person must do about it. Returns empty unless
     * the link is down for a lasting cause, such as a wrong password.
     */
    public static Optional<String> repair(ClusterView view, Member replica, Member primary) {
        if (!isDown(replica, primary) || ShardCopies.isCopying(primary, replica)) {
            return Optional.empty();
        }
        boolean certain = PrimaryLogin.passwordsDiffer(replica, primary)
                || authoritiesDiffer(replica, primary)
                || !TakeoverChecks.canReplicate(replica, primary);
        return lacksPassword(replica, primary)
                ? Optional.of(PrimaryLogin.setPassword(view.all(), replica, primary))
                : cause(replica, primary).filter(why -> certain);
    }

    /**
     * Returns the likely reason why the replica cannot replicate, such as differing passwords or versions. The text has
     * no final full stop.
     */
    public static Optional<String> cause(Member replica, Member primary) {
        return PrimaryLogin.doubt(replica, primary)
                .map(why -> replica.name() + " " + why)
                .or(() -> Optional.of(replica.name() + " cannot replicate from " + primary.name()
                                + ", because their passwords differ")
                        .filter(text -> PrimaryLogin.passwordsDiffer(replica, primary)))
                .or(() -> Optional.of(replica.name() + " cannot replicate from " + primary.name()
                                + ", because their certificate authorities differ")
                        .filter(text -> authoritiesDiffer(replica, primary)))
                .or(() -> olderVersion(replica, primary));
    }

    public static boolean authoritiesDiffer(Member one, Member other) {
        int own = one.credentials().authority();
        int theirs = other.credentials().authority();
        return own != 0 && theirs != 0 && own != theirs;
    }

    public static boolean passwordsDiffer(Member replica, Member primary) {
        return isDown(replica, primary) && PrimaryLogin.passwordsDiffer(replica, primary);
    }

    /**
     * Returns the cause if the replica's version may be too old for its primary. Valkey writes an older format only in
     * a diskless copy, and aborts that copy at a hash field with an expiry (valkey#2735, valkey#3032).
     */
    public static Optional<String> olderVersion(Member replica, Member primary) {
        if (TakeoverChecks.alwaysReplicates(replica, primary)) {
            return Optional.empty();
        }
        String failure = TakeoverChecks.canReplicate(replica, primary)
                ? ". A copy to an older version fails if it is not diskless, or if hash fields expire"
                : ". The older version cannot load its copy";
        return Optional.of(replica.name() + " runs " + TakeoverChecks.version(replica) + ", and " + primary.name()
                + " runs " + TakeoverChecks.version(primary) + failure + ": update " + replica.name()
                + " to the newer version");
    }
}
