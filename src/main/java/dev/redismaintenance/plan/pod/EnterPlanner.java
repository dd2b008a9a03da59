package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.ArrivingPods;
import dev.redismaintenance.plan.AssumedOutages;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Request.Relief;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.member.Membership;
import dev.redismaintenance.plan.member.Reunion;
import dev.redismaintenance.plan.member.Succession;
import dev.redismaintenance.plan.replica.ChainedReplicas;
import dev.redismaintenance.plan.replica.ShardCopies;
import dev.redismaintenance.plan.replica.StandIn;
import dev.redismaintenance.plan.slots.KeysLeftBehind;
import dev.redismaintenance.plan.slots.LeftOpen;
import dev.redismaintenance.plan.slots.MigrationPause;
import dev.redismaintenance.plan.slots.StaleImportCanceller;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The next step on the way into maintenance.
 *
 * <ol>
 * <li>The target must be found: its pod, its server, the node id that was recorded. One that is down is released as it is
 *     ({@link DownNodeRules}).</li>
 * <li>Before anything is changed: servers that all came back at new addresses are brought together ({@link Reunion}); every gate, for the
 * cluster as it is and as it will be, and a way to give up the slots.</li>
 * <li>Take the snapshot, unless one is there.</li>
 * <li>Close: mark the pod, and keep the server from changing shards. Re-asserted whenever it is found missing (a restart loses both; since
 *     when is then as was noted before). The server can always be promoted: it may be the last copy of its shard
 * ({@link UnplannedPromotion}).</li>
 * <li>While no server can be read, the cause is told and nothing else is decided. A {@link StaleImportCanceller} is cancelled.</li>
 * <li>Bring servers together again that all came back at new addresses ({@link Reunion}).</li>
 * <li>Bring the node back into the cluster, or make it tell its right address, where it came back changed. Finish slots that are half-way,
 *     its own and those that somebody has left so ({@link LeftOpen}).</li>
 * <li>A primary gives up its slots in the safest way that there is ({@link DemotionPlanner}). Replicas that still follow it then are sent to the new
 *     primary ({@link ChainedReplicas}).</li>
 * <li>A replica's duty goes to a spare that is pinned to the shard and in sync before the node lets go; without a spare it stays.</li>
 * <li>A primary that has keys but no slots is not released ({@link KeysLeftBehind}).</li>
 * <li>Nothing left to do: the gates are asked once more, and only when they pass is the node in maintenance. Where other nodes of its
 *     machine have still to follow, it waits for them ({@link MaintenanceScope}).</li>
 * </ol>
 *
 * <p>Until the server of a pod that is deleted has stopped, {@link DeletionPlanner} decides in place of all but the first and third step.
 *
 * <p>Properties: a pure function; each step is decided from a fresh view alone, so it may be cut and repeated anywhere; every
 * disruptive step (8, 9) asks all gates again for the view after it; a refusal before step 3 has changed nothing.
 */
public final class EnterPlanner {
    private static final int SIDE_CARS_TOLD = 5;

    private final Situation s;
    private final Request request;
    private final AssumedOutages departure;

    private EnterPlanner(Situation situation, Request request) {
        this.s = situation;
        this.request = request;
        this.departure = AssumedOutages.of(situation, request.scope());
    }

    public static Decision decide(Situation situation, Request request) {
        EnterPlanner planner = new EnterPlanner(situation, request);
        Optional<DeletionPlanner> deletion = DeletionPlanner.of(situation).filter(pending -> !pending.isOver());
        if (deletion.isPresent()) {
            return deletion.get().next(request.podName(), () -> planner.findRecord().or(planner::snapshot));
        }
        Decision next = Stream.<Supplier<Optional<Decision>>>of(
                        planner::find, planner::admit, planner::snapshot, planner::close, planner::unreadable, planner::stopMoves,
                        planner::reunite, planner::mend,
                        planner::rejoin, planner::lastCopy, planner::finishHalfWay, planner::giveUpSlots,
                        planner::gatherReplicas, planner::moveReplicaDuty, planner::keysLeftBehind)
                .flatMap(step -> step.get().stream()).findFirst().orElseGet(planner::settle);
        return new ArrivingPods(situation).awaitInstead(BlockedStopAdvice.addTo(UpdateAdvice.addTo(next, situation), situation));
    }

    private Optional<Decision> find() {
        return findRecord().or(this::findServer);
    }

    private Optional<Decision> findRecord() {
        if (s.recorded().isPresent() && s.node().isPresent() && !s.recorded().get().placement().node().equals(s.node().get())
                && !(request.overwriteSnapshot() && !s.begun())) {
            return Optional.of(s.begun()
                    ? new Succession(s, s.recorded().get()).claim(request.podName())
                    : Decisions.refuse(Reason.SnapshotUnusable, "the snapshot " + s.recorded().get().snapshot()
                            + " of an earlier maintenance belongs to node "
                            + s.recorded().get().placement().node().brief() + ", but pod " + request.podName() + " is now node "
                            + s.node().get().brief() + ". Delete it, or set overwriteSnapshot: true"));
        }
        if (s.begun()) {
            return Optional.empty();
        }
        if (s.subject().recordedByOthers() && s.rejoiningOnPod().isPresent()) {
            return s.rejoiningOnPod().map(p -> Decisions.wait(Reason.WaitingForTurn,
                    p.goesFirst() + ", because it is still restoring this pod"));
        }
        Optional<Mark> unrecorded = s.mark().filter(m -> s.recorded().isEmpty() && !s.subject().recordedByOthers())
                .filter(m -> !m.snapshot().isEmpty() && !request.overwriteSnapshot());
        if (unrecorded.isPresent()) {
            return unrecorded.map(m -> Decisions.refuse(Reason.SnapshotMissing, "pod " + request.podName()
                    + " is in maintenance, but its snapshot " + m.snapshot()
                    + " no longer exists. Restore it from a backup, or set overwriteSnapshot: true to record the present state"));
        }
        return Optional.empty();
    }

    private Optional<Decision> findServer() {
        if (s.begun()) {
            return Optional.empty();
        }
        if (s.trouble().isPresent()) {
            return DownNodeRules.admit(s, s.trouble().get());
        }
        if (s.target().filter(t -> !t.reachable()).isPresent()) {
            // seen a moment apart from the others of its machine
            return Optional.of(Decisions.wait(Reason.WaitingForPod, "pod " + request.podName() + " does not answer yet"));
        }
        // a node that knows no other and owns nothing is nobody's member, although it counts itself as one
        return s.target().filter(t -> !t.isolated() || t.voter()).isPresent() ? Optional.empty()
                : Optional.of(Decisions.refuse(Reason.NotAClusterMember, "the server in pod " + request.podName()
                        + " is not a member of a cluster. The maintenance starts when it has joined one"));
    }

    private Optional<Decision> admit() {
        if (s.begun()) {
            return Optional.empty();
        }
        // what follows would only be refused, with a word that does not help: primaries are held for failed
        Optional<Decision> apart = Reunion.next(s);
        if (apart.isPresent()) {
            return apart;
        }
        Member target = s.target().orElseThrow();
        Optional<Decision> left = LeftOpen.finish(s, departure.steps(), departure.touched());
        if (left.isPresent()) {
            return left;
        }
        return target.voter() ? new DemotionPlanner(s, request, target, departure).admit()
                : Decisions.blocked(SafetyCheckPhase.STEP,
                        Decisions.ask(s, s.view(), departure.admission(request.scope()), departure.touched()),
                Reason.GateRefused);
    }

    private Optional<Decision> snapshot() {
        if (s.recorded().isEmpty()) {
            return Optional.of(Decisions.act(new Step.TakeSnapshot(Optional.empty()), Reason.TakingSnapshot,
                    "recording roles, slots and settings in a snapshot" + sideCars()));
        }
        Recorded recorded = s.recorded().get();
        if (hasGotShard(recorded)) {
            return Optional.of(Decisions.act(new Step.TakeSnapshot(Optional.empty()), Reason.TakingSnapshot,
                    "recording the shard that pod " + request.podName() + " has got since its snapshot"));
        }
        return !recorded.thisActivation() && request.overwriteSnapshot()
                ? Optional.of(Decisions.act(new Step.TakeSnapshot(Optional.of(recorded.snapshot())), Reason.TakingSnapshot,
                        "replacing the snapshot " + recorded.snapshot() + " of an earlier maintenance"))
                : Optional.empty();
    }

    /**
     * A rebalance can make a shard of an empty node. A failed primary is recorded as an empty node too, and returns as a replica. After
     * a handover or the loss of its disk, only a snapshot leads the node back to that shard.
     */
    private boolean hasGotShard(Recorded recorded) {
        return s.begun() && !recorded.isNamed() && !recorded.slotsMoved() && !s.sharesSnapshot()
                && recorded.placement().shardSlots(recorded.placement().node()).isEmpty()
                && s.target().filter(node -> !s.lent().contains(node.id())).filter(node -> DownNodeRules.atStart(s) && node.receivesStream()
                        || !node.slots().minus(s.guests()).isEmpty() && !s.view().replicasOf(node.id()).isEmpty()).isPresent();
    }

    /** Told once, and here: what a crash loop comes to say later would change the status each time. */
    private String sideCars() {
        List<String> pods = s.view().all().stream().flatMap(m -> m.pod().stream()).filter(p -> !p.sideCars().isEmpty())
                .map(p -> p.name() + " (" + String.join(", ", p.sideCars()) + ")").sorted().toList();
        return pods.isEmpty() ? "" : "; not ready only because of a sidecar, which does not prevent the maintenance: "
                + pods.stream().limit(SIDE_CARS_TOLD).collect(Collectors.joining(", "))
                + (pods.size() > SIDE_CARS_TOLD ? " and " + (pods.size() - SIDE_CARS_TOLD) + " more" : "");
    }

    private Optional<Decision> close() {
        String snapshot = s.recorded().orElseThrow().snapshot();
        if (s.pod().isPresent() && s.mark().filter(m -> !m.open() && m.whole() && m.snapshot().equals(snapshot)).isEmpty()) {
            String since = s.mark().flatMap(Mark::time).orElse(request.since());
            return Optional.of(Decisions.act(new Step.WriteMark(new Mark(request.name(), request.reason(), since, snapshot, false)),
                    Reason.Closing, "labelling pod " + request.podName() + " as in maintenance"));
        }
        boolean reverted = s.remembered().reverted().settings().contains(Setting.ALLOW_REPLICA_MIGRATION);
        return s.target().filter(t -> t.reachable() && !reverted && !DownNodeRules.atStart(s))
                .flatMap(t -> differing(t, Setting.ALLOW_REPLICA_MIGRATION, Setting.given(Setting.ALLOW_REPLICA_MIGRATION)));
    }

    private static boolean diskSeemsFull(Member m) {
        return m.diskTrouble().isPresent() || m.report().filter(r -> r.persistence().ended()).isPresent();
    }

    private Optional<Decision> differing(Member node, String name, String wanted) {
        return node.report().flatMap(r -> r.setting(name)).filter(actual -> !actual.equals(wanted))
                .map(actual -> Decisions.act(new Step.SetSetting(node.id(), name, wanted), Reason.Closing,
                        "setting " + name + " to " + wanted + " on " + node.name()));
    }

    private Optional<Decision> unreadable() {
        return s.trouble().filter(cause -> s.view().blind())
                .map(cause -> Decisions.refuse(cause.reason(), "no server of the cluster can be read: " + cause.message()));
    }

    private Optional<Decision> stopMoves() {
        return StaleImportCanceller.cancel(s, Reason.MovingSlots).or(() -> MigrationPause.pause(s, Reason.MovingSlots));
    }

    private Optional<Decision> reunite() {
        return Reunion.next(s);
    }

    private Optional<Decision> mend() {
        // no MEET reaches a server whose cluster bus differs, and it can leave without one
        Optional<NodeId> cutOff = ClusterBusTlsMismatch.cutOff(s.view()).filter(m -> !m.isolated()).map(Member::id);
        return s.node().filter(id -> !cutOff.equals(Optional.of(id))).flatMap(id -> Membership.mend(s, id))
                .or(() -> s.recorded().flatMap(r -> new Succession(s, r).goOn()))
                .or(() -> s.loans().stream().flatMap(l -> Membership.mend(s, l.spare()).stream()).findFirst());
    }

    /** A pod that only restarts or moves is restored when its successor is ready, and a readiness probe may ask for replication. */
    private Optional<Decision> rejoin() {
        boolean successor = s.recorded().filter(r -> !r.predecessors().isEmpty() && !r.slotsMoved()).isPresent();
        boolean awaited = s.pod().filter(pod -> !pod.ready() && !pod.terminating() && pod.leave().request().isEmpty()).isPresent();
        return s.target().filter(node -> request.scope() == MaintenanceScope.MOVE && successor && awaited && node.reachable())
                .flatMap(node -> SnapshotShardFinder.rejoin(s, node));
    }

    private Optional<Decision> lastCopy() {
        return DownNodeRules.atStart(s) ? DownNodeRules.lastCopy(s) : Optional.empty();
    }

    private Optional<Decision> finishHalfWay() {
        boolean failedOver = s.slots().moving() && s.target().filter(Member::voter).isEmpty();
        return LeftOpen.finishOurs(s, Reason.MovingSlots).or(() -> LeftOpen.finish(s, departure.steps(), departure.touched()))
                .or(() -> failedOver ? Optional.of(Decisions.wait(Reason.MovingSlots, "slots are moving")) : Optional.empty());
    }

    private Optional<Decision> giveUpSlots() {
        return s.target().filter(Member::voter)
                .flatMap(voter -> RefusingServer.refuses(s).or(() -> new DemotionPlanner(s, request, voter, departure).next()))
                .map(next -> DownNodeRules.withoutSlotMove(s, next));
    }

    private Optional<Decision> gatherReplicas() {
        return ChainedReplicas.gather(s, departure.steps(), Reason.HandingOver);
    }

    private Optional<Decision> moveReplicaDuty() {
        // a pod that moves takes its duty with it
        Optional<Member> replica = s.target().filter(m -> m.role() == Role.REPLICA && request.evictHaReplica()
                && request.relief() != Relief.NEVER && request.scope() != MaintenanceScope.MOVE && !DownNodeRules.atStart(s)
                // told to let go, it would end
                && !diskSeemsFull(m));
        // a primary without slots has no data that a copy would be of
        Optional<Member> primary = replica.flatMap(Member::primary).flatMap(s.view()::member).filter(Member::voter);
        if (primary.isEmpty() || (request.relief() == Relief.WHEN_LAST && !needsSpare(primary.get(), replica.get()))) {
            return Optional.empty();
        }
        Member target = replica.get();
        Member source = primary.get();
        StandIn standIn = new StandIn(s, departure.steps(), source, target.id(),
                "replace " + target.name() + " as a replica of " + source.name());
        Optional<Decision> budget = s.automatic().flatMap(automatic -> automatic.copy().budget());
        if (budget.isPresent()) {
            // a budget that refuses until a person acts holds the pod by itself
            return budget.filter(wait -> wait instanceof Decision.Wait && standIn.candidate().isPresent());
        }
        Optional<Decision> next = standIn.next();
        // A node that stops replicating needs a full copy to return, so it stays a replica of a primary that cannot fork.
        if (next.isPresent() || standIn.lent().isEmpty() || !target.reachable() || Room.cannotFork(source).isPresent()) {
            return next;
        }
        return Optional.of(Decisions.gated(s, s.view().afterReplicate(target.id(), Optional.empty()), departure.steps(),
                new TreeSet<>(List.of(source.id(), target.id())), new Step.LetGo(target.id()), Reason.MovingReplicaDuty,
                target.name() + " stops replicating; " + standIn.lent().get().name() + " has replaced it as a replica"));
    }

    /** A pod that starts on another worker is the replica again within seconds, so only min-replicas-to-write needs a spare for it. */
    private boolean needsSpare(Member primary, Member replica) {
        boolean bound = s.automatic().map(automatic -> automatic.copy().bound()).orElse(true);
        boolean demanded = primary.setting(Setting.MIN_REPLICAS_TO_WRITE).filter(count -> !count.equals("0")).isPresent();
        boolean borrowed = ShardCopies.hasBorrowed(s.view(), primary, s.loans());
        return !hasOther(primary, replica) && (bound || demanded || borrowed);
    }

    private boolean hasOther(Member primary, Member replica) {
        return s.view().replicasOf(primary.id()).stream().anyMatch(r -> !r.id().equals(replica.id()) && r.inSync() && !r.failing()
                && !departure.release().leaving().contains(r.id()));
    }

    private Optional<Decision> keysLeftBehind() {
        return s.target().flatMap(node -> KeysLeftBehind.againstRelease(s.view(), node));
    }

    private Decision settle() {
        NodeId node = s.recorded().orElseThrow().placement().node();
        Set<NodeId> touched = new TreeSet<>(request.scope() == MaintenanceScope.MOVE ? Set.of() : s.machineOfTarget());
        touched.add(node);
        if (!DownNodeRules.still(s)) {
            s.view().ownersOf(s.recorded().get().placement().shardSlots(node)).forEach(owner -> touched.add(owner.id()));
        }
        List<Verdict> verdicts = Decisions.ask(s, s.view(), departure.release(), AssumedOutages.withoutDown(s, touched));
        List<Verdict> safety = SafetyCheckPhase.IN_MAINTENANCE.heard(verdicts);
        Optional<Decision> blocked = Decisions.blocked(SafetyCheckPhase.IN_MAINTENANCE, verdicts, Reason.NoLongerSafe);
        return switch (request.scope()) {
            case MACHINE -> blocked.orElseGet(() -> released(node, safety, verdicts));
            case PART -> blocked.map(d -> d instanceof Decision.Wait ? d
                    : new Decision.Wait(Reason.WaitingForRelease, "pod " + request.podName()
                    + " owns no slot, but its worker must not be shut down yet: " + d.message(), verdicts))
                    .orElseGet(() -> released(node, safety, verdicts));
            case MOVE -> blocked.orElseGet(() -> new Decision.Wait(Reason.WaitingForRelease, "pod " + request.podName()
                    + " may stop now, because it owns no slot and its shard has another copy", verdicts));
        };
    }

    private Decision released(NodeId node, List<Verdict> safety, List<Verdict> verdicts) {
        String overridden = safety.stream().filter(v -> v.answer() == Verdict.Answer.Overridden).map(v -> v.gate() + " is "
                + v.message()).collect(Collectors.joining("; "));
        return new Decision.Done(Reason.InMaintenance, overridden.isEmpty()
                ? "pod " + request.podName() + (DownNodeRules.still(s) ? " is down," : "")
                        + " owns no slot and every shard is served elsewhere; " + machine() + " may be serviced" + serving(node)
                + s.target().filter(EnterPlanner::diskSeemsFull).map(EnterPlanner::cannotWrite).orElse("")
                : "pod " + request.podName() + " owns no slot, but not all safety checks passed. Whoever overrode them decided that the "
                        + "worker may be serviced: "
                + overridden, verdicts);
    }

    private static String cannotWrite(Member m) {
        return m.saveFailed() ? "; its server " + m.writeFailure().orElseThrow() + ": " + m.writeRepair()
                : "; the disk of the pod may be full, because its server cannot write to it";
    }

    /** Their shards have a copy elsewhere too, but would fail over without a handover. */
    private String serving(NodeId node) {
        List<String> others = s.machineOfTarget().stream().filter(id -> !id.equals(node)).flatMap(id -> s.view().member(id).stream())
                .filter(Member::voter).map(Member::name).sorted().toList();
        return others.isEmpty() ? "" : " once these primaries on it are in maintenance too: " + String.join(", ", others);
    }

    private String machine() {
        Optional<String> now = s.pod().flatMap(PodFacts::kubernetesNode);
        return s.began().filter(began -> now.isPresent() && !now.get().equals(began))
                .map(began -> "it now runs on worker " + now.get() + ", and " + began
                        + ", where it ran before,").orElse("the worker");
    }
}
