package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the servers on which a failover or slot migration by the operator will end sharded Pub/Sub subscriptions
 * ({@code SSUBSCRIBE}). The operator closes the affected connections afterwards, so that the clients subscribe again.
 */
public final class ShardChannelImpact {
    private ShardChannelImpact() {}

    /**
     * Returns the nodes that have {@code SSUBSCRIBE} clients, and whose shard gets another primary or other slots in
     * the next step or in a running slot migration.
     */
    public static Set<NodeId> affected(Situation s, Decision decision) {
        Stream<Member> moving = s.slots().working().stream().flatMap(work -> sources(s.view(), work.transfers()));
        Stream<Member> next = decision instanceof Decision.Act act ? changedBy(s.view(), act.step()) : Stream.empty();
        return Stream.concat(moving, next)
                .filter(node -> ClientAccess.activity(node).shardChannels() > 0
                        && ClientAccess.cannotClose(node).isEmpty())
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether the operator's failovers and slot migrations are finished and all servers have seen them, so that
     * no further subscription will end.
     */
    public static boolean areOver(Situation s, Decision decision) {
        boolean takesNoStep = decision instanceof Decision.Refuse
                || decision instanceof Decision.Planned
                || decision.reason() == Reason.WaitingForRelease;
        return decision instanceof Decision.Done
                || (takesNoStep
                        && s.view().agreed()
                        && !s.slots().moving()
                        && s.remembered().failover().isEmpty());
    }

    private static Stream<Member> changedBy(ClusterView view, Step step) {
        if (step instanceof Step.Handover handover) {
            return view.shardOf(handover.from());
        }
        if (step instanceof Step.MoveSlots move) {
            return sources(view, move.transfers());
        }
        if (step instanceof Step.Replicate replicate) {
            return view.member(replicate.node()).stream();
        }
        return step instanceof Step.LetGo letGo ? view.member(letGo.node()).stream() : Stream.empty();
    }

    private static Stream<Member> sources(ClusterView view, List<Transfer> transfers) {
        return transfers.stream().map(Transfer::from).distinct().flatMap(view::shardOf);
    }
}
