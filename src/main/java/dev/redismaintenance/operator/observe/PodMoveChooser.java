package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.WorkerRehearsal;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Simulates the maintenance of the pods that one cluster has on a worker, and decides whether some of these pods should
 * first move to another worker. For example, moving a replica off its primary's worker allows a failover instead of a
 * slot migration.
 */
record PodMoveChooser(EvictionCandidates movers) {

    /** @param troubles receives the reason for each pod that would have to move to another worker but cannot */
    WorkerRehearsal of(WorkerMaintenanceInputs e, List<Observation> cluster, Map<String, Trouble> troubles)
            throws KubernetesException {
        List<WorkerRehearsal.Candidate> candidates = cluster.stream()
                .map(l -> new WorkerRehearsal.Candidate(l.situation(), l.asked().toPlan(e.now())))
                .toList();
        WorkerRehearsal plain = WorkerRehearsal.of(candidates);
        boolean awaited =
                e.resource().automatic() && candidates.stream().anyMatch(c -> isAwaitedByPrimary(c.situation()));
        // If the plan would fail over to a node borrowed from outside the shard, try to move the shard's own replica
        // instead. A drain evicts that replica anyway, and it can take over on its new worker.
        boolean borrows = e.resource().automatic() && plain.promotesSpare();
        if (!e.evicting().whenNeeded() || !(awaited || borrows || plain.movesSlotsOrFails())) {
            return plain;
        }
        boolean refused = plain.refused();
        EvictionCandidates.Choices choices = movers(e, candidates, refused);
        // First try to move the pods to existing workers. Rely on a worker that is yet to be added only if the
        // maintenance would otherwise be refused, because that worker may never come.
        Optional<WorkerRehearsal> moving = moving(candidates, choices.present(), plain)
                .map(r -> e.resource().requestedBy().isPresent() ? r.movingTogether() : r)
                .or(() -> refused
                        ? moving(candidates, choices.withNewNodes(), plain).filter(r -> !r.refused())
                        : Optional.empty());
        boolean awaitsSibling =
                candidates.get(0).situation().peers().stream().anyMatch(p -> p.is(Peer.Is.SIBLING) && !p.settled());
        // Report the pods that cannot move only if they are the real obstacle. They are not if the maintenance just
        // waits for a PodDisruptionBudget: once the budget allows it, the shard is copied and no pod has to move.
        troubles.putAll(
                refused && moving.isEmpty() && !awaitsSibling && !plain.awaitsBudget()
                        ? choices.present().troubles()
                        : Map.of());
        return moving.filter(r -> awaited || !awaitsSibling).orElse(plain);
    }

    /**
     * Returns whether this replica's primary, on the same worker, waits for the replica to move. That happens if the
     * primary was promoted after its own maintenance had begun.
     */
    private static boolean isAwaitedByPrimary(Situation s) {
        Optional<NodeId> primary = s.target().flatMap(Member::primary);
        return primary.isPresent()
                && s.peers().stream()
                        .anyMatch(p ->
                                p.is(Peer.Is.SIBLING) && p.settled() && p.node().equals(primary));
    }

    /**
     * Simulates the maintenance with the chosen pods moved to other workers first. Returns that plan if it is better
     * than {@code plain}, the plan without moves. It can work even if some pods cannot move, because their slots can
     * migrate to a shard whose pod has moved.
     */
    private static Optional<WorkerRehearsal> moving(
            List<WorkerRehearsal.Candidate> candidates, EvictionCandidates.Choice choice, WorkerRehearsal plain) {
        return choice.pods().isEmpty()
                ? Optional.empty()
                : Optional.of(WorkerRehearsal.moving(candidates, choice.pods()))
                        .filter(r -> (plain.refused() && (choice.troubles().isEmpty() || !r.refused()))
                                || !r.movesSlotsOrFails()
                                || r.savesMigrationOf(plain));
    }

    /**
     * Returns the pods that could move. If the operator lacks the permission to check where pods can run, no pod moves,
     * provided that the slots can be migrated instead. Otherwise the missing permission is thrown.
     */
    private EvictionCandidates.Choices movers(
            WorkerMaintenanceInputs e, List<WorkerRehearsal.Candidate> candidates, boolean refused)
            throws KubernetesException {
        try {
            return movers.of(
                    e.resource(),
                    candidates.stream()
                            .map(WorkerRehearsal.Candidate::situation)
                            .toList(),
                    e.evicting().asked());
        } catch (KubernetesException failure) {
            if (refused || !failure.forbidden()) {
                throw failure;
            }
            return EvictionCandidates.Choices.NONE;
        }
    }
}
