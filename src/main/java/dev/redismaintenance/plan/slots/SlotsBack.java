package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotPlan;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.replica.Candidates;
import dev.redismaintenance.plan.replica.TakeoverMismatches;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import dev.redismaintenance.plan.replica.TakeoverNotes;
import dev.redismaintenance.plan.settings.MoveSetting;
import dev.redismaintenance.plan.settings.Pin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The next step of a node whose slots come back to it.
 *
 * <ol>
 * <li>What is still on its way out is stopped, and what is half-way is finished: a slot that is half-way is sooner safe where it was
 *     going, and comes back from there. Atomic jobs that are not being copied yet are cancelled instead: their slots
 *     are still the node's.</li>
 * <li>The node must be able to read and write what comes back ({@link TakeoverChecks}). A worker counts what the slots hold where they are now;
 *     the node must have room for them ({@code CapacityAvailable}).</li>
 * <li>A node that was made a replica meanwhile takes its primary's role back where that has nothing but the node's slots, else
 *     becomes an empty primary.</li>
 * <li>The node sees the cluster in order: a primary that has just started refuses its clients for two seconds (measured).</li>
 * <li>Every recorded slot that another primary owns comes back, whoever has it now; one that somebody moved on is told with its range. Of a
 *     node that was a replica, and was promoted since and gave them away, those are its primary's.
 *     A primary that will own nothing then is pinned first, and its last slot comes by itself. What holds the givers up is changed
 *     before ({@link MoveSetting}).</li>
 * </ol>
 */
public final class SlotsBack {
    private final Situation s;
    private final Placement placement;
    private final Recorded recorded;

    public SlotsBack(Situation situation, Recorded recorded) {
        this.s = situation;
        this.recorded = recorded;
        this.placement = recorded.placement();
    }

    /**
     * Are they to be taken back? One that was recorded as a replica gave them away after it had been promoted; where another node has the
     * whole shard meanwhile, it becomes the replica of that one.
     */
    public boolean areToCome() {
        return recorded.slotsMoved() && (placement.own().role() == Role.PRIMARY || !shard().isEmpty() && s.ownerOfAll(shard()).isEmpty());
    }

    /** What it had, or the primary that it had. Slots that somebody took from it before its own move stay where they are. */
    private SlotRanges shard() {
        SlotRanges shard = placement.shardSlots(placement.node());
        SlotRanges own = s.target().map(Member::slots).orElse(SlotRanges.NONE);
        SlotRanges left = recorded.isNamed() ? shard : shard.common(recorded.told().plus(own));
        return left.plus(givenSinceSnapshot()).minus(s.guests()).minus(takenAfterReturn());
    }

    /** Returns the slots that have come back, and that somebody has moved away again. No server can tell them from those still to come. */
    private SlotRanges takenAfterReturn() {
        return s.target().filter(node -> node.voter() && !recorded.isNamed()).map(node -> {
            Stream<Transfer> back = s.slots().delivered().stream().filter(t -> t.to().equals(node.id()));
            return SlotRanges.union(back.map(Transfer::slots)).minus(node.slots());
        }).orElse(SlotRanges.NONE);
    }

    /**
     * Returns the slots that somebody gave the node, and that this maintenance had to move away. Those of another maintenance that has
     * ended are not where they were sent any more.
     */
    private SlotRanges givenSinceSnapshot() {
        if (placement.own().role() != Role.PRIMARY) {
            return SlotRanges.NONE;
        }
        SlotRanges own = s.target().map(Member::slots).orElse(SlotRanges.NONE);
        return SlotRanges.union(recorded.transfers().stream()
                .map(t -> t.slots().common(s.view().primaryOf(t.to()).map(Member::slots).orElse(SlotRanges.NONE).plus(own))));
    }

    /** Whatever else is asked for: nothing stays on its way out, nothing stays half-way. Before the node is opened. */
    public Optional<Decision> settleOutward() {
        SlotRanges ours = s.ours();
        List<SlotJob> going = s.view().activeJobs().stream().filter(j -> j.source().equals(placement.node())).toList();
        Set<NodeId> jobs = going.stream().filter(j -> j.slots().minus(ours).isEmpty()).map(this::begunBy)
                .collect(Collectors.toCollection(TreeSet::new));
        boolean outward = s.slots().working().filter(w -> w.transfers().stream().anyMatch(t -> t.from().equals(placement.node()) && !isOpen(t))).isPresent();
        // a server cancels all that it has begun, or nothing
        boolean amongOthers = going.stream().anyMatch(j -> !j.slots().minus(ours).isEmpty() && jobs.contains(begunBy(j)));
        if (outward || !jobs.isEmpty() && !amongOthers && !s.slots().moving()) {
            // a worker of ours ends its own: it knows when a job is handing over and must not be cancelled
            return Optional.of(Decisions.act(new Step.StopSlots(outward ? Set.of() : jobs), Reason.TakingSlotsBack,
                    "stopping the slot migration: slots that have not moved stay, and the others return"));
        }
        if (s.slots().moving() || !jobs.isEmpty()) {
            return Optional.of(Decisions.wait(Reason.TakingSlotsBack, "slots are moving"
                    + (jobs.isEmpty() || !amongOthers ? "" : ", together with slots that someone else is migrating. They could only be "
                    + "cancelled together, so all of them arrive first, and those of this maintenance return after that")));
        }
        return LeftOpen.finishOurs(s, Reason.TakingSlotsBack);
    }

    /**
     * Who is to cancel it: the source of a Valkey's job, the target of a Redis's. A Redis target begins anew when its source has cancelled
     * (measured, 8.8).
     */
    private NodeId begunBy(SlotJob job) {
        boolean byTarget = Stream.of(job.source(), job.target()).flatMap(id -> s.view().member(id).flatMap(Member::report).stream())
                .anyMatch(report -> report.way() == MoveWay.ATOMIC_FROM_TARGET);
        return byTarget ? job.target() : job.source();
    }

    private boolean isOpen(Transfer t) {
        return t.slots().minus(s.view().open(slot -> true)).isEmpty();
    }

    /** What stands in the way of taking the slots back, and what has to be known before it can be said; before the node is opened. */
    public Optional<Decision> admit() {
        SlotRanges missing = missing();
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        List<Member> notThere = s.view().ownersOf(missing).stream().filter(m -> !m.goodVoter()).toList();
        if (!notThere.isEmpty()) {
            return Optional.of(Decisions.refuse(Reason.CannotRestore, notThere.stream().map(m -> "slots " + m.slots().common(missing) + " are on " + m.name()
                    + ", which is not healthy").collect(Collectors.joining("; "))
                    + ". Fix this, name another snapshot in snapshotName, or set skipShardsRestore: true"));
        }
        return unfit(missing).or(() -> mismatched(missing)).or(() -> unsafe(missing)).or(() -> count(missing))
                .or(() -> blocked(missing));
    }

    /** A failover from a stand-in moves no slot. */
    private Optional<Decision> unsafe(SlotRanges missing) {
        Member node = s.target().orElseThrow();
        return standIn(node).isPresent() ? Optional.empty()
                : MigrationHazards.msetex(s.view(), s.view().ownersOf(missing)).or(() -> KeysLeftBehind.againstReturn(s.view(), node));
    }

    private Optional<Decision> tooBig(SlotRanges missing) {
        return MigrationHazards.tooBigKeys(s, transfers(missing))
                .map(why -> Decisions.refuse(Reason.KeyTooBig, why + ", or set skipShardsRestore: true"));
    }

    /** Before the first slot is opened: one that the node turns out not to be able to take would stay half-way. */
    private Optional<Decision> unfit(SlotRanges missing) {
        Member node = s.target().orElseThrow();
        List<String> why = Stream.concat(
                TakeoverChecks.cannotWrite(node).stream().map(w -> node.name() + " " + w + ": " + node.writeRepair()),
                s.view().ownersOf(missing).stream().filter(m -> !TakeoverChecks.readsSlotsOf(node, m))
                        .map(m -> "slots " + m.slots().common(missing) + " are on " + m.name()
                        + ", which runs " + TakeoverChecks.version(m) + ", and " + node.name() + " with " + TakeoverChecks.version(node)
                                + " cannot read its keys: update it")).toList();
        return why.isEmpty() ? Optional.empty()
                : Optional.of(Decisions.refuse(Reason.CannotRestore, String.join("; ", why) + ", or set skipShardsRestore: true"));
    }

    /** The application would break, or the node would lose its functions for good. */
    private Optional<Decision> mismatched(SlotRanges missing) {
        Member node = s.target().orElseThrow();
        return s.view().ownersOf(missing).stream().flatMap(giver -> obstacle(giver, node).stream()).findFirst()
                .map(why -> node.name() + " " + why)
                .or(() -> node.role() == Role.REPLICA && standIn(node).isEmpty() ? FunctionLibraryRestorer.wouldBeLost(node)
                        : Optional.empty())
                .map(why -> Decisions.refuse(Reason.CannotRestore, why + ". Fix this, or set skipShardsRestore: true"));
    }

    private Optional<String> obstacle(Member giver, Member node) {
        return hasOnlyOurs(giver) ? TakeoverMismatches.obstacle(giver, node)
                : TakeoverMismatches.obstacleBesideOwnSlots(s.view(), giver, node);
    }

    private boolean hasOnlyOurs(Member primary) {
        return primary.voter() && primary.slots().minus(shard()).minus(s.guests()).isEmpty();
    }

    /** The node's primary, if a failover gives the node nothing but its own slots. */
    private Optional<Member> standIn(Member node) {
        return node.primary().flatMap(s.view()::member).filter(this::hasOnlyOurs);
    }

    /** After opening. Empty: the node has its slots again. */
    public Optional<Decision> takeBack() {
        Member node = s.target().orElseThrow();
        if (missing().isEmpty() && node.role() == Role.PRIMARY) {
            return Optional.empty();
        }
        if (node.role() == Role.REPLICA) {
            return Optional.of(primaryAgain(node));
        }
        if (node.report().filter(NodeReport::stateOk).isEmpty()) {
            return Optional.of(Decisions.wait(Reason.WaitingForPod, node.name() + " does not report a healthy cluster yet and would "
                    + "answer CLUSTERDOWN"));
        }
        SlotRanges missing = missing();
        Optional<Decision> waiting = unsafe(missing).or(this::failed).or(() -> count(missing)).or(() -> blocked(missing))
                .or(() -> tooBig(missing));
        if (waiting.isPresent()) {
            return waiting;
        }
        Optional<Decision> pin = emptied(missing).stream().flatMap(m -> Stream.concat(Stream.of(m), s.view().replicasOf(m.id()).stream()))
                .flatMap(m -> Pin.pin(m, Optional.of(recorded)).stream()).findFirst();
        if (pin.isPresent()) {
            return pin;
        }
        List<Transfer> transfers = butForLastSlots(transfers(missing));
        Optional<Decision> sooner = MigrationPause.await(s, transfers, Reason.TakingSlotsBack).or(() -> MoveSetting.before(s, transfers));
        if (sooner.isPresent()) {
            return sooner;
        }
        List<String> movedOn = movedOn(transfers);
        return Optional.of(new Decision.Act(new Step.MoveSlots(transfers), Reason.TakingSlotsBack, "moving slots back: "
                + LeftOpen.text(s, transfers)
                + (movedOn.isEmpty() ? "" : "; someone else had moved these on: " + String.join(", ", movedOn))
                + TakeoverNotes.remarks(s.view(), transfers),
                Decisions.askForSlots(s, plan(transfers), s.awayWithoutTarget(), Set.of(node.id()))));
    }

    /** Primaries that owned nothing before and will own nothing again: unpinned they would become replicas of the node. */
    private List<Member> emptied(SlotRanges missing) {
        return s.view().ownersOf(missing).stream().filter(m -> m.slots().minus(missing).isEmpty()).toList();
    }

    /** The last slot of a primary goes by itself: Redis makes one whose slots all go in one message a replica of the taker, pinned or not. */
    private List<Transfer> butForLastSlots(List<Transfer> transfers) {
        return transfers.stream().map(t -> {
            SlotRanges owned = s.view().members().get(t.from()).slots();
            boolean last = owned.count() > 1 && owned.minus(t.slots()).isEmpty();
            int keeper = owned.stream().findFirst().orElseThrow();
            return last ? new Transfer(t.from(), t.to(), t.slots().minus(SlotRanges.of(keeper, keeper))) : t;
        }).toList();
    }

    private Decision primaryAgain(Member node) {
        Optional<Member> primary = standIn(node);
        if (primary.isPresent()) {
            Member p = primary.get();
            return Candidates.handOver(s, p, node, s.awayWithoutTarget(), node.id(), Reason.TakingSlotsBack,
                    "failing over the slots " + p.slots() + " from " + p.name() + " back to " + node.name());
        }
        return Decisions.letGo(s, node, Set.of(node.id()), Reason.TakingSlotsBack,
                node.name() + " becomes a primary again, to take its slots back");
    }

    private SlotRanges missing() {
        return shard().minus(s.target().map(Member::slots).orElse(SlotRanges.NONE));
    }

    private Optional<Decision> count(SlotRanges missing) {
        Map<NodeId, SlotRanges> uncounted = new TreeMap<>();
        s.view().ownersOf(missing).forEach(m -> uncounted.put(m.id(), m.slots().common(missing)));
        uncounted.entrySet().removeIf(e -> Optional.ofNullable(s.slots().counted().get(e.getKey()))
                .filter(i -> i.covers(e.getValue()))
                .filter(i -> Room.suffices(i, s.view(), s.view().members().get(e.getKey()), s.rights().keyLoss()))
                .isPresent());
        if (uncounted.isEmpty()) {
            return Optional.empty();
        }
        String what = "counting the keys in the slots that return";
        return failed().or(() -> Optional.of(s.slots().working().isPresent() ? Decisions.wait(Reason.CountingSlots, what)
                : Decisions.act(new Step.CountSlots(uncounted), Reason.CountingSlots, what)));
    }

    /** Also when the node had no room: nobody else can take its slots, so there is no other plan to be tried at once. */
    private Optional<Decision> failed() {
        return s.slots().failure().map(f -> Decisions.wait(Reason.TakingSlotsBack, "the slot migration stopped. The operator tries again: "
                + f.message()));
    }

    private Optional<Decision> blocked(SlotRanges missing) {
        List<Verdict> verdicts = Decisions.askForSlots(s, plan(transfers(missing)), s.awayWithoutTarget(), Set.of(placement.node()));
        return Decisions.blocked(SafetyCheckPhase.STEP, verdicts, Reason.GateRefused);
    }

    private SlotPlan plan(List<Transfer> transfers) {
        return SlotPlan.of(transfers, s.slots().counted());
    }

    private List<Transfer> transfers(SlotRanges missing) {
        return s.view().ownersOf(missing).stream().map(m -> new Transfer(m.id(), placement.node(), m.slots().common(missing))).toList();
    }

    /** Slots that are not where they were told to go, nor with a node of that shard. */
    private List<String> movedOn(List<Transfer> transfers) {
        List<String> movedOn = new ArrayList<>();
        for (Transfer t : transfers) {
            SlotRanges expected = recorded.transfers().stream().filter(r -> r.to().equals(t.from()) || s.view().primaryOf(r.to()).filter(p -> p.id().equals(t.from())).isPresent())
                    .map(Transfer::slots).reduce(SlotRanges.NONE, SlotRanges::plus);
            SlotRanges strange = t.slots().minus(expected);
            recorded.transfers().stream().filter(r -> r.slots().intersects(strange)).forEach(r -> movedOn.add(
                    r.slots().common(strange) + " from " + s.view().nameOf(r.to()) + " to " + s.view().nameOf(t.from())));
        }
        return movedOn;
    }
}
