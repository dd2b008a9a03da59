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
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Scope;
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
 * Finds the order in which the nodes of one cluster leave a worker, and the steps of each. This is a pure function.
 * <ol>
 * <li>Four orders are simulated: quick nodes first, primaries first, replicas first, and always the safest next.</li>
 * <li>Each node is rehearsed ({@link Rehearsal}) on the cluster as the earlier ones leave it, until one is refused or has to wait.</li>
 * <li>The best order takes most nodes into maintenance. Among equals, it survives most failures at its worst step, and then copies
 * least.</li>
 * </ol>
 *
 * @param moveTogether the pods that move to another worker first need not wait for each other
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

    /** The facts and the request of one node. */
    public record Candidate(Situation situation, Request request) {
        private boolean replica() {
            return situation.target().filter(t -> t.role() == Role.REPLICA).isPresent();
        }

        /** Nodes that do not answer come first, primaries before replicas: their own cause says more than what the others make of it. */
        private int urgency() {
            return situation
                    .target()
                    .filter(t -> !t.reachable())
                    .map(t -> t.voter() ? 0 : 1)
                    .orElse(2);
        }
    }

    /** @param moves it leaves the worker to serve on another one */
    public record One(String pod, Rehearsal rehearsal, boolean moves) {
        public One(String pod, Rehearsal rehearsal) {
            this(pod, rehearsal, false);
        }

        /** Returns whether the node ends up serving nothing. The worker may still wait for others. */
        boolean arrives() {
            return rehearsal.end() instanceof Decision.Done || rehearsal.end().reason() == Reason.WaitingForRelease;
        }

        /** It needs at most a failover, so it takes seconds and uses nothing that another shard needs. */
        boolean quick() {
            return arrives()
                    && rehearsal.steps().stream()
                            .allMatch(step -> QUICK.contains(step.step().kind()));
        }

        private boolean movesSlots() {
            return rehearsal.end().reason() == Reason.CountingSlots
                    || rehearsal.steps().stream().anyMatch(step -> step.step() instanceof Step.MoveSlots);
        }

        /** Returns the count without which the rehearsal cannot go on. */
        public Optional<Step.CountSlots> neededCount() {
            return rehearsal.end() instanceof Decision.Act act && act.step() instanceof Step.CountSlots count
                    ? Optional.of(count)
                    : Optional.empty();
        }

        /** The last pod has no other to wait for, so its wait is a refusal. */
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

    /** Returns the same for a drain that asks for all these pods anyway. */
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
            // no order copies less or keeps more voters, and trying all costs the square of the pods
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
                placeByPlace(byPrimaries)));
    }

    /** Returns the pods that may begin now: the quick ones at the head of the order together, or else the first alone. */
    List<One> next() {
        List<One> quick = parts.stream()
                .takeWhile(one -> one.moves() == moveTogether && one.quick())
                .toList();
        return quick.isEmpty() ? parts.stream().limit(1).toList() : quick;
    }

    /**
     * The same where some move to another worker first: each is in service there before the next one goes.
     *
     * @param movers their pods
     */
    public static WorkerRehearsal moving(List<Candidate> candidates, Set<String> movers) {
        List<One> moved = new ArrayList<>();
        List<Candidate> rest = new ArrayList<>(candidates);
        for (Candidate c : candidates.stream()
                .filter(one -> movers.contains(one.request().podName()))
                .toList()) {
            Situation situation = elsewhere(c.situation(), moved);
            One one = new One(
                    c.request().podName(), Rehearsal.of(situation, c.request().in(Scope.MOVE), true), true);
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

    /** With these pods on workers of their own, and all else as it was. */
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

    /** That a pod moves, and its shard is handed over, is safer than that slots move: it takes no voter away. */
    public boolean movesSlotsOrFails() {
        return parts.stream().anyMatch(One::movesSlots) || refused();
    }

    /** Returns whether a pod keeps the slots in its shard here, and would migrate them in the other order. */
    public boolean savesMigrationOf(WorkerRehearsal other) {
        Set<String> migrating =
                other.parts().stream().filter(One::movesSlots).map(One::pod).collect(Collectors.toSet());
        return !refused()
                && parts.stream().anyMatch(one -> migrating.contains(one.pod()) && one.arrives() && !one.movesSlots());
    }

    /** Returns whether a spare is borrowed to take over from a primary. */
    public boolean promotesSpare() {
        return parts.stream()
                .map(One::rehearsal)
                .anyMatch(one -> one.steps().stream()
                        .anyMatch(step -> step.step() instanceof Step.Handover handover
                                && one.last().loans().stream()
                                        .anyMatch(loan -> loan.spare().equals(handover.to()))));
    }

    /** Returns whether a person has to act before the worker can be released. */
    public boolean refused() {
        return stop().filter(One::refused).isPresent();
    }

    /** Returns whether a PodDisruptionBudget keeps a shard from being copied or migrated. */
    public boolean awaitsBudget() {
        return stop().map(one -> one.rehearsal().end().reason())
                .filter(reason -> reason == Reason.BudgetTooSmall || reason == Reason.BudgetsOverlap)
                .isPresent();
    }

    /** Returns the first of the best. */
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
        return soFar.whole();
    }

    /** Returns the order that takes the best of the remaining nodes at each place. */
    private static WorkerRehearsal placeByPlace(List<Candidate> candidates) {
        WorkerRehearsal soFar = new WorkerRehearsal(List.of());
        List<Candidate> rest = new ArrayList<>(candidates);
        while (!rest.isEmpty() && soFar.stop().isEmpty()) {
            WorkerRehearsal before = soFar;
            soFar = best(rest.stream().map(before::then));
            String chosen = soFar.parts().get(soFar.parts().size() - 1).pod();
            rest.removeIf(c -> c.request().podName().equals(chosen));
        }
        return rest.isEmpty() ? soFar.whole() : soFar;
    }

    private WorkerRehearsal whole() {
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

    /** Returns the last node if it is refused or has to wait. Nothing after it is known. */
    public Optional<One> stop() {
        return parts.stream()
                .skip(Math.max(0, parts.size() - 1))
                .filter(one -> !one.arrives())
                .findFirst();
    }

    /** Returns the first of these pods whose last attempt was refused. */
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

    /** Returns how many failures the cluster survives at the worst moment. */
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

    /** The situation of one node when another one of its cluster has gone into maintenance; of another cluster nothing changes. */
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
