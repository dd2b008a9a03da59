package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.gate.ReplicationBacklogCheck;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.ArrivingPods;
import dev.redismaintenance.plan.AssumedOutages;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.Candidates;
import dev.redismaintenance.plan.replica.StandIn;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import dev.redismaintenance.plan.settings.Pin;
import dev.redismaintenance.plan.slots.SlotsOut;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans how a primary gives up its slots. The planner chooses the safest way that the request allows and that leaves
 * the shard enough copies.
 *
 * <ol>
 * <li>The best replica takes over. The planner waits for a briefly unavailable replica, because any other way copies
 *     the whole shard. It also waits for a replica that another maintenance keeps unavailable, or that a person can
 *     repair ({@link ReplicaReturnWait}).</li>
 * <li>A spare becomes a replica first ({@link StandIn}), if the shard has no replica or would have too few after the
 *     failover. A rolling update borrows no spare, because an empty node may be part of a scale-up, and a job may be
 *     about to add that node to the cluster.</li>
 * <li>The slots migrate ({@link SlotsOut}), which leaves fewer voting primaries. Once a migration is recorded, all
 *     slots go this way.</li>
 * </ol>
 *
 * <p>A node that was promoted during its maintenance waits for the failed primary before it takes the second or third
 * way ({@link UnplannedPromotion}).
 *
 * <p>Unless the request names the way, the planner avoids any way after which the node could not be restored to its
 * present state. A node with a full disk can only fail over. Any other change of the cluster makes that node write
 * {@code nodes.conf} and exit ({@code clusterSaveConfigOrDie}).
 */
final class DemotionPlanner {
    private enum Way {
        HANDOVER,
        AWAIT_REPLICA,
        SPARE,
        SLOTS,
        NONE
    }

    private final Situation s;
    private final Request request;
    private final Member target;
    private final AssumedOutages outages;
    private final Candidates candidates;
    private final StandIn standIn;

    DemotionPlanner(Situation situation, Request request, Member target, AssumedOutages outages) {
        this.s = situation;
        this.request = request;
        this.target = target;
        this.outages = outages;
        this.candidates = new Candidates(
                s, target, outages.steps().leaving(), request.demoteNode().orElse(false) || s.awaitsUpdate(target));
        this.standIn = new StandIn(
                s,
                outages.steps(),
                target,
                target.id(),
                "become a replica of " + target.name() + " and take over its shard");
    }

    /** Runs the safety checks before the maintenance changes anything. Returns empty if they pass. */
    Optional<Decision> admit() {
        Way way = way();
        return diskFull(way).or(() -> admit(way)).or(() -> budget(way));
    }

    private Optional<Decision> admit(Way way) {
        return switch (way) {
            case HANDOVER -> admitHandover(s.view(), replacement().orElseThrow(), outages.touched());
            case SPARE -> {
                Member spare = standIn.candidate().orElseThrow();
                Set<NodeId> touched = new TreeSet<>(outages.touched());
                touched.add(spare.id());
                yield admitHandover(withSpare(spare), replacement().orElse(spare), touched);
            }
            case SLOTS ->
                awaitPause()
                        .or(() -> slotsOut().admit(outages.admission(request.scope())))
                        .map(this::explainRefusal);
            case AWAIT_REPLICA, NONE -> {
                List<Verdict> verdicts = Decisions.ask(s, s.view(), outages.steps(), outages.touched());
                Decision own = way == Way.AWAIT_REPLICA
                        ? await()
                        : new Decision.Refuse(Reason.NoEligibleReplica, noCandidateMessage(), verdicts);
                // if the replica has restarted empty outside the cluster, only a person can help. Report that, instead
                // of a wait for another maintenance
                yield Decisions.blocked(SafetyCheckPhase.NO_ELIGIBLE_REPLICA, verdicts, Reason.GateRefused)
                        .filter(gate ->
                                gate.reason() != Reason.WaitingForTurn || own.reason() != Reason.ReplicaNotJoined)
                        .or(() -> Optional.of(own));
            }
        };
    }

    /**
     * Returns the next step that takes slots from the primary, or empty if none is left. The pod must already have its
     * maintenance label.
     */
    Optional<Decision> next() {
        Way way = way();
        return awaitFailedNode(way)
                .or(() -> diskFull(way))
                .or(() -> budget(way))
                .or(() -> next(way));
    }

    /**
     * Keeps the operator from copying data for an eviction that a PodDisruptionBudget would refuse anyway. This does
     * not apply if a person has chosen between a failover and a slot migration with {@code demoteNode}.
     */
    private Optional<Decision> budget(Way way) {
        return s.automatic()
                .filter(automatic -> (way == Way.SPARE || way == Way.SLOTS)
                        && request.demoteNode().isEmpty())
                .flatMap(automatic -> automatic.copy().budget());
    }

    /**
     * Waits for a failed primary to return, if this node was elected in its place during the maintenance and has no
     * replica to fail over to. The alternatives would copy the whole shard from this node, which could be the only
     * copy.
     */
    private Optional<Decision> awaitFailedNode(Way way) {
        boolean couldHandOver =
                request.demoteNode().orElse(true) && s.transfers().isEmpty();
        return couldHandOver && way != Way.HANDOVER && way != Way.AWAIT_REPLICA
                ? UnplannedPromotion.await(s, request)
                : Optional.empty();
    }

    private Optional<Decision> next(Way way) {
        return switch (way) {
            case HANDOVER -> Optional.of(handOver(replacement().orElseThrow()));
            case AWAIT_REPLICA -> Optional.of(await());
            // First switch cluster-allow-replica-migration off on the shard's replicas. The borrowed node gives the
            // shard an extra replica, and Redis would otherwise move one to a shard that has none.
            case SPARE -> Pin.replicasOf(s, target).or(standIn::next);
            case SLOTS -> awaitPause().or(() -> slotsOut().move()).map(this::explainRefusal);
            case NONE -> Optional.of(Decisions.refuse(Reason.NoEligibleReplica, noCandidateMessage()));
        };
    }

    /** Slots that another operator gives to the emptied node after its release would stop with the pod. */
    private Optional<Decision> awaitPause() {
        return s.others().awaitedPause().map(message -> Decisions.refuse(Reason.UndoneByOthers, message));
    }

    private SlotsOut slotsOut() {
        return new SlotsOut(s, target, outages, request.demoteNode().isPresent());
    }

    private Optional<Decision> diskFull(Way way) {
        if (way == Way.HANDOVER || way == Way.AWAIT_REPLICA) {
            return Optional.empty();
        }
        String repair = target.saveFailed()
                ? ", and would stop at the next change of the cluster if its disk is full: " + target.writeRepair()
                : " and would stop at the next change of the cluster. Free disk space in this pod";
        return TakeoverChecks.cannotWrite(target)
                .map(why -> Decisions.refuse(Reason.DiskFull, target.name() + " " + why + repair));
    }

    private Way way() {
        boolean mayGiveUpRole = request.demoteNode().orElse(true);
        if (s.recorded()
                        .filter(r -> r.thisActivation() && !r.transfers().isEmpty())
                        .isPresent()
                || !mayGiveUpRole) {
            return Way.SLOTS;
        }
        Optional<Member> replacement = replacement();
        if (brokenLink().isPresent()) {
            return Way.AWAIT_REPLICA;
        }
        if (replacement.isPresent()
                && tooFewCopies(inSync(s.view()), replacement.get()).isEmpty()) {
            boolean copying = standIn.loading().isPresent()
                    || standIn.lent().filter(spare -> !spare.inSync()).isPresent();
            return copying && tooFewCopies(s.view(), replacement.get()).isPresent() ? Way.SPARE : Way.HANDOVER;
        }
        if (candidates.returning().isPresent() || arriving().isPresent()) {
            return Way.AWAIT_REPLICA;
        }
        boolean canReturn = request.demoteNode().isEmpty()
                && ReplicaReturnWait.ofAbsent(s, target).isPresent();
        boolean borrows = s.automatic().isEmpty() || !(s.forUpdate() || canReturn);
        if (standIn.loading().isPresent()
                || (borrows ? standIn.candidate() : standIn.lent())
                        .filter(spare -> tooFewCopies(inSync(withSpare(spare)), replacement.orElse(spare))
                                .isEmpty())
                        .isPresent()) {
            return Way.SPARE;
        }
        if (canReturn) {
            return Way.AWAIT_REPLICA;
        }
        // an update that lowers maxmemory moves no slots: the updated pod would get the same lower limit as its
        // replica, and the slots would not fit back into it
        if (request.demoteNode().isEmpty()
                && (!s.forUpdate()
                        || UpdateAdvice.withLowerLimit(s.view(), target).isEmpty())) {
            return Way.SLOTS;
        }
        // The failover leaves too few copies, so the safety check RedundancyKept will refuse it and say why.
        return replacement.isPresent() ? Way.HANDOVER : Way.NONE;
    }

    /**
     * Returns the best replica to take over. The shard's own replicas are preferred to a borrowed node, which must
     * return to its former role later.
     */
    private Optional<Member> replacement() {
        List<Loan> loans = s.loans();
        return candidates.best(
                m -> loans.stream().noneMatch(loan -> loan.spare().equals(m.id())));
    }

    private ClusterView withSpare(Member spare) {
        return s.view().afterReplicate(spare.id(), Optional.of(target.id()));
    }

    /**
     * Returns a view in which all working replicas of the primary are in sync. A failover waits for the replica to
     * catch up anyway, so a brief lag must not make the planner choose a slot migration or a borrowed node instead.
     */
    private ClusterView inSync(ClusterView view) {
        ClusterView inSync = view;
        for (Member replica : view.replicasOf(target.id())) {
            inSync = replica.available() ? inSync.settled(replica.id()) : inSync;
        }
        return inSync;
    }

    /** Returns why the shard would have too few copies after a failover to this replica, or empty. */
    private Optional<String> tooFewCopies(ClusterView before, Member replacement) {
        return Decisions.ask(
                        s, before.afterHandover(target.id(), replacement.id()), outages.steps(), Set.of(target.id()))
                .stream()
                .filter(v -> v.gate() == GateName.RedundancyKept && v.answer() == Verdict.Answer.Refused)
                .map(Verdict::message)
                .findFirst();
    }

    private Optional<Decision> admitHandover(ClusterView before, Member replacement, Set<NodeId> touched) {
        return Decisions.blocked(
                SafetyCheckPhase.STEP,
                Decisions.ask(
                        s,
                        before.afterHandover(target.id(), replacement.id()),
                        outages.admission(request.scope()),
                        touched),
                Reason.GateRefused);
    }

    /** Extends the message of a refused slot migration with the reason why no replica can take over either. */
    private Decision explainRefusal(Decision slots) {
        Optional<String> why =
                slots instanceof Decision.Refuse && request.demoteNode().isEmpty()
                        ? whyNoHandover(slots.reason() != Reason.GateRefused)
                        : Optional.empty();
        return why.<Decision>map(w -> new Decision.Refuse(
                        slots.reason(),
                        MessageText.cause(w) + ", and the slots cannot move either: " + slots.message()
                                + standIn.passedOver(),
                        slots.gates()))
                .orElse(slots);
    }

    private Optional<String> whyNoHandover(boolean noSlotTarget) {
        Optional<Member> replacement = replacement();
        return replacement.isPresent()
                ? tooFewCopies(inSync(s.view()), replacement.get())
                        .map(few -> replacement.get().name() + " cannot take over: " + few)
                : Optional.of("no replica can take over (" + candidates.whyNone() + ")")
                        .filter(w -> noSlotTarget
                                && !s.view().replicasOf(target.id()).isEmpty());
    }

    /** Returns a pod that is on its way to another worker, from where it can take over. */
    private Optional<String> arriving() {
        return s.automatic().stream()
                .flatMap(automatic -> automatic.moving().stream())
                .map(s.view()::nameOf)
                .sorted()
                .findFirst()
                .or(() -> new ArrivingPods(s).toShardOf(target).map(Peer::podName));
    }

    /** Returns the refusal if the replica that would take over cannot replicate until a person repairs its link. */
    private Optional<Decision> brokenLink() {
        return replacement()
                .or(candidates::returning)
                .flatMap(replica -> ReplicaReturnWait.ofBrokenLink(s, target, replica));
    }

    /**
     * Returns what the maintenance reports while no replica can take over: a wait, or a refusal if a person has to act.
     * A maintenance that is already refused stays refused while the primary's replica is moving back to its former
     * worker. That move pauses for any maintenance that waits, so the two would otherwise wait for each other.
     */
    private Decision await() {
        Decision hold = hold();
        boolean replicaIsReturning =
                s.automatic().filter(AutomaticRequest::stalled).isPresent()
                        && s.peers().stream()
                                .filter(peer -> peer.is(Peer.Is.HOMEWARD) && !peer.is(Peer.Is.AWAY))
                                .flatMap(peer -> peer.node().flatMap(s.view()::member).stream())
                                .anyMatch(node -> node.replicaOf(target.id()));
        return replicaIsReturning && hold instanceof Decision.Wait
                ? Decisions.refuse(hold.reason(), hold.message())
                : hold;
    }

    private Decision hold() {
        return brokenLink()
                .or(() -> candidates.returning().map(replica -> candidates.awaitReturning()))
                // report a replica that has restarted empty before a pod that is still moving to another worker. If
                // that pod arrives empty, it could belong to any shard
                .or(() -> ReplicaReturnWait.unjoined(s, target)
                        .filter(hold -> s.automatic().orElseThrow().moving().isEmpty()))
                .or(() -> arriving()
                        .map(pod -> Decisions.wait(
                                Reason.WaitingForReplica,
                                "pod " + pod + " is moving to another worker, and may then take over from "
                                        + target.name())))
                .or(() -> ReplicaReturnWait.ofAbsent(s, target))
                .orElseThrow();
    }

    private Decision handOver(Member to) {
        String message = "failing over the shard of " + target.name() + " (slots " + target.slots() + ") to "
                + to.name() + to.pod().map(PodFacts::besides).orElse("");
        return Candidates.handOver(s, target, to, outages.steps(), target.id(), Reason.HandingOver, message);
    }

    private String noCandidateMessage() {
        return "no node can take over from " + target.name() + ": no replica (" + candidates.whyNone()
                + ") and no spare node"
                + Room.cannotFork(target)
                        .or(() -> ReplicationBacklogCheck.doesNotFit(
                                target, s.rights().keyLoss()))
                        .map(why -> " (" + target.name() + " " + why + ")")
                        .orElse("")
                + ". Add a replica or an empty node on another worker" + standIn.passedOver();
    }
}
