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
 * a preStop hook runs.
 *
 * <p>Keys that arrive at that primary may be lost with its pod. A migration also disturbs the primary's failover: Redis
 * forgets open slots in a failover, and a migration target that raises the epoch can void the election
 * (clusterSendFailoverAuthIfNeeded). The migration continues if the terminating primary is a source without a good
 * replica, because each key that moves away from it is saved.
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

    /** Returns the wait before a migration that would be paused at once. */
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
