package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.slots.OpenSlot;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.UnavailableNodes;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotPlan;
import dev.redismaintenance.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What becomes of slots that somebody has left half-way, a killed tool or a server that died?
 *
 * <p>They are finished forward, from the owner to where they were going: the owner's copy of a key is the truth, a key that only
 * the other has is the other's, so nothing is lost. The way back would be a moment in which the owner answers "no such
 * key" for what has moved already. Only slots of which nothing has become for a while; those that are moving are left alone
 * ({@code NoOtherOperation} waits for them), and so are those whose ends are not both in order, and those of which only the taker says that they are
 * half-way: what it has may be old copies, and keys that were deleted since would be back ({@code ClusterHealthy} refuses).
 */
public final class LeftOpen {
    private LeftOpen() {
    }

    /**
     * Before a maintenance begins and while it lasts: whatever it does next would be refused for them.
     *
     * @param away    is not counted on meanwhile
     * @param touched must not be another maintenance's business
     */
    public static Optional<Decision> finish(Situation s, UnavailableNodes away, Set<NodeId> touched) {
        if (s.slots().moving()) {
            return s.slots().working().filter(w -> w.transfers().stream().anyMatch(t -> t.slots().intersects(s.slots().left())))
                    .map(w -> Decisions.wait(Reason.WaitingForTurn, "completing a slot migration that someone else left unfinished"));
        }
        SlotRanges theirs = s.slots().left().minus(s.ours()).minus(s.view().openToTakersOnly());
        List<OpenSlot> left = s.view().openSlots().stream().filter(o -> theirs.contains(o.slot())).toList();
        List<Transfer> transfers = transfers(s.view(), Map.of(), left);
        if (transfers.isEmpty()) {
            return Optional.empty();
        }
        if (s.slots().failure().isPresent()) {
            return s.slots().failure().map(f -> Decisions.wait(Reason.WaitingForTurn, "a slot migration that someone else left unfinished "
                    + "could not be completed yet. The operator tries again: " + f.message()));
        }
        List<Verdict> verdicts = Decisions.askForSlots(s, SlotPlan.of(transfers, Map.of()), away, touched);
        return Decisions.blocked(SafetyCheckPhase.FOREIGN_SLOTS_OPEN, verdicts, Reason.GateRefused)
                .or(() -> Optional.of(Decisions.act(new Step.MoveSlots(transfers), Reason.WaitingForTurn,
                "completing a slot migration that someone else left unfinished: " + text(s, transfers))));
    }

    /**
     * As {@link #finish(Situation, Away, Set)}, for slots that this maintenance itself has left half-way: at once, and before anything else
     * is moved. Also where a failover has put another node in the place of either end; until it is finished, that one may not know that
     * keys are elsewhere (redis 7.0 and 8.0, measured).
     */
    public static Optional<Decision> finishOurs(Situation s, Reason reason) {
        Optional<Decision> unowned = Unowned.adopt(s, reason);
        if (unowned.isPresent()) {
            return unowned;
        }
        SlotRanges told = s.ours();
        List<OpenSlot> ours = s.view().openSlots().stream().filter(o -> told.contains(o.slot())).toList();
        if (ours.isEmpty() || s.slots().moving()) {
            return Optional.empty();
        }
        if (s.slots().failure().isPresent()) {
            return s.slots().failure().map(f -> Decisions.wait(reason, "an interrupted slot migration could not be completed yet. The "
                    + "operator tries again: " + f.message()));
        }
        List<Transfer> transfers = transfers(s.view(), s.recorded().map(r -> r.placement().positions()).orElse(Map.of()), ours);
        SlotRanges finished = SlotRanges.union(transfers.stream().map(Transfer::slots));
        Optional<OpenSlot> stuck = ours.stream().filter(o -> !finished.contains(o.slot())).findFirst();
        if (transfers.isEmpty()) {
            return stuck.map(o -> Decisions.wait(reason, "the migration of slot " + o.slot() + " from " + s.view().nameOf(o.source())
                    + " to "
                    + s.view().nameOf(o.target()) + " was interrupted. It continues when both nodes are healthy"));
        }
        return Optional.of(Decisions.act(new Step.MoveSlots(transfers), reason, "completing an interrupted slot migration: "
                + text(s, transfers)));
    }

    static String text(Situation s, List<Transfer> transfers) {
        return transfers.stream().map(t -> t.slots() + " from " + s.view().nameOf(t.from()) + " to " + s.view().nameOf(t.to())).collect(Collectors.joining(", "));
    }

    /**
     * From who gives the slot to who takes it, each or the one that has taken its place; a slot without two such ends in order is left
     * out. Never backwards: where the taker owns it already the giver has only to be told (a mover that took it for the giver, at the
     * same time as another one that moved forward, left slots that nobody claimed: seen on redis 8.0).
     */
    static List<Transfer> transfers(ClusterView view, Map<NodeId, Position> recorded, List<OpenSlot> left) {
        Map<NodeId, Map<NodeId, List<Integer>>> slots = new TreeMap<>();
        for (OpenSlot o : left) {
            Optional<Member> owner = view.voters().filter(m -> m.slots().contains(o.slot())).findFirst();
            Optional<Member> taker = successor(view, recorded, o.target()).or(() -> view.primaryOf(o.target()));
            // whoever else owns it has taken over from the giver, and has its keys
            boolean arrived = owner.isPresent() && taker.filter(t -> t.id().equals(owner.get().id())).isPresent();
            Optional<Member> giver = arrived ? view.primaryOf(o.source()) : owner;
            boolean inOrder = Stream.of(giver, taker).allMatch(end -> end.filter(m -> m.reachable() && !suspected(view, m)).isPresent());
            if (inOrder && owner.flatMap(Member::report).filter(NodeReport::stateOk).isPresent()
                    && !giver.get().id().equals(taker.get().id())) {
                slots.computeIfAbsent(giver.get().id(), x -> new TreeMap<>()).computeIfAbsent(taker.get().id(), x -> new ArrayList<>()).add(o.slot());
            }
        }
        List<Transfer> transfers = new ArrayList<>();
        slots.forEach((from, takers) -> takers.forEach((to, some) -> transfers.add(new Transfer(from, to, SlotRanges.of(some)))));
        return transfers;
    }

    /**
     * A primary that has failed stays a primary without slots until it is back, so only the snapshot tells who has replaced it: a node of
     * its shard that now owns slots of that shard. The keys that had arrived are there.
     */
    private static Optional<Member> successor(ClusterView view, Map<NodeId, Position> recorded, NodeId node) {
        if (view.member(node).filter(m -> m.emptyPrimary() && failed(view, m)).isEmpty()) {
            return Optional.empty();
        }
        return shardOf(recorded, node).flatMap(shard -> view.voters()
                .filter(m -> shardOf(recorded, m.id()).equals(Optional.of(shard)) && m.slots().intersects(shard.slots()))
                .findFirst());
    }

    /** Returns the position of the node's primary, or its own. */
    private static Optional<Position> shardOf(Map<NodeId, Position> recorded, NodeId node) {
        return Optional.ofNullable(recorded.get(node)).map(position -> recorded.get(position.primary().orElse(node)));
    }

    /**
     * A server that is cut off from the others suspects all of them. Its word does not count once they have marked it as failed: the slots
     * that it has left open keep a Redis target down until they are closed (measured, 8.0).
     */
    private static boolean suspected(ClusterView view, Member node) {
        return node.failing() && (failed(view, node) || view.all().stream()
                .anyMatch(reporter -> reporter.row(node.id()).filter(NodeRow::failing).isPresent() && !failed(view, reporter)));
    }

    private static boolean failed(ClusterView view, Member node) {
        return view.all().stream().anyMatch(reporter -> reporter.row(node.id()).filter(NodeRow::failed).isPresent());
    }
}
