package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Precaution;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;

/**
 * Protects the keys of a primary that owns no slot. No client can read them, but they may be acknowledged writes that
 * exist nowhere else. Only a person can tell.
 */
public final class KeysLeftBehind {
    private KeysLeftBehind() {}

    /** Refuses to release the node while it has such keys. */
    public static Optional<Decision> againstRelease(ClusterView view, Member node) {
        long keys = count(view, node);
        if (keys == 0) {
            return Optional.empty();
        }
        return Optional.of(Decisions.refuse(
                Reason.KeysLeftBehind,
                node.name() + " has " + Plural.of(keys, "key")
                        + " in slots that it has given away, and no other node may have "
                        + "those writes. List the keys there with SCAN, write them again through the cluster, and then run FLUSHALL "
                        + "on " + node.name()));
    }

    /**
     * Refuses to move slots back to the node, because that begins by deleting its keys in them. On other versions no
     * client can have written those keys, so they are old copies.
     */
    static Optional<Decision> againstReturn(ClusterView view, Member node) {
        boolean mayBeWrites = node.report()
                .filter(r -> r.needs(Precaution.NO_MOVE_UNDER_MSETEX))
                .isPresent();
        return mayBeWrites ? againstRelease(view, node) : Optional.empty();
    }

    /** Keys of a slot that is on its way are not left behind. Nor are those of a new replica, which others still see as a primary. */
    private static long count(ClusterView view, Member node) {
        if (!node.emptyPrimary() || view.movesSlots(node.id())) {
            return 0;
        }
        return node.report()
                .filter(r -> r.own().role() == Role.PRIMARY && r.own().slots().isEmpty())
                .map(NodeReport::keys)
                .orElse(0L);
    }
}
