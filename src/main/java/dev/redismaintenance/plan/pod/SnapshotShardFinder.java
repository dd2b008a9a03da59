package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SnapshotNodeMatcher;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the present primary of the shard to which a node belonged before its maintenance. The shard is normally found
 * by the slots that it had then. After a rebalance it has other slots, and is found through its former nodes.
 */
final class SnapshotShardFinder {
    private SnapshotShardFinder() {}

    static Optional<Member> primary(Situation s) {
        Placement placement = s.recorded().orElseThrow().placement();
        SlotRanges slots = placement.shardSlots(placement.node());
        Optional<Member> unchanged = s.ownerOfAll(slots);
        if (unchanged.isPresent() || !s.transfers().isEmpty() || !s.guests().isEmpty()) {
            return unchanged;
        }
        SnapshotNodeMatcher nodes = new SnapshotNodeMatcher(placement, s.view());
        Stream<NodeId> copies = placement.positions().keySet().stream()
                .filter(id -> placement.shardSlots(id).equals(slots))
                .sorted();
        return Stream.concat(Stream.of(placement.node()), copies)
                .flatMap(id -> s.view().primaryOf(nodes.id(id)).stream())
                .filter(primary -> primary.slots().intersects(slots))
                .findFirst()
                // last resort, if the node has a new ID and no other node of its shard is known: take the primary that
                // owns most of the shard's former slots
                .or(() -> s.view()
                        .voters()
                        .filter(primary -> primary.slots().hasMostOf(slots))
                        .findFirst());
    }

    /** Makes an empty node a replica of its shard again. A node that someone has given slots, or attached elsewhere, stays as it is. */
    static Optional<Decision> rejoin(Situation s, Member node) {
        return primary(s.toRestore())
                .filter(owner -> node.role() == Role.PRIMARY
                        && !ChangesByOthers.exist(s)
                        && !node.voter()
                        && !s.lent().contains(node.id()))
                .map(owner -> Decisions.replicate(
                        s,
                        node.id(),
                        owner.id(),
                        s.awayWithoutTarget(),
                        Set.of(node.id()),
                        Reason.RestoringShards,
                        node.name() + " becomes a replica of " + owner.name()));
    }
}
