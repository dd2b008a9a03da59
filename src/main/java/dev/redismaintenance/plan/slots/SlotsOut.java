package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.gate.UnavailableNodes;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.AssumedOutages;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotPlan;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.replica.TakeoverMismatches;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import dev.redismaintenance.plan.replica.TakeoverNotes;
import dev.redismaintenance.plan.settings.MoveSetting;
import dev.redismaintenance.plan.settings.Pin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The next step of a primary that keeps its role and gives its slots away.
 *
 * <ol>
 * <li>A worker counts what the slots hold; a primary that could not serve them ({@link TakeoverChecks}), or lacks a function library of the node
 *     that they do not bring, takes none of them.</li>
 * <li>{@link Destinations} makes the whole plan, and every gate is asked for the cluster after it, before anything is changed.</li>
 * <li>Replicas of the node are pinned to it: else they, like the node itself, would follow the taker of its last slot (measured).</li>
 * <li>Where each slot is to go is noted in the snapshot. What holds the source up is changed ({@link MoveSetting}).</li>
 * <li>All slots but one move. That one, the emptiest, keeps the node's vote while it is up: until it goes the next failure of
 *     another node is still survived (measured).</li>
 * <li>The last slot moves, by itself: Redis makes a primary whose slots all go in one message a replica of the taker.</li>
 * </ol>
 *
 * <p>Properties: as {@code EnterPlanner}; the plan is made anew from what is left, so only what is half-way binds it. While a worker
 * moves slots, a voter that fails stops it (no slot stays half-way); it goes on when the gates pass again.
 */
public final class SlotsOut {
    private static final long MANY = 10_000;

    private final Situation s;
    private final Member target;
    private final AssumedOutages departure;
    private final boolean forGood;

    /** @param forGood slots may also go where the node could not take them back from as it is now */
    public SlotsOut(Situation situation, Member target, AssumedOutages departure, boolean forGood) {
        this.forGood = forGood;
        this.s = situation;
        this.target = target;
        this.departure = departure;
    }

    /**
     * Before anything is changed. Empty: the gates pass.
     *
     * @param away is not counted on when all slots have moved
     */
    public Optional<Decision> admit(UnavailableNodes away) {
        // what would refuse anyway does so before the servers are troubled with counting
        List<Verdict> before = Decisions.ask(s, emptied(), away, departure.touched());
        Optional<Decision> uncounted = Decisions.blocked(SafetyCheckPhase.SLOT_PLANNING, before, Reason.GateRefused).or(this::nobodyAble)
                .or(this::msetex).or(() -> permissionsMissing(away)).or(this::count).or(this::librariesMissing);
        if (uncounted.isPresent()) {
            return uncounted;
        }
        SlotPlan plan = plan(target.slots());
        List<Verdict> verdicts = Decisions.askForSlots(s, plan, away, departure.touched());
        return blocked(plan, verdicts).map(this::withWhoCannot).or(() -> tooBig(plan, verdicts));
    }

    /** A count needs permissions too, but its failure would name only the first that is missing. */
    private Optional<Decision> permissionsMissing(UnavailableNodes away) {
        if (s.rights().slotsDenied().isEmpty()) {
            return Optional.empty();
        }
        List<Verdict> verdicts = Decisions.askForSlots(s, SlotPlan.of(List.of(), Map.of()), away, departure.touched()).stream()
                .filter(verdict -> verdict.gate() == GateName.CommandsPermitted).toList();
        return Decisions.blocked(SafetyCheckPhase.STEP, verdicts, Reason.GateRefused);
    }

    /** The cluster when the node has no slots any more, wherever they are: it has one voter less. */
    private ClusterView emptied() {
        return toCount().keySet().stream().filter(id -> !id.equals(target.id())).findFirst()
                .map(taker -> s.view().afterMoves(List.of(new Transfer(target.id(), taker, target.slots())))).orElse(s.view());
    }

    /** After closing. Empty: the node owns no slot. */
    public Optional<Decision> move() {
        if (target.slots().isEmpty()) {
            return Optional.empty();
        }
        if (s.slots().moving()) {
            return Optional.of(watch());
        }
        Optional<Decision> unsafe = msetex();
        if (unsafe.isPresent()) {
            return unsafe;
        }
        if (s.slots().failure().filter(f -> !f.outOfMemory()).isPresent()) {
            return s.slots().failure().map(f -> Decisions.wait(Reason.MovingSlots, "the migration of the slots of " + target.name()
                    + " stopped. The operator tries again: " + f.message()));
        }
        if (!target.reachable()) {
            return Optional.of(Decisions.wait(Reason.WaitingForPod, target.name() + " does not answer, so its slots cannot move"));
        }
        return nobodyAble().or(this::count).or(this::librariesMissing).or(() -> Pin.replicasOf(s, target)).or(this::next);
    }

    /** Slots without a place are the reason why the node would be left with a copy. */
    private static Optional<Decision> blocked(SlotPlan plan, List<Verdict> verdicts) {
        return Decisions.blocked(plan.unplacedSlots().isEmpty() ? SafetyCheckPhase.STEP : SafetyCheckPhase.SLOT_PLANNING, verdicts,
                Reason.GateRefused);
    }

    private Optional<Decision> count() {
        Map<NodeId, SlotRanges> uncounted = uncounted();
        if (uncounted.isEmpty()) {
            return Optional.empty();
        }
        String what = "counting the keys in the slots " + target.slots() + " of " + target.name();
        if (s.slots().failure().isPresent()) {
            return s.slots().failure().map(f -> Decisions.wait(Reason.CountingSlots, what + " failed. The operator tries again: "
                    + f.message()));
        }
        return Optional.of(s.slots().working().isPresent() ? Decisions.wait(Reason.CountingSlots, what)
                : Decisions.act(new Step.CountSlots(uncounted), Reason.CountingSlots, what));
    }

    /** All of them when the node's own count does not hold any more: then nor do the others'. */
    private Map<NodeId, SlotRanges> uncounted() {
        Map<NodeId, SlotRanges> all = toCount();
        if (Optional.ofNullable(s.slots().counted().get(target.id())).filter(this::stillTrue).isPresent()) {
            all.keySet().removeAll(s.slots().counted().keySet());
        }
        return all;
    }

    /** The node's slots; of those that may take them nothing but their function libraries. */
    private Map<NodeId, SlotRanges> toCount() {
        Map<NodeId, SlotRanges> all = new TreeMap<>();
        Set<NodeId> gone = departure.steps().leaving();
        s.view().all().stream().filter(m -> m.role() == Role.PRIMARY && m.available() && !gone.contains(m.id()))
                .forEach(m -> all.put(m.id(), SlotRanges.NONE));
        all.put(target.id(), target.slots());
        return all;
    }

    /** Who can take no slots of the node, and why, whatever room there is. */
    private Map<NodeId, String> unable(boolean alsoForGood) {
        Map<NodeId, String> unable = new TreeMap<>();
        toCount().keySet().stream().filter(id -> !id.equals(target.id())).map(s.view().members()::get)
                .forEach(m -> TakeoverChecks.cannotTake(m, target, alsoForGood).ifPresent(why -> unable.put(m.id(), m.name() + " " + why)));
        return unable;
    }

    private Optional<Decision> nobodyAble() {
        if (s.view().all().size() == 1) {
            return Optional.of(Decisions.refuse(Reason.NothingCanTakeOver, target.name()
                    + " is the only node of its cluster, so nothing can take over. A replica on another worker would allow a handover"));
        }
        Map<NodeId, String> unable = unable(forGood);
        if (unable.isEmpty() || unable.size() < toCount().size() - 1) {
            return Optional.empty();
        }
        boolean onlyForGood = !forGood && unable(true).size() < unable.size();
        return Optional.of(Decisions.refuse(Reason.NoEligibleTaker, "no other primary can take the slots of " + target.name() + ": "
                + String.join("; ", unable.values()) + (versionsDiffer(unable.keySet()) ? ". Update the older primaries first" : "")
                + (onlyForGood ? ". If " + target.name() + " returns updated, set demoteNode: false" : "")));
    }

    private boolean versionsDiffer(Set<NodeId> takers) {
        return takers.stream().map(s.view().members()::get)
                .anyMatch(m -> !TakeoverChecks.readsSlotsOf(m, target) || !TakeoverChecks.readsSlotsOf(target, m));
    }

    /** Beside the room that the others have. */
    private Decision withWhoCannot(Decision blocked) {
        Map<NodeId, String> unable = unable(forGood);
        return unable.isEmpty() || blocked.reason() != Reason.InsufficientCapacity ? blocked
                : new Decision.Refuse(blocked.reason(), blocked.message() + ". These primaries cannot take slots: "
                        + String.join("; ", unable.values()),
                        blocked.gates());
    }

    /** Who lacks a library of the node is no taker, unless the slots bring it. */
    private Set<NodeId> withoutLibraries() {
        Set<String> needed = s.slots().counted().get(target.id()).libraries();
        return s.slots().counted().entrySet().stream().filter(e -> !e.getValue().libraries().containsAll(needed)).map(Map.Entry::getKey)
                .filter(taker -> !bringLibraries(taker)).collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean bringLibraries(NodeId taker) {
        return s.view().member(taker).filter(other -> Room.way(target, other, s.rights().keyLoss()).bringsLibraries()).isPresent();
    }

    private Optional<Decision> librariesMissing() {
        Set<NodeId> lacking = withoutLibraries();
        boolean nobodyLeft = toCount().keySet().stream().allMatch(id -> id.equals(target.id()) || lacking.contains(id));
        return lacking.isEmpty() || !nobodyLeft ? Optional.empty() : Optional.of(Decisions.refuse(Reason.LibrariesMissing, "the function libraries "
                + s.slots().counted().get(target.id()).libraries() + " of " + target.name()
                + " do not migrate with its slots, and some are missing on "
                + lacking.stream().map(s.view()::nameOf).collect(Collectors.joining(", ")) + ". Load them there (FUNCTION LOAD)"));
    }

    /** A request that is refused for hours is not judged by what there was in the beginning. */
    private boolean stillTrue(Inventory inventory) {
        long now = target.report().map(r -> r.keys()).orElse(0L);
        long then = inventory.keys(target.slots());
        return s.slots().moving() || inventory.covers(target.slots()) && Room.suffices(inventory, s.view(), target, s.rights().keyLoss())
                && Math.abs(now - then) <= Math.max(MANY, then / 4);
    }

    /**
     * Those on machines that are cordoned, or asked for, take only what has no other place, or was told to go there before. Keys are lost
     * only where they would have no place there either. Of the others, those without {@link TakeoverMismatches} take first.
     */
    private SlotPlan plan(SlotRanges slots) {
        List<Transfer> told = s.recorded().filter(Recorded::thisActivation).map(Recorded::transfers).orElse(List.of());
        Set<NodeId> noTakers = new TreeSet<>(departure.steps().leaving());
        noTakers.addAll(withoutLibraries());
        noTakers.addAll(unable(forGood).keySet());
        Set<NodeId> lastChoice = s.avoided();
        lastChoice.addAll(unable(false).keySet());
        // an empty node may be one of a scale-up, which a job is about to give slots or a primary
        s.view().all().stream().filter(m -> s.forUpdate() && !m.voter()).forEach(m -> lastChoice.add(m.id()));
        Set<NodeId> laterChoice = new TreeSet<>(lastChoice);
        s.view().all().stream().filter(m -> TakeoverMismatches.exist(target, m)).forEach(m -> laterChoice.add(m.id()));
        Inventory inventory = s.slots().counted().get(target.id());
        for (Set<NodeId> without : Stream.of(laterChoice, lastChoice).distinct().toList()) {
            told.forEach(t -> without.remove(t.to()));
            s.view().openSlots().forEach(o -> without.remove(o.target()));
            without.addAll(noTakers);
            SlotPlan plan = Destinations.of(s.view(), target, slots, inventory, without, told, KeyLoss.NONE);
            if (complete(plan)) {
                return plan;
            }
        }
        SlotPlan wider = Destinations.of(s.view(), target, slots, inventory, noTakers, told, KeyLoss.NONE);
        KeyLoss allowed = s.rights().keyLoss();
        return complete(wider) || allowed == KeyLoss.NONE ? wider
                : Destinations.of(s.view(), target, slots, inventory, noTakers, told, allowed);
    }

    private static boolean complete(SlotPlan plan) {
        return plan.unplaced() == 0 && plan.unplacedSlots().isEmpty() && !plan.transfers().isEmpty();
    }

    private Optional<Decision> msetex() {
        return MigrationHazards.msetex(s.view(), List.of(target));
    }

    /** Asked before each move, because slots that were to move atomically may have to go key by key by now. */
    private Optional<Decision> tooBig(SlotPlan plan, List<Verdict> verdicts) {
        return MigrationHazards.tooBigKeys(s, plan.transfers()).map(why -> new Decision.Refuse(Reason.KeyTooBig,
                why + ". Or add a replica or an empty node, and remove demoteNode, so that no slot has to move", verdicts));
    }

    private Decision watch() {
        List<Member> down = s.view().voters().filter(m -> !m.goodVoter()).toList();
        if (!down.isEmpty()) {
            return Decisions.act(new Step.StopSlots(Set.of()), Reason.MovingSlots, "pausing the slot migration, because "
                    + down.stream().map(Member::name).collect(Collectors.joining(", "))
                    + " is not healthy. It continues when all primaries are");
        }
        return Decisions.wait(Reason.MovingSlots, "the slots of " + target.name() + " are moving" + unpinned());
    }

    /** They are brought home at the end ({@code MigratedReplicas}). */
    private String unpinned() {
        List<String> lacking = s.view().replicasOf(target.id()).stream().flatMap(r -> Pin.lacking(r, s.recorded()).stream()).toList();
        return lacking.isEmpty() ? "" : "; a replica may leave the shard with the last slot, until this maintenance ends: "
                + String.join(", ", lacking);
    }

    private Optional<Decision> next() {
        Inventory inventory = s.slots().counted().get(target.id());
        SlotPlan whole = plan(target.slots());
        SlotRanges going = target.slots().minus(keeper(inventory));
        List<Transfer> now = whole.transfers().stream().map(t -> new Transfer(t.from(), t.to(), t.slots().common(going)))
                .filter(t -> !t.slots().isEmpty()).toList();
        List<Verdict> verdicts = Decisions.askForSlots(s, whole, departure.steps(), Set.of(target.id()));
        Optional<Decision> blocked = blocked(whole, othersTurnIsOver(verdicts)).or(() -> tooBig(whole, verdicts))
                .or(() -> MigrationPause.await(s, now, Reason.MovingSlots));
        if (blocked.isPresent()) {
            return blocked;
        }
        if (isSnapshotOutdated()) {
            return Optional.of(new Decision.Act(new Step.TakeSnapshot(Optional.empty()), Reason.TakingSnapshot,
                    "recording the slots and replicas that " + target.name() + " has now", verdicts));
        }
        if (!told(whole.transfers())) {
            return Optional.of(new Decision.Act(new Step.RecordTransfers(merged(whole.transfers())), Reason.MovingSlots,
                    "recording where the slots of " + target.name() + " will move", verdicts));
        }
        return MoveSetting.before(s, now).or(() -> Optional.of(new Decision.Act(new Step.MoveSlots(now), Reason.MovingSlots,
                "moving the slots of " + target.name() + ": " + now.stream().map(t -> t.slots() + " to " + s.view().nameOf(t.to()))
                        .collect(Collectors.joining(", ")) + unpinned() + TakeoverNotes.remarks(s.view(), now), verdicts)));
    }

    /**
     * The snapshot says which slots and replicas return to the node. Somebody may have given an empty node slots since, or moved one of its
     * replicas to another shard. After the move, neither could be told from what the move has caused.
     */
    private boolean isSnapshotOutdated() {
        Recorded recorded = s.recorded().orElseThrow();
        if (recorded.isNamed() || recorded.slotsMoved() || s.sharesSnapshot() || s.lent().contains(target.id())) {
            return false;
        }
        Placement placement = recorded.placement();
        SlotRanges shard = placement.shardSlots(placement.node());
        if (shard.isEmpty()) {
            return !target.slots().minus(s.guests()).isEmpty();
        }
        return target.slots().intersects(shard) && s.view().all().stream()
                .filter(m -> m.role() == Role.REPLICA && !s.lent().contains(m.id()) && placement.shardSlots(m.id()).equals(shard))
                .flatMap(m -> s.view().primaryOf(m.id()).stream())
                .anyMatch(primary -> !primary.slots().minus(s.guests()).isEmpty() && !primary.slots().intersects(shard));
    }

    /** Slots that are half-way are not left lying for another maintenance's sake. */
    private List<Verdict> othersTurnIsOver(List<Verdict> verdicts) {
        SlotRanges ours = s.ours();
        boolean open = s.view().openSlots().stream().anyMatch(o -> o.source().equals(target.id()) && ours.contains(o.slot()));
        return open ? SafetyCheckPhase.OWN_SLOTS_OPEN.heard(verdicts) : verdicts;
    }

    /** The slot that goes last: the one with the fewest bytes, none when it is the only one. */
    private SlotRanges keeper(Inventory inventory) {
        SlotRanges open = s.view().open(o -> o.source().equals(target.id()));
        return target.slots().count() == 1 ? SlotRanges.NONE : target.slots().minus(open).stream().boxed()
                .min(Comparator.comparing((Integer slot) -> inventory.bytes(slot)).thenComparing(slot -> inventory.keys(slot)).thenComparing(slot -> slot))
                .map(slot -> SlotRanges.of(slot, slot)).orElse(SlotRanges.NONE);
    }

    private boolean told(List<Transfer> plan) {
        return plan.stream().allMatch(t -> t.slots().minus(toldTo(t.to())).isEmpty());
    }

    private SlotRanges toldTo(NodeId taker) {
        return s.transfers().stream().filter(t -> t.to().equals(taker)).map(Transfer::slots)
                .reduce(SlotRanges.NONE, SlotRanges::plus);
    }

    /** What has gone already keeps its note; what is still to go gets the new one. */
    private List<Transfer> merged(List<Transfer> plan) {
        SlotRanges replanned = SlotRanges.union(plan.stream().map(Transfer::slots));
        List<Transfer> all = new ArrayList<>();
        s.transfers().stream().map(t -> new Transfer(t.from(), t.to(), t.slots().minus(replanned)))
                .filter(t -> !t.slots().isEmpty()).forEach(all::add);
        all.addAll(plan);
        return all.stream().collect(Collectors.groupingBy(Transfer::to, TreeMap::new, Collectors.toList())).entrySet().stream()
                .map(e -> new Transfer(target.id(), e.getKey(), SlotRanges.union(e.getValue().stream().map(Transfer::slots))))
                .toList();
    }
}
