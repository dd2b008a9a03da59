package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Relocation;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.Candidates;
import dev.redismaintenance.plan.replica.Mismatches;
import dev.redismaintenance.plan.replica.PrimarySpread;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses other roles than the recorded ones after a {@link Relocation}, so that the cluster can still lose any one worker.
 * If it could lose any one zone, roles that keep this come first.
 *
 * <ol>
 * <li>A node gets its shard back whenever that leaves no worker with too many primaries.</li>
 * <li>Otherwise it stays a replica, if that is enough.</li>
 * <li>Otherwise the maintenance that ends last fails shards over ({@link PrimarySpread}).</li>
 * <li>If no failovers are enough, or a safety check refuses them, the recorded role is restored, and the risk is reported.</li>
 * </ol>
 */
final class RolePlanner {
    private final Situation s;
    private final Relocation relocation;

    private RolePlanner(Situation s, Relocation relocation) {
        this.s = s;
        this.relocation = relocation;
    }

    /** Returns empty if the recorded roles are as safe as they were. */
    static Optional<RolePlanner> of(Situation s) {
        return Relocation.of(s).map(relocation -> new RolePlanner(s, relocation));
    }

    /** Returns whether the failback waits until lent spares are home, because it may not be wanted. */
    boolean postponesFailback(Member owner, Member node) {
        return relocation.exposureWith(node) > 0 && (relocation.endsLast() || keeps(owner, node));
    }

    /** Returns whether the shard should stay with its present primary, because the failback would overload a worker or zone. */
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

    /** A replica with a broken link is not waited for: the end of a maintenance must not depend on another shard's repair. */
    private List<Member> eligible(Member primary) {
        // the slots of a node that gave them away would be taken back from its replica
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

    /** Somebody has made it a replica here, and it stays one. */
    private boolean isFromOtherShard(Member replica, Member primary) {
        SlotRanges recorded = s.recorded().orElseThrow().placement().shardSlots(replica.id());
        return !recorded.isEmpty() && !recorded.intersects(primary.slots());
    }

    private boolean mayTakeOver(Member replica, Member primary) {
        // the two would change roles
        if (!TakeoverChecks.alwaysReplicates(/* replica= */ primary, /* primary= */ replica)) {
            return false;
        }
        // the users and modules in use are read only for the node's own shard, so elsewhere any difference may break
        // the application
        if (Mismatches.exist(primary, replica)
                && s.ownersOfShard().stream().noneMatch(owner -> owner.id().equals(primary.id()))) {
            return false;
        }
        Set<NodeId> others = s.view().replicasOf(primary.id()).stream()
                .map(Member::id)
                .filter(id -> !id.equals(replica.id()))
                .collect(Collectors.toSet());
        Candidates only = new Candidates(s, primary, others, false);
        // the node's own pod may have just copied its data, and is then unready until its next probe
        return only.best(any -> true).isPresent()
                || (s.node().equals(Optional.of(replica.id()))
                        && only.returning().isPresent());
    }
}
