package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.member.Membership;
import dev.redismaintenance.plan.member.Reunion;
import dev.redismaintenance.plan.member.Succession;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import dev.redismaintenance.plan.replica.Candidates;
import dev.redismaintenance.plan.replica.ChainedReplicas;
import dev.redismaintenance.plan.replica.MigratedReplicas;
import dev.redismaintenance.plan.replica.TakeoverMismatches;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import dev.redismaintenance.plan.settings.Pin;
import dev.redismaintenance.plan.settings.SettingsBack;
import dev.redismaintenance.plan.slots.FunctionLibraryRestorer;
import dev.redismaintenance.plan.slots.LeftOpen;
import dev.redismaintenance.plan.slots.MigrationPause;
import dev.redismaintenance.plan.slots.SlotsBack;
import dev.redismaintenance.plan.slots.StaleImportCanceller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The next step on the way out of maintenance.
 *
 * <ol>
 * <li>Held by another resource on the same pod: nothing is restored before the last one leaves.</li>
 * <li>The snapshot must be there, be of this node, and be restorable; if not: refused, and the node stays closed.
 *     {@code skipShardsRestore} goes on to step 11, and so does a pod that a scale-down has removed.</li>
 * <li>A node that lost its disk: the empty server takes its place, where that is provable ({@link Succession}).
 *     Bring the node back into the cluster, or make it tell its right address, where it came back changed.
 *     Where it announces a name, that has to lead to its pod, for clients would be sent there; not for longer than DNS may take.</li>
 * <li>Slots that somebody has left half-way are finished ({@link LeftOpen}): nothing is given back in a cluster that is not in order.</li>
 * <li>Open: the mark says so.</li>
 * <li>Slots that moved come back ({@link SlotsBack}); a replica of the node that was promoted meanwhile follows it again.</li>
 * <li>Replica duty: the node becomes a replica of whoever is primary of its shard now, and gets in sync.
 *     Primary role: handed back by a coordinated failover, when all prechecks hold.</li>
 * <li>Replicas of the shard follow whoever is its primary now ({@link ChainedReplicas}).</li>
 * <li>Lent spares go back to where they were, one at a time; one that is a member and silent is waited for, one that is gone is not.
 *     So do replicas that have followed the node's slots into another shard ({@link MigratedReplicas}).</li>
 * <li>If pods run on other workers now, other roles may be chosen, so that the cluster can still lose any one ({@link RolePlanner}).</li>
 * <li>Settings are put back where they still have the value that maintenance gave them.</li>
 * <li>Its own snapshot goes, where another was restored from. The mark goes; the pod is in service again, where it declares the readiness gate; the
 *     shard's other replicas follow; then the snapshot goes: last, since nothing can be put back without it. One that was made ahead stays.</li>
 * </ol>
 *
 * <p>Properties: as {@link EnterPlanner}. It converges to what was recorded from whatever is there now; what somebody else
 * changed meanwhile is left alone and reported ({@link ChangesByOthers}).
 */
public final class LeavePlanner {
    private final Situation s;
    /** Unlike the snapshot of {@link #s}, it does not anticipate the end of other maintenances. */
    private final Optional<Recorded> asTaken;
    private final Request request;
    private final boolean outOfPatience;
    private final boolean changedByOthers;

    private LeavePlanner(Situation situation, Request request, boolean outOfPatience) {
        this.s = situation.toRestore();
        this.asTaken = situation.recorded();
        this.request = request;
        this.outOfPatience = outOfPatience && request.skipShardsRestore();
        this.changedByOthers = ChangesByOthers.exist(s);
    }

    public static Decision decide(Situation situation, Request request) {
        return decide(situation, request, false);
    }

    /** @param outOfPatience of who skips the restore: nothing is asked of servers any more, only the traces in Kubernetes are removed */
    public static Decision decide(Situation situation, Request request, boolean outOfPatience) {
        boolean scaledAway = situation.pod().isEmpty() && situation.node().filter(situation::isRemoved).isPresent();
        LeavePlanner planner = new LeavePlanner(situation, scaledAway ? request.withoutRestore() : request, outOfPatience);
        return planner.release().orElseGet(() -> UpdateAdvice.addTo(planner.putBack(), situation));
    }

    private Decision putBack() {
        if (DownNodeRules.needsNoRestore(s) && !DownNodeRules.awaitsServer(s, request)) {
            return putSettingsBack().or(this::cleanUp).orElseThrow();
        }
        return Stream.<Supplier<Optional<Decision>>>of(
                        this::reunite, this::stopMoves, this::load, this::mend, this::finishHalfWay, this::awaitName, this::open,
                        this::restoreFunctions, this::giveBackSlots, this::giveBackRole, this::gatherReplicas, this::returnSpares,
                        this::returnMigratedReplicas, this::chooseRoles, this::putSettingsBack, this::awaitSuccessor, this::cleanUp)
                .flatMap(step -> step.get().stream()).findFirst().orElseThrow();
    }

    private Optional<Decision> release() {
        if (!s.alsoHeldBy().isEmpty()) {
            return Optional.of(new Decision.Done(Reason.HeldByOthers,
                    "pod " + request.podName() + " stays in maintenance, because another NodeMaintenance needs it: "
                            + String.join(", ", s.alsoHeldBy().stream().map(p -> p.name()).toList()), List.of()));
        }
        // a leftover of an earlier maintenance is no reason to change anything for one that has not begun
        if (!s.begun() && (s.mark().isEmpty() || s.subject().recordedByOthers())) {
            return Optional.of(new Decision.Done(Reason.NotInMaintenance, "pod " + request.podName() + " is not in maintenance",
                    List.of()));
        }
        return Optional.empty();
    }

    /** Returns whether the node keeps the role that it has now. */
    private boolean keepsRole() {
        return request.skipShardsRestore() || changedByOthers;
    }

    /** Nothing can be given back in a cluster whose servers do not find each other. */
    private Optional<Decision> reunite() {
        return request.skipShardsRestore() || !s.begun() ? Optional.empty() : Reunion.next(s);
    }

    /** Also where nothing is to be restored: no slot stays half-way. */
    private Optional<Decision> stopMoves() {
        return outOfPatience ? Optional.empty() : StaleImportCanceller.cancel(s, Reason.TakingSlotsBack)
                .or(() -> MigrationPause.pause(s, Reason.TakingSlotsBack))
                .or(() -> s.recorded().filter(Recorded::slotsMoved).flatMap(r -> new SlotsBack(s, r).settleOutward()));
    }

    /** They would keep the node closed: nothing is given back in a cluster that is not in order. */
    private Optional<Decision> finishHalfWay() {
        return request.skipShardsRestore() ? Optional.empty() : LeftOpen.finish(s, s.awayWithoutTarget(), Set.of());
    }

    private boolean slotsMoved() {
        return new SlotsBack(s, s.recorded().orElseThrow()).areToCome();
    }

    private Optional<Decision> restoreFunctions() {
        return keepsRole() ? Optional.empty() : FunctionLibraryRestorer.next(s, slotsMoved());
    }

    private Optional<Decision> giveBackSlots() {
        return keepsRole() || !slotsMoved() ? Optional.empty()
                : new SlotsBack(s, s.recorded().orElseThrow()).takeBack().or(this::followAgain);
    }

    /**
     * A replica that was promoted when the node went down in the middle of the move has given its slots back, pinned as it was, and is left
     * with nothing to do: it becomes the node's replica again. One that has keys could not (the servers refuse it), and nobody but a person
     * should delete them: it is told as a difference.
     */
    private Optional<Decision> followAgain() {
        Member node = s.target().orElseThrow();
        return s.view().all().stream().filter(m -> m.role() == Role.PRIMARY && m.slots().isEmpty() && m.available() && !s.lent().contains(m.id()))
                .filter(m -> m.report().filter(r -> r.keys() == 0).isPresent())
                .filter(m -> Optional.ofNullable(placement().positions().get(m.id())).flatMap(Position::primary).filter(node.id()::equals).isPresent())
                .findFirst().map(m -> Decisions.replicate(s, m.id(), node.id(), s.awayWithoutTarget(), Set.of(m.id()),
                        Reason.RestoringShards, m.name() + " becomes a replica of " + node.name() + " again"));
    }

    /** Those of its settings that have the value maintenance gives them; all that it may change where the server cannot be asked. */
    private String changed() {
        Optional<NodeReport> report = s.node().flatMap(s.view()::member).flatMap(Member::report);
        List<String> names = report.map(r -> Setting.PUT_BACK.stream()
                .filter(name -> r.setting(name).filter(value -> Setting.isOurs(name, value)).isPresent()).toList()).orElse(Setting.CHANGED);
        return names.isEmpty() ? "its settings are" : "its settings " + String.join(", ", names) + " are";
    }

    private Optional<Decision> load() {
        if (s.recorded().isEmpty()) {
            return Optional.of(request.skipShardsRestore()
                    ? Decisions.act(new Step.RemoveMark(), Reason.CleaningUp, "putting pod " + request.podName()
                            + " back into service without its snapshot; " + changed() + " not restored")
                    : Decisions.refuse(Reason.SnapshotMissing, "pod " + request.podName() + " is in maintenance, but its snapshot "
                            + s.mark().map(Mark::snapshot).orElse("") + " no longer exists. Name another one in snapshotName, or set "
                            + "skipShardsRestore: true"));
        }
        Placement placement = placement();
        if (s.node().isPresent() && !placement.node().equals(s.node().get()) && !request.skipShardsRestore()) {
            return Optional.of(new Succession(s, s.recorded().get()).claim(request.podName()));
        }
        if (request.skipShardsRestore()) {
            return Optional.empty();
        }
        if (s.pod().isEmpty()) {
            return Optional.of(Decisions.refuse(Reason.PodNotFound, "pod " + request.podName()
                    + " does not exist, so its shards cannot be restored. Create it again with its volume, or set skipShardsRestore: "
                    + "true"));
        }
        if (s.target().filter(Member::reachable).isEmpty()) {
            return Optional.of(s.trouble().filter(t -> !t.passes())
                    .map(t -> Decisions.refuse(t.reason(), RefusingServer.explained(s, t)))
                    .orElseGet(() -> Decisions.wait(Reason.WaitingForPod, "pod " + request.podName() + s.trouble()
                            .map(t -> " is not back yet: " + PodText.continuing(request.podName(), whyNotBack(t)))
                            .orElse(" does not answer yet"))));
        }
        return Optional.empty();
    }

    /** A server that starts or stops refuses connections. Advice on the connection settings would mislead then. */
    private String whyNotBack(Trouble trouble) {
        boolean startsOrStops = s.pod().filter(pod -> pod.reach().started().isPresent() && (!pod.ready() || pod.terminating())).isPresent();
        return startsOrStops ? MessageText.withNextStep(trouble.message(), "Wait until the pod is ready") : trouble.message();
    }

    private Optional<Decision> mend() {
        if (request.skipShardsRestore()) {
            // a node that was reset or forgotten is not left outside the cluster, whatever else is left as it is
            return outOfPatience ? Optional.empty() : Membership.mend(s, placement().node())
                    .filter(d -> d instanceof Decision.Act && d.reason() == Reason.WaitingForMember);
        }
        return Membership.mend(s, placement().node())
                .or(() -> new Succession(s, s.recorded().orElseThrow()).goOn())
                .or(() -> s.loans().stream().flatMap(l -> Membership.mend(s, l.spare()).stream()).findFirst());
    }

    private Optional<Decision> awaitName() {
        return s.pod().filter(p -> !request.skipShardsRestore()).flatMap(p -> p.reach().astray()).map(name -> Decisions.wait(Reason.WaitingForName,
                "the hostname " + name + ", which pod " + request.podName() + " announces, does not resolve to it yet. Clients that use "
                        + "hostnames would not find it"));
    }

    private Optional<Decision> open() {
        if (!keepsRole()) {
            List<Verdict> verdicts = Decisions.ask(s, s.view(), s.awayWithoutTarget(), Set.of());
            Optional<Decision> blocked = Decisions.blocked(SafetyCheckPhase.OPENING, verdicts, Reason.GateRefused);
            if (blocked.isPresent()) {
                return blocked;
            }
            Optional<Decision> slots = slotsMoved() ? new SlotsBack(s, s.recorded().orElseThrow()).admit() : Optional.empty();
            if (slots.isPresent()) {
                return slots;
            }
            SlotRanges shard = placement().shardSlots(placement().node());
            if (!slotsMoved() && !shard.isEmpty() && shard.minus(s.guests()).isEmpty()) {
                // refused rather than waiting: one that waits goes before the other, which then could not end
                return Optional.of(Decisions.refuse(Reason.CannotRestore, "the slots " + shard + " of the shard of " + placement().own().podName()
                        + " have been moved by another maintenance and return when that ends"));
            }
            List<String> obstacles = slotsMoved() ? List.of() : obstacles();
            if (!obstacles.isEmpty()) {
                return Optional.of(Decisions.refuse(Reason.CannotRestore, String.join("; ", obstacles)
                        + ". Fix this, name another snapshot in snapshotName, or set skipShardsRestore: true"));
            }
        }
        return s.mark().filter(m -> !m.open())
                .map(m -> Decisions.act(new Step.WriteMark(new Mark(m.owner(), m.reason(), m.since(), m.snapshot(), true)),
                        Reason.Reopening, "putting pod " + request.podName() + " back into service"));
    }

    private List<String> obstacles() {
        List<String> obstacles = new ArrayList<>();
        Position was = placement().own();
        Member is = s.target().orElseThrow();
        SlotRanges shard = shard();
        if (!shard.isEmpty() && s.ownerOfAll(shard).isEmpty()) {
            obstacles.add("the slots " + shard + " of the shard of " + was.podName() + " have moved: now "
                    + String.join(", ", ownersOf(shard).stream().map(o -> o.slots() + " on " + o.name()).toList()));
        }
        if (is.role() == Role.PRIMARY && !is.slots().isEmpty() && !is.slots().minus(s.guests()).equals(shard.minus(s.guests()))) {
            obstacles.add(is.name() + " now owns other slots: " + is.slots());
        }
        s.ownerOfAll(shard).filter(owner -> !owner.id().equals(is.id())).ifPresent(owner -> unfit(is, owner).ifPresent(obstacles::add));
        return obstacles;
    }

    /** The slots of the node's shard. A replica's primary may have given some away meanwhile, and taken others: that is its own affair. */
    private SlotRanges shard() {
        Position own = placement().own();
        SlotRanges recorded = placement().shardSlots(own.id());
        // a rebalance is the owner's change, so the node returns to its shard as that is now
        Optional<SlotRanges> rebalanced = s.recorded().filter(r -> !r.isNamed() && s.transfers().isEmpty() && s.guests().isEmpty())
                .flatMap(r -> SnapshotShardFinder.primary(s)).map(Member::slots);
        if (rebalanced.isPresent()) {
            return rebalanced.get();
        }
        return own.primary().filter(primary -> own.role() == Role.REPLICA).flatMap(s.view()::member).map(Member::slots)
                .filter(now -> now.intersects(recorded)).orElse(recorded);
    }

    /** Why it could not do what it did. A replica that has got what it missed needs no full copy. */
    private Optional<String> unfit(Member node, Member owner) {
        if (!node.receivesStream() && !TakeoverChecks.canReplicate(node, owner)) {
            return Optional.of(node.name() + " runs " + TakeoverChecks.version(node) + " and cannot load a copy of " + owner.name()
                    + ", which runs "
                    + TakeoverChecks.version(owner) + ": update it");
        }
        return TakeoverChecks.cannotWrite(node).map(why -> why + ": " + node.writeRepair()).or(() -> TakeoverMismatches.obstacle(owner, node))
                .filter(why -> placement().own().role() == Role.PRIMARY).map(why -> node.name() + " " + why);
    }

    /** Who has the shard now; not who has a guest that it had. */
    private List<Member> ownersOf(SlotRanges shard) {
        return s.view().ownersOf(shard.minus(s.guests()));
    }

    private Optional<Decision> giveBackRole() {
        Position was = placement().own();
        SlotRanges shard = shard();
        if (keepsRole() || shard.isEmpty() || slotsMoved()) {
            return Optional.empty();
        }
        Member node = s.target().orElseThrow();
        Member owner = ownersOf(shard).get(0);
        if (owner.id().equals(node.id())) {
            return Optional.empty();
        }
        if (!node.replicaOf(owner.id())) {
            if (s.lent().contains(node.id()) && node.role() == Role.REPLICA) {
                // The borrower puts it back where it found it. That restores no primary role, and no replica that a spare has replaced.
                boolean suffices = s.loans().isEmpty() && (was.role() == Role.REPLICA || s.visits());
                return suffices ? Optional.empty() : Optional.of(Decisions.wait(Reason.WaitingToReturn,
                        node.name() + " is a spare of another maintenance. It returns to its shard when that one has ended"));
            }
            // a restart has lost the pin; it is taken off with the other settings, when nothing is under way any more
            return Pin.pin(node, s.recorded()).or(() -> Optional.of(replicate(node, owner)));
        }
        if (was.role() == Role.PRIMARY && !s.visits() && !isCanary(owner, node)
                && RolePlanner.of(s).filter(roles -> roles.postponesFailback(owner, node)).isEmpty()) {
            return Optional.of(failBack(owner, node));
        }
        // while a spare stands in for it, it has to be as good as the spare; else it may lag as it may have done before
        return node.inSync() || s.loans().isEmpty() && node.receivesStream() ? Optional.empty()
                : Optional.of(BrokenReplicationLink.await(s.view(), node, owner, node.name() + " is not in sync with " + owner.name() + " yet"));
    }

    /** A newer server stays a replica if its shard has older ones that no update is going to replace, as below a partition. */
    private boolean isCanary(Member owner, Member node) {
        return s.automatic().isPresent()
                && s.view().shardOf(owner.id()).anyMatch(other -> !s.awaitsUpdate(other) && !TakeoverChecks.alwaysReplicates(other, node));
    }

    /** An old server may be unable to copy from an updated one, and would have to take the shard over again for a rollback. */
    private Decision failBack(Member owner, Member node) {
        List<String> outdated = s.view().shardOf(owner.id()).filter(s::awaitsUpdate).map(Member::name).sorted().toList();
        if (!outdated.isEmpty() && Candidates.notReady(s.view(), owner, node).isEmpty()) {
            return Decisions.wait(Reason.WaitingForUpdate, node.name() + " is an in-sync replica of " + owner.name()
                    + ". It becomes primary again after the update of " + String.join(", ", outdated));
        }
        // the rest of a worker waits for the pod that has moved first, so that one must wait for nobody who waits for the worker
        Optional<Peer> first = s.peers().stream().filter(p -> p.is(Peer.Is.LEAVING) || p.is(Peer.Is.HOMEWARD))
                .filter(p -> request.scope() != MaintenanceScope.MOVE || s.subject().machine().isEmpty()).findFirst();
        // the shard from which the owner is borrowed may need it for that pod
        boolean borrowed = s.loans().stream().anyMatch(loan -> loan.spare().equals(owner.id()) && loan.former().isPresent());
        // a person waits for the end of their own maintenance, and its pod is out of its Services until then
        if (first.isPresent() && !borrowed && s.automatic().flatMap(AutomaticRequest::kind).isPresent()) {
            return Decisions.wait(Reason.WaitingToReturn, node.name() + " is a replica of " + owner.name() + ". It becomes primary again later: "
                    + first.get().goesFirst());
        }
        return Candidates.handOver(s, owner, node, s.awayWithoutTarget(), node.id(), Reason.RestoringShards,
                "failing over the shard (slots " + owner.slots() + ") from " + owner.name() + " back to " + node.name());
    }

    private Optional<Decision> chooseRoles() {
        return keepsRole() || s.visits() ? Optional.empty()
                : RolePlanner.of(s).flatMap(roles -> roles.next().or(() -> postponedFailback(roles)));
    }

    private Optional<Decision> postponedFailback(RolePlanner roles) {
        if (placement().own().slots().isEmpty() || slotsMoved()) {
            return Optional.empty();
        }
        Member node = s.target().orElseThrow();
        return ownersOf(shard()).stream().filter(owner -> node.replicaOf(owner.id()) && !roles.keeps(owner, node))
                .filter(owner -> !isCanary(owner, node)).findFirst()
                .map(owner -> failBack(owner, node));
    }

    /** A shard without a spare lacks this replica, as after any loss of a disk: that copy is due with or without a maintenance. */
    private Decision replicate(Member node, Member owner) {
        String message = node.name() + " becomes a replica of " + owner.name();
        boolean replaced = s.loans().stream().flatMap(l -> s.view().member(l.spare()).stream())
                .anyMatch(spare -> spare.replicaOf(owner.id()) && spare.inSync());
        return replaced ? Decisions.copy(s, node, owner, s.awayWithoutTarget(), Set.of(node.id()), Reason.RestoringShards, message)
                : Decisions.replicate(s, node.id(), owner.id(), s.awayWithoutTarget(), Set.of(node.id()), Reason.RestoringShards, message);
    }

    private Optional<Decision> gatherReplicas() {
        return request.skipShardsRestore() ? Optional.empty() : ChainedReplicas.gather(s, s.awayWithoutTarget(), Reason.RestoringShards);
    }

    private Optional<Decision> returnMigratedReplicas() {
        return request.skipShardsRestore() ? Optional.empty() : new MigratedReplicas(s, asTaken.orElseThrow()).next();
    }

    private Optional<Decision> returnSpares() {
        return request.skipShardsRestore() ? Optional.empty() : s.loans().stream().flatMap(l -> returnSpare(l).stream())
                // the shard may need the spare for good, now that the node does not return to it
                .filter(next -> !changedByOthers || !(next instanceof Decision.Refuse)).findFirst()
                .or(this::emptyAgain).or(this::awaitSpare);
    }

    /** A node that had only slots of another maintenance has handed them to a spare, and follows whoever has taken them back since. */
    private Optional<Decision> emptyAgain() {
        boolean wasEmpty = placement().own().role() == Role.PRIMARY && placement().own().slots().isEmpty();
        return s.target().filter(node -> wasEmpty && node.role() == Role.REPLICA && !s.loans().isEmpty() && !s.lent().contains(node.id()))
                .map(node -> Decisions.letGo(s, node, Set.of(node.id()), Reason.RestoringShards,
                        node.name() + " stops replicating and is a primary without slots again"));
    }

    /** After all others, which it must not hold up. One that is no member any more is awaited by nobody: that is told as a difference. */
    private Optional<Decision> awaitSpare() {
        return s.loans().stream().flatMap(l -> s.view().member(l.spare()).stream()).filter(m -> !m.reachable() && !hasLostDisk(m))
                .filter(m -> !s.isRemoved(m.id())).findFirst().map(m -> Decisions.wait(Reason.WaitingForPod, "the spare node "
                        + Optional.ofNullable(placement().positions().get(m.id())).map(Position::podName)
                        .filter(n -> !n.isEmpty()).orElse(m.name())
                        + " does not answer, so its former role could not be restored; everything else is restored. "
                        + (m.failing() || m.pod().filter(PodFacts::running).isEmpty()
                        ? "Bring its pod back with its volume. If it will not return, run CLUSTER FORGET " + m.id().value()
                                + " on every node"
                        : "Its pod is running, and no node reports it as failed" + m.problem().map(p -> ": " + p).orElse(""))));
    }

    /** Its pod runs an empty server now, so this one does not return. */
    private boolean hasLostDisk(Member spare) {
        return Optional.ofNullable(placement().positions().get(spare.id())).map(Position::podName)
                .filter(s.others().emptyPods()::contains).isPresent();
    }

    private Optional<Decision> returnSpare(Loan loan) {
        Optional<Member> found = s.view().member(loan.spare()).filter(m -> m.reachable() && !m.isolated());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Member spare = found.get();
        if (spare.voter()) {
            return passOn(spare, loan);
        }
        if (loan.former().isEmpty()) {
            return spare.role() == Role.PRIMARY || givenAway(loan) ? Optional.empty()
                    : Optional.of(Decisions.letGo(s, spare, touched(spare), Reason.RestoringShards,
                            spare.name() + " stops replicating and is a spare node again"));
        }
        List<Member> owners = home(primaryAtHome(loan));
        if (owners.size() != 1 || spare.replicaOf(owners.get(0).id())) {
            return owners.size() == 1 && !spare.receivesStream()
                    ? Optional.of(BrokenReplicationLink.await(s.view(), spare, owners.get(0),
                            spare.name() + " does not replicate from " + owners.get(0).name() + " yet"))
                    : Optional.empty();
        }
        boolean detachedByOthers = spare.role() == Role.PRIMARY && !loan.returning() && !s.reservedByOthers().contains(spare.id());
        if (detachedByOthers || givenAway(loan)) {
            return Optional.empty();
        }
        Member home = owners.get(0);
        Decision copy = Decisions.copy(s, spare, home, s.awayWithoutTarget(), touched(spare), Reason.RestoringShards,
                spare.name() + " becomes a replica of " + home.name() + " again");
        // the step detaches the spare first, and a process that is killed then leaves it as an empty primary
        return Optional.of(copy instanceof Decision.Act && spare.role() == Role.REPLICA && !loan.returning()
                ? Decisions.act(new Step.RecordLoan(loan.onReturn()), Reason.RestoringShards,
                        spare.name() + " will return to the shard of " + home.name())
                : copy);
    }

    /** Somebody has made it a replica of another shard meanwhile, which may have no other: it stays there, and that is told as a difference. */
    private boolean givenAway(Loan loan) {
        return s.recorded().orElseThrow().isInOtherShard(loan, s.view());
    }

    /** The former primary may have been the spare of another maintenance, and leaves the shard when that one ends. */
    private NodeId primaryAtHome(Loan loan) {
        NodeId former = loan.former().orElseThrow();
        SlotRanges own = placement().shardSlots(loan.spare());
        return Optional.ofNullable(placement().positions().get(loan.spare())).flatMap(Position::primary)
                .filter(primary -> !own.isEmpty() && !own.intersects(placement().shardSlots(former)))
                .filter(primary -> placement().positions().containsKey(former)).orElse(former);
    }

    /** Who has the shard that the spare comes from; a primary that owned nothing when the snapshot was taken, being in maintenance itself, is asked for by name. */
    private List<Member> home(NodeId former) {
        SlotRanges shard = placement().shardSlots(former);
        if (!shard.isEmpty() && shard.minus(s.guests()).isEmpty()) {
            // they are away for another maintenance, and come back to it
            return s.view().member(former).filter(m -> m.role() == Role.PRIMARY && m.reachable()).stream().toList();
        }
        // after a rebalance, the shard has other slots, and its nodes lead to it
        SlotRanges own = shard.minus(s.guests());
        return s.view().primaryOf(former).filter(primary -> primary.voter() && (shard.isEmpty() || primary.slots().intersects(own)))
                .map(List::of).orElseGet(() -> ownersOf(shard));
    }

    /**
     * A spare that was promoted meanwhile cannot go home with the shard's role: the recorded primary takes it, or where that is
     * not available another replica. Where there is none the spare keeps the role, and the difference is told.
     */
    private Optional<Decision> passOn(Member spare, Loan loan) {
        SlotRanges own = spare.slots().minus(s.guests());
        Stream<SlotRanges> served = Stream.concat(Stream.of(shard()), s.recorded().orElseThrow().servedShards(loan));
        if (served.noneMatch(shard -> own.equals(shard.minus(s.guests())))) {
            return Optional.empty();
        }
        Candidates candidates = new Candidates(s, spare, s.awayWithoutTarget().down(), true);
        return candidates.best(m -> placement().positions().containsKey(m.id()) && placement().positions().get(m.id()).role() == Role.PRIMARY)
                .map(heir -> Candidates.handOver(s, spare, heir, s.awayWithoutTarget(), spare.id(), Reason.RestoringShards,
                        "failing over the shard (slots " + spare.slots() + ") from the spare node " + spare.name() + " to " + heir.name()))
                .or(() -> awaitFailback(spare));
    }

    /** Another maintenance has failed the shard over to the spare. After its failback, nothing else would send the spare home. */
    private Optional<Decision> awaitFailback(Member spare) {
        return s.peers().stream().filter(peer -> peer.begun() && !peer.node().equals(s.node()))
                .filter(peer -> peer.node().flatMap(s.view()::member).filter(m -> m.replicaOf(spare.id())).isPresent()).findFirst()
                .map(peer -> Decisions.wait(Reason.WaitingToReturn, "the spare node " + spare.name() + " is the primary in place of pod "
                        + peer.podName() + ". It returns after " + peer.request()));
    }

    private static Set<NodeId> touched(Member spare) {
        Set<NodeId> touched = new TreeSet<>(Set.of(spare.id()));
        spare.primary().ifPresent(touched::add);
        return touched;
    }

    private Optional<Decision> putSettingsBack() {
        if (outOfPatience) {
            return Optional.empty();
        }
        SettingsBack settings = new SettingsBack(s, s.recorded().orElseThrow());
        List<String> silent = request.skipShardsRestore() ? settings.silentOnes() : List.of();
        return settings.next().or(() -> silent.isEmpty() ? Optional.empty() : Optional.of(Decisions.wait(Reason.WaitingForPod, "the "
                + "settings of " + String.join(", ", silent)
                + " could not be restored, because the server does not answer. The operator tries for a while, and then skips this step")));
    }

    /** The successor may start empty, even with a claim (hostPath). Only the snapshot tells where it belongs then. */
    private Optional<Decision> awaitSuccessor() {
        return s.pod().filter(p -> !keepsRole() && p.terminating() && p.reach().controller().isPresent())
                .map(p -> Decisions.wait(Reason.WaitingForPod, "pod " + p.name() + " is stopping. The maintenance ends "
                        + "when its successor has joined the cluster"));
    }

    private Optional<Decision> cleanUp() {
        List<String> differences = Stream.concat(Differences.of(s).stream(), LeftBehind.of(s).stream()).toList();
        String restored = differences.isEmpty() ? "everything is as recorded" : "not as recorded: " + String.join("; ", differences);
        String how = request.skipShardsRestore() ? "the shards stay where they are" : restored;
        Recorded recorded = s.recorded().orElseThrow();
        // where the maintenance has joined another, only the mark says which snapshot the superseded one is
        if (recorded.superseded().isEmpty() && s.pod().flatMap(PodFacts::mark).isPresent()) {
            return Optional.of(Decisions.act(new Step.RemoveMark(), Reason.CleaningUp, "removing the maintenance label from pod "
                    + request.podName() + "; " + how));
        }
        Optional<Decision> awaited = returnToService().or(this::awaitReplicas).or(this::awaitReplicaOfOldId);
        if (awaited.isPresent()) {
            return awaited;
        }
        if (recorded.kept() && recorded.superseded().isEmpty()) {
            return Optional.of(new Decision.Done(Reason.Restored, how + "; the snapshot " + recorded.snapshot()
                    + " was created in advance and stays", List.of()));
        }
        String snapshot = recorded.notes();
        if (s.sharesSnapshot()) {
            String stays = how + "; the snapshot " + snapshot + " stays for another NodeMaintenance of the pod";
            return Optional.of(recorded.admission().listed() ? Decisions.act(new Step.LeaveRecord(), Reason.CleaningUp, stays)
                    : new Decision.Done(Reason.Restored, stays, List.of()));
        }
        return Optional.of(Decisions.act(new Step.DeleteSnapshot(snapshot), Reason.CleaningUp, "deleting the snapshot " + snapshot + "; " + how));
    }

    /** The node's shard is whole again when those of its recorded replicas that are up follow. One that may never do so holds nothing else up. */
    private Optional<Decision> awaitReplicas() {
        Optional<Member> primary = s.target().filter(m -> !request.skipShardsRestore() && m.voter());
        return primary.stream().flatMap(p -> s.view().replicasOf(p.id()).stream()).filter(m -> m.reachable() && !m.receivesStream())
                .filter(m -> placement().positions().containsKey(m.id()) && s.loans().stream().noneMatch(l -> l.spare().equals(m.id())))
                // such a link was down before, and nothing is left to restore on that replica
                .filter(m -> !BrokenReplicationLink.lacksPassword(m, primary.get())).findFirst()
                .map(m -> BrokenReplicationLink.await(s.view(), m, primary.get(), m.name() + " does not replicate from " + primary.get().name()
                        + " yet; everything else is restored"));
    }

    /** No replica of a node without slots is promoted. So one that is silent still follows the ID that the node has lost. */
    private Optional<Decision> awaitReplicaOfOldId() {
        boolean lostId = s.recorded().filter(r -> r.slotsMoved() && !r.predecessors().isEmpty()).isPresent();
        return s.view().all().stream().filter(m -> lostId && !request.skipShardsRestore() && !m.reachable())
                .filter(m -> m.pod().filter(PodFacts::running).isPresent() && !placement().wasDown(m.id()))
                .filter(m -> Optional.ofNullable(placement().positions().get(m.id())).flatMap(Position::primary)
                        .equals(Optional.of(placement().node())))
                .findFirst().map(m -> Decisions.wait(Reason.WaitingForPod, "the replica " + m.name()
                        + " does not answer, so it could not be "
                        + "restored; everything else is restored. Bring its server back, or set skipShardsRestore: true"));
    }

    /** Whoever restores nothing waits for nothing; with its mark no pod is in service. */
    private Optional<Decision> returnToService() {
        return s.pod().filter(p -> !request.skipShardsRestore() && p.mark().isEmpty() && !p.terminating() && p.inService().declared() && p.inService() != InServiceGate.IN_SERVICE)
                .map(p -> Decisions.wait(Reason.ReturningToService, "pod " + p.name() + " has its shards again, but its readiness gate is "
                        + "not True yet. The operator sets it, and needs the permission to patch pods/status"));
    }

    private Placement placement() {
        return s.recorded().orElseThrow().placement();
    }
}
