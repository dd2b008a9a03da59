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

/** Rehearses the pods that one cluster has on a worker, and chooses whether some of them move to another worker first. */
record RehearsalChoice(EvictionCandidates movers) {

    /** @param troubles receives why a pod that would have to move to another worker cannot */
    WorkerRehearsal of(EnteringWorker e, List<Observation> cluster, Map<String, Trouble> troubles)
            throws KubernetesException {
        List<WorkerRehearsal.Candidate> candidates = cluster.stream()
                .map(l -> new WorkerRehearsal.Candidate(l.situation(), l.asked().toPlan(e.now())))
                .toList();
        WorkerRehearsal plain = WorkerRehearsal.of(candidates);
        boolean awaited =
                e.resource().automatic() && candidates.stream().anyMatch(c -> isAwaitedByPrimary(c.situation()));
        // a drain evicts the replica anyway, which can then take over instead of a spare
        boolean borrows = e.resource().automatic() && plain.promotesSpare();
        if (!e.evicting().whenNeeded() || !(awaited || borrows || plain.movesSlotsOrFails())) {
            return plain;
        }
        boolean refused = plain.refused();
        EvictionCandidates.Choices choices = movers(e, candidates, refused);
        // a new worker may never come, so it counts only where nothing else helps
        Optional<WorkerRehearsal> moving = moving(candidates, choices.present(), plain)
                .map(r -> e.resource().requestedBy().isPresent() ? r.movingTogether() : r)
                .or(() -> refused
                        ? moving(candidates, choices.withNewNodes(), plain).filter(r -> !r.refused())
                        : Optional.empty());
        boolean awaitsSibling =
                candidates.get(0).situation().peers().stream().anyMatch(p -> p.is(Peer.Is.SIBLING) && !p.settled());
        // no pod has to move once the budget allows the copy
        troubles.putAll(
                refused && moving.isEmpty() && !awaitsSibling && !plain.awaitsBudget()
                        ? choices.present().troubles()
                        : Map.of());
        return moving.filter(r -> awaited || !awaitsSibling).orElse(plain);
    }

    /** A pod that was promoted after it had begun waits for its replica to move. */
    private static boolean isAwaitedByPrimary(Situation s) {
        Optional<NodeId> primary = s.target().flatMap(Member::primary);
        return primary.isPresent()
                && s.peers().stream()
                        .anyMatch(p ->
                                p.is(Peer.Is.SIBLING) && p.settled() && p.node().equals(primary));
    }

    /** A shard that cannot move may give its slots to one that can. */
    private static Optional<WorkerRehearsal> moving(
            List<WorkerRehearsal.Candidate> candidates, EvictionCandidates.Choice choice, WorkerRehearsal plain) {
        return choice.pods().isEmpty()
                ? Optional.empty()
                : Optional.of(WorkerRehearsal.moving(candidates, choice.pods()))
                        .filter(r -> (plain.refused() && (choice.troubles().isEmpty() || !r.refused()))
                                || !r.movesSlotsOrFails()
                                || r.savesMigrationOf(plain));
    }

    /** An operator that may not check whether pods can run elsewhere moves none, if the slots can move instead. */
    private EvictionCandidates.Choices movers(
            EnteringWorker e, List<WorkerRehearsal.Candidate> candidates, boolean refused) throws KubernetesException {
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
