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
 * Rehearses the maintenance of the pods that one cluster has on a worker, and decides whether some of these pods should
 * first move to another worker.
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
        // Moving a replica is preferred to borrowing a spare. A drain evicts the replica anyway, and the replica can
        // then take over on its new worker.
        boolean borrows = e.resource().automatic() && plain.promotesSpare();
        if (!e.evicting().whenNeeded() || !(awaited || borrows || plain.movesSlotsOrFails())) {
            return plain;
        }
        boolean refused = plain.refused();
        EvictionCandidates.Choices choices = movers(e, candidates, refused);
        // A new worker may never be added, so the plan relies on a new worker only if nothing else helps.
        Optional<WorkerRehearsal> moving = moving(candidates, choices.present(), plain)
                .map(r -> e.resource().requestedBy().isPresent() ? r.movingTogether() : r)
                .or(() -> refused
                        ? moving(candidates, choices.withNewNodes(), plain).filter(r -> !r.refused())
                        : Optional.empty());
        boolean awaitsSibling =
                candidates.get(0).situation().peers().stream().anyMatch(p -> p.is(Peer.Is.SIBLING) && !p.settled());
        // A pod that cannot move is not reported while a PodDisruptionBudget delays the copy of its shard. No pod has
        // to move once the budget allows that copy.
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
     * Returns the rehearsal in which the chosen pods move first, if it is better than the plain rehearsal. It can
     * succeed although some pods cannot move, because their shards may migrate their slots to a shard whose pod can
     * move.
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
