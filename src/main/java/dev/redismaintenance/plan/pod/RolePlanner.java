package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.MovedPodRisks;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.Candidates;
import dev.redismaintenance.plan.replica.PrimarySpread;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import dev.redismaintenance.plan.replica.TakeoverMismatches;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses other roles than the recorded roles after pods have moved to other workers ({@link MovedPodRisks}), so that the
 * cluster can still lose any one worker. If the cluster could lose any one zone before, roles that preserve that are
 * preferred.
 *
 * <ol>
 * <li>A node gets its shard back whenever that leaves no worker with too many primaries.</li>
 * <li>Otherwise the node stays a replica, if that avoids the risk.</li>
 * <li>Otherwise the maintenance that ends last fails other shards over ({@link PrimarySpread}).</li>
 * <li>If no failovers can avoid the risk, or a safety check refuses them, the recorded role is restored and the risk is
 *     reported.</li>
 * </ol>
 */
final class RolePlanner {
    private final Situation s;
    private final MovedPodRisks relocation;

    private RolePlanner(Situation s, MovedPodRisks relocation) {
        this.s = s;
        this.relocation = relocation;
    }

    /** Returns empty if no moved pod could have put the cluster at risk, so that the original roles can be restored. */
    static Optional<RolePlanner> of(Situation s) {
        return MovedPodRisks.of(s).map(relocation -> new RolePlanner(s, relocation));
    }

    /**
     * Returns whether to delay making the node a primary again until the borrowed replicas have returned to their
     * former roles. Its promotion would put too many primaries on one worker or zone, so it might have to be reversed.
     */
    boolean postponesFailback(Member owner, Member node) {
        return relocation.exposureWith(node) > 0 && (relocation.endsLast() || keeps(owner, node));
    }

    /**
     * Returns whether the present primary ({@code owner}) should keep the shard, because failing back to {@code node}
     * would put too many primaries on one worker or zone.
     */
    boolean keeps(Member owner, Member node) {
        return relocation.exposureWith(owner) < relocation.exposureWith(node);
    }

    Optional<Decision> next() {
        return relocation.domains().stream()
                .filter(domain -> relocation.endsLast())
                .flatMap(
                        domain -> PrimarySpread.next(s.view().voters().toList(), this::eligible, domain)
                                .map(f -> failOver(f, domain))
                                .stream())
                .filter(decision -> !(decision instanceof Decision.Refuse))
                .findFirst();
    }

    private Decision failOver(PrimarySpread.Failover f, FailureDomain domain) {
        String why = "so that the cluster can still lose any one " + domain.kind() + ": " + relocation.message();
        if (!f.to().available()) {
            return Decisions.wait(
                    Reason.WaitingForReplica,
                    "pod " + f.to().name() + " is not ready yet. It has to become a primary, " + why
                            + ". If this does not change, set skipShardsRestore: true");
        }
        return Candidates.handOver(
                s,
                f.from(),
                f.to(),
                s.awayWithoutTarget(),
                f.from().id(),
                Reason.RestoringShards,
                "failing over the shard (slots " + f.from().slots() + ") from "
                        + f.from().name() + " to " + f.to().name() + ", " + why);
    }

    /**
     * Returns the replicas that may take over from the primary. A replica with a broken link is left out instead of
     * waited for, because the end of a maintenance must not depend on the repair of another shard.
     */
    private List<Member> eligible(Member primary) {
        // if the maintenance has migrated this node's slots, the node must stay their primary. After a failover, the
        // restore would take the slots back from the promoted replica
        if (s.recorded().filter(Recorded::slotsMoved).isPresent() && s.node().equals(Optional.of(primary.id()))) {
            return List.of();
        }
        return s.view().replicasOf(primary.id()).stream()
                .filter(replica -> replica.receivesStream()
                        && !isFromOtherShard(replica, primary)
                        && mayTakeOver(replica, primary))
                .sorted(Comparator.comparing((Member m) -> !relocation.wasPrimary(m))
                        .thenComparing(Member::id))
                .toList();
    }

    /** Returns whether the replica belonged to another shard before the maintenance. Such a replica is not promoted. */
    private boolean isFromOtherShard(Member replica, Member primary) {
        SlotRanges recorded = s.recorded().orElseThrow().placement().shardSlots(replica.id());
        return !recorded.isEmpty() && !recorded.intersects(primary.slots());
    }

    private boolean mayTakeOver(Member replica, Member primary) {
        // after the failover, the present primary has to replicate from the present replica
        if (!TakeoverChecks.alwaysReplicates(/* replica= */ primary, /* primary= */ replica)) {
            return false;
        }
        // the operator knows which ACL users and modules clients use only for the shard in maintenance. In any other
        // shard, it must assume that any mismatch between the two servers would break the application
        if (TakeoverMismatches.exist(primary, replica)
                && s.ownersOfShard().stream().noneMatch(owner -> owner.id().equals(primary.id()))) {
            return false;
        }
        Set<NodeId> others = s.view().replicasOf(primary.id()).stream()
                .map(Member::id)
                .filter(id -> !id.equals(replica.id()))
                .collect(Collectors.toSet());
        Candidates only = new Candidates(s, primary, others, false);
        // the pod in maintenance is accepted even if it is unready: after a full copy, that lasts until its next probe
        return only.best(any -> true).isPresent()
                || (s.node().equals(Optional.of(replica.id()))
                        && only.returning().isPresent());
    }
}
