package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.plan.ArrivingPods;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the order in which the nodes of one cluster on a worker enter maintenance, and the steps for each node. This is
 * a pure function.
 *
 * <ol>
 * <li>Four orders are simulated: nodes that need at most a failover first, primaries first, replicas first, and always
 *     the safest node next.</li>
 * <li>Each node is simulated ({@link Rehearsal}) on the cluster as it is after the earlier nodes. The simulation of an
 *     order stops at the first node that is refused or has to wait.</li>
 * <li>The best order is the one that takes the most nodes into maintenance. In a tie, the order wins that survives the
 *     most failures at its worst step, and then the order that copies the least data.</li>
 * </ol>
 *
 * @param moveTogether whether the pods that have to move to another worker may move at the same time
 */
public record WorkerRehearsal(List<One> parts, boolean moveTogether) {
    private static final Set<Step.Kind> QUICK = Set.of(
            Step.Kind.TakeSnapshot,
            Step.Kind.WriteMark,
            Step.Kind.SetSetting,
            Step.Kind.Meet,
            Step.Kind.MeetAll,
            Step.Kind.Handover);
    static final Comparator<WorkerRehearsal> BETTER = Comparator.comparingLong(WorkerRehearsal::arriving)
            .thenComparingInt(WorkerRehearsal::leastSurvived)
            .thenComparing(Comparator.comparingLong(WorkerRehearsal::bytes).reversed());

    /** A Redis node on the worker whose maintenance is to be simulated, with the input for that simulation. */
    public record Candidate(Situation situation, Request request) {
        private boolean replica() {
            return situation.target().filter(t -> t.role() == Role.REPLICA).isPresent();
        }

        /**
         * Returns a sort key that puts unreachable primaries first, and then other unreachable nodes. The simulation
         * stops at the first refusal. For an unreachable node that refusal names the real cause, whereas for a healthy
         * node it would only name a consequence.
         */
        private int urgency() {
            return situation
                    .target()
                    .filter(t -> !t.reachable())
                    .map(t -> t.voter() ? 0 : 1)
                    .orElse(2);
        }
    }

    /**
     * The simulated maintenance of one pod.
     *
     * @param moves whether the pod moves to another worker and serves there
     */
    public record One(String pod, Rehearsal rehearsal, boolean moves) {
        public One(String pod, Rehearsal rehearsal) {
            this(pod, rehearsal, false);
        }

        /**
         * Returns whether the simulation takes this node out of service, even if other nodes of the worker still serve.
         */
        boolean arrives() {
            return rehearsal.end() instanceof Decision.Done || rehearsal.end().reason() == Reason.WaitingForRelease;
        }

        /**
         * Returns whether the node needs at most a failover. Its maintenance then takes seconds, and uses nothing that
         * another shard needs.
         */
        boolean quick() {
            return arrives()
                    && rehearsal.steps().stream()
                            .allMatch(step -> QUICK.contains(step.step().kind()));
        }

        private boolean movesSlots() {
            return rehearsal.end().reason() == Reason.CountingSlots
                    || rehearsal.steps().stream().anyMatch(step -> step.step() instanceof Step.MoveSlots);
        }

        /** Returns the step that counts the keys in the node's slots, if the simulation needs their sizes to go on. */
        public Optional<Step.CountSlots> neededCount() {
            return rehearsal.end() instanceof Decision.Act act && act.step() instanceof Step.CountSlots count
                    ? Optional.of(count)
                    : Optional.empty();
        }

        /**
         * Adjusts the result for the pod that is simulated last. An earlier pod can wait for later pods to make the
         * worker safe to shut down. If the last pod still waits, and no other pod is under way or arriving, the wait
         * would never end, so it becomes a refusal.
         */
        private One last() {
            Decision end = rehearsal.end();
            boolean awaitsSibling =
                    rehearsal.last().peers().stream().anyMatch(p -> p.is(Peer.Is.SIBLING) && !p.settled());
            return end.reason() != Reason.WaitingForRelease
                            || awaitsSibling
                            || new ArrivingPods(rehearsal.last()).exist()
                    ? this
                    : new One(
                            pod,
                            new Rehearsal(
                                    rehearsal.steps(),
                                    new Decision.Refuse(Reason.GateRefused, end.message(), end.gates()),
                                    rehearsal.survivesInMaintenance(),
                                    rehearsal.last()));
        }

        boolean refused() {
            return rehearsal.end() instanceof Decision.Refuse;
        }
    }

    public WorkerRehearsal {
        parts = List.copyOf(parts);
    }

    public WorkerRehearsal(List<One> parts) {
        this(parts, false);
    }

    /**
     * Returns a copy that allows the pods to move to other workers at the same time, instead of one by one. This suits
     * a drain, which evicts all these pods anyway.
     */
    public WorkerRehearsal movingTogether() {
        return new WorkerRehearsal(parts, true);
    }

    public static WorkerRehearsal of(List<Candidate> candidates) {
        Comparator<Candidate> byName = Comparator.comparing(c -> c.request().podName());
        Comparator<Candidate> replicasFirst = Comparator.comparingInt(Candidate::urgency)
                .thenComparing(c -> !c.replica())
                .thenComparing(byName);
        Comparator<Candidate> primariesFirst = Comparator.comparingInt(Candidate::urgency)
                .thenComparing(c -> c.situation().target().filter(Member::voter).isEmpty())
                .thenComparing(Candidate::replica)
                .thenComparing(byName);
        List<Candidate> byPrimaries = candidates.stream().sorted(primariesFirst).toList();
        WorkerRehearsal plain = inOrder(byPrimaries);
        if (plain.parts().stream().allMatch(One::quick)) {
            // every pod needs at most a failover, so no other order can be better. Trying the other orders would cost
            // time that grows with the square of the number of pods
            return plain;
        }
        Set<String> quick = byPrimaries.stream()
                .map(new WorkerRehearsal(List.of())::then)
                .map(alone -> alone.parts().get(0))
                .filter(One::quick)
                .map(One::pod)
                .collect(Collectors.toSet());
        Comparator<Candidate> quickFirst = Comparator.comparingInt(Candidate::urgency)
                .thenComparing(c -> !quick.contains(c.request().podName()));
        return best(Stream.of(
                inOrder(byPrimaries.stream().sorted(quickFirst).toList()),
                plain,
                inOrder(candidates.stream().sorted(replicasFirst).toList()),
                greedyOrder(byPrimaries)));
    }

    /**
     * Returns the pods whose maintenance can begin now. Pods at the start of the order that need at most a failover
     * begin together: those that move to another worker if {@code moveTogether} is set, and otherwise those that stay.
     * If the first pod is not of that kind, it begins alone.
     */
    List<One> next() {
        List<One> quick = parts.stream()
                .takeWhile(one -> one.moves() == moveTogether && one.quick())
                .toList();
        return quick.isEmpty() ? parts.stream().limit(1).toList() : quick;
    }

    /**
     * Simulates a maintenance in which some pods move to another worker first. Each of these pods is in service there
     * before the next pod begins.
     *
     * @param movers the names of the pods that move
     */
    public static WorkerRehearsal moving(List<Candidate> candidates, Set<String> movers) {
        List<One> moved = new ArrayList<>();
        List<Candidate> rest = new ArrayList<>(candidates);
        for (Candidate c : candidates.stream()
                .filter(one -> movers.contains(one.request().podName()))
                .toList()) {
            Situation situation = elsewhere(c.situation(), moved);
            One one = new One(
                    c.request().podName(), Rehearsal.of(situation, c.request().in(MaintenanceScope.MOVE), true), true);
            moved.add(one);
            rest.remove(c);
            if (!one.arrives()) {
                return new WorkerRehearsal(moved);
            }
        }
        WorkerRehearsal others = rest.isEmpty()
                ? new WorkerRehearsal(List.of())
                : of(rest.stream()
                        .map(c -> new Candidate(elsewhere(c.situation(), moved), c.request()))
                        .toList());
        return new WorkerRehearsal(
                Stream.concat(moved.stream(), others.parts().stream()).toList());
    }

    /** Returns the situation with each moved pod on a new worker of its own, and with everything else unchanged. */
    private static Situation elsewhere(Situation s, List<One> moved) {
        ClusterView view = s.view();
        for (One one : moved) {
            Optional<NodeId> node = one.rehearsal()
                    .last()
                    .node()
                    .filter(id -> s.view().member(id).isPresent());
            view = node.isPresent() ? view.with(node.get(), pod -> pod.on("another worker, for " + pod.name())) : view;
        }
        return s.leftBy(view, s.peers(), s.lent(), s.guests());
    }

    /**
     * Returns whether the simulated maintenance has to migrate slots, or is refused. In both cases it is better to move
     * a pod to another worker and fail over to it, because the cluster keeps all its primaries that way.
     */
    public boolean movesSlotsOrFails() {
        return parts.stream().anyMatch(One::movesSlots) || refused();
    }

    /** Returns whether this simulated maintenance avoids a slot migration that the other one needs for the same pod. */
    public boolean savesMigrationOf(WorkerRehearsal other) {
        Set<String> migrating =
                other.parts().stream().filter(One::movesSlots).map(One::pod).collect(Collectors.toSet());
        return !refused()
                && parts.stream().anyMatch(one -> migrating.contains(one.pod()) && one.arrives() && !one.movesSlots());
    }

    /**
     * Returns whether the simulation fails over to a spare: a node that the operator borrows as a temporary replica.
     */
    public boolean promotesSpare() {
        return parts.stream()
                .map(One::rehearsal)
                .anyMatch(one -> one.steps().stream()
                        .anyMatch(step -> step.step() instanceof Step.Handover handover
                                && one.last().loans().stream()
                                        .anyMatch(loan -> loan.spare().equals(handover.to()))));
    }

    /** Returns whether the simulation ends in a refusal, so that a person has to act before the worker can stop. */
    public boolean refused() {
        return stop().filter(One::refused).isPresent();
    }

    /**
     * Returns whether the simulation stops because a PodDisruptionBudget would refuse a pod's eviction. The operator
     * copies no data for such an eviction.
     */
    public boolean awaitsBudget() {
        return stop().map(one -> one.rehearsal().end().reason())
                .filter(reason -> reason == Reason.BudgetTooSmall || reason == Reason.BudgetsOverlap)
                .isPresent();
    }

    /** Returns the best of the simulated orders of pods. In a tie, the earliest in the stream wins. */
    private static WorkerRehearsal best(Stream<WorkerRehearsal> several) {
        return several.reduce((a, b) -> BETTER.compare(b, a) > 0 ? b : a).orElseThrow();
    }

    static WorkerRehearsal inOrder(List<Candidate> order) {
        WorkerRehearsal soFar = new WorkerRehearsal(List.of());
        for (Candidate c : order) {
            soFar = soFar.then(c);
            if (soFar.stop().isPresent()) {
                return soFar;
            }
        }
        return soFar.withLastPodChecked();
    }

    /** Builds an order greedily: at each position, it takes the best of the remaining nodes. */
    private static WorkerRehearsal greedyOrder(List<Candidate> candidates) {
        WorkerRehearsal soFar = new WorkerRehearsal(List.of());
        List<Candidate> rest = new ArrayList<>(candidates);
        while (!rest.isEmpty() && soFar.stop().isEmpty()) {
            WorkerRehearsal before = soFar;
            soFar = best(rest.stream().map(before::then));
            String chosen = soFar.parts().get(soFar.parts().size() - 1).pod();
            rest.removeIf(c -> c.request().podName().equals(chosen));
        }
        return rest.isEmpty() ? soFar.withLastPodChecked() : soFar;
    }

    private WorkerRehearsal withLastPodChecked() {
        List<One> all = new ArrayList<>(parts);
        if (!all.isEmpty()) {
            all.set(all.size() - 1, all.get(all.size() - 1).last());
        }
        return new WorkerRehearsal(all);
    }

    private WorkerRehearsal then(Candidate c) {
        Situation situation = c.situation();
        for (One before : parts) {
            situation = after(situation, before);
        }
        One one = new One(c.request().podName(), Rehearsal.of(situation, c.request(), true));
        return new WorkerRehearsal(Stream.concat(parts.stream(), Stream.of(one)).toList());
    }

    /**
     * Returns the last simulated node if that node is refused or has to wait. The steps after that node are unknown.
     */
    public Optional<One> stop() {
        return parts.stream()
                .skip(Math.max(0, parts.size() - 1))
                .filter(one -> !one.arrives())
                .findFirst();
    }

    /** Returns the first of these pods whose latest simulation ended in a refusal. A pod can be simulated twice. */
    Optional<One> refused(Predicate<String> pods) {
        return parts.stream()
                .filter(one -> pods.test(one.pod()))
                .collect(Collectors.toMap(One::pod, one -> one, (before, again) -> again, LinkedHashMap::new))
                .values()
                .stream()
                .filter(One::refused)
                .findFirst();
    }

    /** Returns the number of nodes that end up serving nothing. */
    long arriving() {
        return parts.stream().filter(One::arrives).count();
    }

    /**
     * Returns how many further failures the cluster would survive at the riskiest step of the simulated maintenance.
     */
    int leastSurvived() {
        return parts.stream()
                .flatMap(one -> Stream.concat(
                        one.rehearsal().steps().stream().map(Rehearsal.Foreseen::survives),
                        Stream.of(one.rehearsal().survivesInMaintenance())
                                .filter(with -> one.rehearsal().end() instanceof Decision.Done)))
                .min(Comparator.naturalOrder())
                .orElse(0);
    }

    private long bytes() {
        return parts.stream()
                .flatMap(one -> one.rehearsal().steps().stream())
                .mapToLong(Rehearsal.Foreseen::bytes)
                .sum();
    }

    /**
     * Returns the situation of a node after an earlier node has entered maintenance. The situation is unchanged if the
     * earlier node belongs to another cluster.
     */
    private static Situation after(Situation s, One before) {
        Situation last = before.rehearsal().last();
        if (s.node().flatMap(last.view()::member).isEmpty()) {
            return s;
        }
        List<Peer> peers = new ArrayList<>(s.peers());
        peers.removeIf(p -> p.podName().equals(before.pod()) && !p.released());
        peers.add(new Peer(
                before.pod(),
                before.pod(),
                last.node(),
                last.began(),
                Peer.Is.of(Map.of(
                        Peer.Is.WANTING,
                        true,
                        Peer.Is.EARLIER,
                        true,
                        Peer.Is.BEGUN,
                        true,
                        Peer.Is.SETTLED,
                        true,
                        Peer.Is.SIBLING,
                        true,
                        Peer.Is.RELEASED,
                        before.rehearsal().end() instanceof Decision.Done))));
        Set<NodeId> lent = new HashSet<>(s.lent());
        last.recorded().stream()
                .flatMap(r -> r.loans().stream())
                .map(Loan::spare)
                .forEach(lent::add);
        SlotRanges guests = s.guests().plus(last.recorded().map(Recorded::told).orElse(SlotRanges.NONE));
        return s.leftBy(last.view(), peers, lent, guests);
    }
}
