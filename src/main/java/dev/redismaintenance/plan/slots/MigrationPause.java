package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Pauses a slot migration while the pod of a primary is terminating. The server of such a pod still looks healthy while
 * a preStop hook runs, but keys that move to it can be lost with the pod.
 *
 * <p>A migration also disturbs the failover of that primary. Redis forgets in a failover which slots are being
 * migrated. And a migration target that raises its config epoch can void the election
 * (clusterSendFailoverAuthIfNeeded).
 *
 * <p>The migration continues if the terminating primary only gives slots away and has no replica that could take over,
 * because each key that leaves it is rescued.
 */
public final class MigrationPause {
    private MigrationPause() {}

    /** Returns the step that stops a running migration. The slots that are already being moved are still completed. */
    public static Optional<Decision> pause(Situation s, Reason reason) {
        return s.slots()
                .working()
                .flatMap(working -> terminatingBlocker(s.view(), working.transfers()))
                .map(pod -> Decisions.act(
                        new Step.StopSlots(Set.of()),
                        reason,
                        "pausing the slot migration, because pod " + pod.name() + " is terminating"));
    }

    /**
     * Returns a decision to wait instead of starting this slot migration, if a terminating pod would make the operator
     * pause the migration at once.
     */
    static Optional<Decision> await(Situation s, List<Transfer> transfers, Reason reason) {
        return terminatingBlocker(s.view(), transfers)
                .map(pod -> Decisions.wait(
                        reason,
                        "pod " + pod.name() + " is terminating. The slot migration continues after its failover or its"
                                + " restart. If neither comes, check the kubelet of its worker"));
    }

    private static Optional<Member> terminatingBlocker(ClusterView view, List<Transfer> transfers) {
        List<Transfer> left = transfers.stream()
                .filter(transfer -> opensSlots(view, transfer))
                .toList();
        if (left.isEmpty()) {
            return Optional.empty();
        }
        return view.all().stream()
                .filter(member -> member.pod().filter(PodFacts::terminating).isPresent())
                .filter(member -> hasGoodReplica(view, member)
                        || left.stream().anyMatch(transfer -> transfer.to().equals(member.id())))
                .findFirst();
    }

    private static boolean opensSlots(ClusterView view, Transfer transfer) {
        SlotRanges closed = transfer.slots().minus(view.open(slot -> true));
        return view.member(transfer.from())
                .filter(source -> source.slots().intersects(closed))
                .isPresent();
    }

    private static boolean hasGoodReplica(ClusterView view, Member member) {
        return member.voter() && view.replicasOf(member.id()).stream().anyMatch(Member::goodCopy);
    }
}
