package dev.redismaintenance.operator.report;

import static dev.redismaintenance.api.ConditionStatus.False;
import static dev.redismaintenance.api.ConditionStatus.True;
import static dev.redismaintenance.api.ConditionStatus.Unknown;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.GateAnswer;
import dev.redismaintenance.api.GateStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeRole;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.api.SnapshotOrigin;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.LegacyStatusReader;
import dev.redismaintenance.operator.resource.FieldAuthor;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.MovedPodRisks;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.pod.Differences;
import dev.redismaintenance.plan.pod.LeftBehind;
import dev.redismaintenance.plan.pod.UnplannedPromotion;
import dev.redismaintenance.plan.pod.RefusingServer;
import dev.redismaintenance.plan.pod.WantedSnapshot;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The status that says what was seen in one look and decided from it. A pure function; equal looks give equal statuses, so
 * that nothing is written while nothing happens (hence no byte counts that move with traffic).
 */
public final class StatusReport {
    static final List<ConditionType> STEPS = List.of(ConditionType.QuorumVerified, ConditionType.SnapshotTaken, ConditionType.Closed,
            ConditionType.ShardsMigrated, ConditionType.ReplicasEvicted, ConditionType.EndpointsRebound);

    private final NodeMaintenance resource;
    private final Situation s;
    private final Decision decision;
    private final NodeMaintenanceStatus previous;
    private final Optional<Rehearsal> rehearsal;
    private final PodDecision considered;
    private final boolean looked;
    private final Optional<WantedSnapshot> wanted;
    private final boolean entering;
    private final boolean stuck;
    private final Duration overdueAfter;
    private final Instant now;
    private final ConditionList conditions;

    private StatusReport(NodeMaintenance resource, Situation situation, PodDecision considered, Optional<WantedSnapshot> wanted,
            boolean stuck, Duration overdueAfter, String now) {
        this.resource = resource;
        this.looked = !situation.equals(Situation.NOTHING_SEEN);
        this.s = MaintenanceIntent.wants(resource) ? situation : situation.toRestore();
        this.decision = considered.decision();
        this.previous = Optional.ofNullable(resource.getStatus()).orElseGet(NodeMaintenanceStatus::new);
        this.rehearsal = considered.rehearsal();
        this.considered = considered;
        this.wanted = wanted;
        this.entering = MaintenanceIntent.wants(resource);
        this.stuck = stuck;
        this.overdueAfter = overdueAfter;
        this.now = Instant.parse(now);
        this.conditions = new ConditionList(resource, now);
    }

    /**
     * @param wanted       a snapshot that is to be made ahead
     * @param stuck        it has waited for longer than waiting should take
     * @param overdueAfter how long a node may be closed before that is said
     */
    public static NodeMaintenanceStatus of(NodeMaintenance resource, Situation situation, PodDecision considered,
            Optional<WantedSnapshot> wanted, boolean stuck, Duration overdueAfter, String now) {
        return new StatusReport(resource, situation, considered, wanted, stuck, overdueAfter, now).build();
    }

    /** Nothing was looked at, which says nothing of pod and node: what was said of them before stands. */
    private NodeMaintenanceStatus unseen() {
        NodeMaintenanceStatus status = Serialization.clone(previous);
        status.setObservedGeneration(resource.getMetadata().getGeneration());
        status.setTarget("pod/" + resource.getSpec().getPodName());
        summary();
        STEPS.forEach(type -> conditions.before(type)
                .ifPresentOrElse(conditions::keep, () -> conditions.add(type, Unknown, Finding.NotAsked, Finding.NotAsked.sentence())));
        restored();
        Stream.of(ConditionType.Overdue, ConditionType.ReducedRedundancy, ConditionType.NodesDiffer, ConditionType.KeysLost,
                        ConditionType.StaleClients, ConditionType.ClientsAffected, ConditionType.SameVersion)
                .forEach(type -> conditions.before(type).ifPresent(conditions::keep));
        status.setConditions(conditions.list());
        status.setGates(gates());
        status.setPlan(List.of());
        return status;
    }

    private NodeMaintenanceStatus build() {
        if (!looked) {
            return unseen();
        }
        NodeMaintenanceStatus status = new NodeMaintenanceStatus();
        status.setObservedGeneration(resource.getMetadata().getGeneration());
        summary();
        quorum();
        snapshotTaken();
        closed();
        shardsMigrated();
        replicasEvicted();
        endpointsRebound();
        restored();
        Optional<String> since = since();
        since.ifPresent(this::overdue);
        if (entering && !s.hasLeft()) {
            RiskConditions.entering(conditions, s, MaintenanceRequest.of(resource, List.of()).toPlan(now), decision, rehearsal);
        } else if (!entering) {
            RiskConditions.leaving(conditions, s, decision);
        }
        LostKeysReport.add(conditions, LostKeysReport.ofPod(resource, s, decision));
        ClientConditions.ofPod(conditions, s, considered, entering);
        if (snapshot().or(this::missed).isPresent() && !LegacyStatusReader.mayHaveForbiddenPromotion(resource)) {
            conditions.add(ConditionType.SameVersion, True, Finding.NoEarlierVersion, Finding.NoEarlierVersion.sentence());
        }
        status.setConditions(conditions.list());
        status.setGates(gates());
        NodeStatus node = node();
        status.setNodes(List.of(node));
        status.setTarget("pod/" + resource.getSpec().getPodName());
        status.setShards(node.getShards());
        status.setProgressPercent(node.getProgressPercent());
        status.setProgress(node.getProgressPercent() + "%");
        snapshot().or(this::missed).ifPresent(status::setSnapshot);
        if (s.node().isPresent()) {
            new MoveReport(s, previous, entering).fill(status);
        }
        since.ifPresent(status::setSince);
        rehearsal.ifPresent(r -> PlanReport.fill(status, r));
        return status;
    }

    private Optional<String> since() {
        return s.mark().flatMap(Mark::time).or(() -> s.begun() || onlyKnownFromBefore()
                ? Optional.ofNullable(previous.getSince()) : Optional.empty());
    }

    /** Neither snapshot nor mark was seen, and this maintenance is not over for all that: what was said of it stands. */
    private boolean onlyKnownFromBefore() {
        return s.recorded().isEmpty() && (decision.reason() == Reason.SnapshotMissing || refusedByApiServer());
    }

    private boolean refusedByApiServer() {
        return Set.of(Reason.MissingPermission, Reason.ApiServerRefuses).contains(decision.reason());
    }

    private void overdue(String since) {
        Overdue.told("pod " + resource.getSpec().getPodName(), since, MaintenanceIntent.why(resource), overdueAfter, now)
                .ifPresent(message -> conditions.add(ConditionType.Overdue, True, Finding.ClosedForLong, message));
    }

    /** Who has it closed, since when and why, as the mark would say it. */
    static String who(NodeMaintenance m, String since) {
        return "by " + m.getMetadata().getName() + " at " + since + (MaintenanceIntent.why(m).isEmpty() ? "" : ": " + MaintenanceIntent.why(m));
    }

    private void summary() {
        boolean done = decision instanceof Decision.Done && decision.reason() != Reason.HeldByOthers;
        boolean stalled = decision instanceof Decision.Refuse || stuck;
        boolean left = done && !entering && !ahead();
        Reason reason = left ? outcome() : decision.reason();
        String message = left ? outcomeMessage(reason) : decision.message();
        conditions.add(ConditionType.Ready, done ? True : False, reason, message);
        if (!done && !(decision instanceof Decision.Planned)) {
            conditions.add(stalled ? ConditionType.Stalled : ConditionType.Reconciling, True, reason, message);
        }
    }

    /** A snapshot made ahead is no part of a maintenance: whether one was restored before is another matter. */
    private boolean ahead() {
        return Set.of(Reason.RecordingSnapshot, Reason.RemovingOldSnapshots, Reason.SnapshotRecorded).contains(decision.reason());
    }

    /** Once the snapshot is gone, the cluster does not show any more whether there was something to restore, nor whether that was done; the status does. */
    private Reason outcome() {
        Optional<Reason> before = conditions.before(ConditionType.Ready).filter(ConditionList::tellsTheEnd).map(Condition::getReason).map(Reason::valueOf);
        return before.orElseGet(this::outcomeNow);
    }

    private Reason outcomeNow() {
        if (endedElsewhere()) {
            return Reason.EndedElsewhere;
        }
        boolean nothingToUndo = restoredBefore().isEmpty() && !ReportedStatus.notedBegun(resource);
        if (nothingToUndo) {
            return decision.reason();
        }
        return resource.getSpec().isSkipShardsRestore() ? Reason.OpenedWithoutRestore : Reason.Restored;
    }

    private Optional<Condition> restoredBefore() {
        return conditions.before(ConditionType.Restored).filter(c -> c.getStatus() == True);
    }

    /** It had begun, nothing of that is left, and it was not by this maintenance that it was undone. */
    private boolean endedElsewhere() {
        boolean held = conditions.before(ConditionType.Ready).filter(c -> c.getReason().equals(Reason.HeldByOthers.name())).isPresent();
        return restoredBefore().isEmpty() && lostTrack() && (held || !resource.getSpec().isSkipShardsRestore());
    }

    private String outcomeMessage(Reason reason) {
        if (reason == Reason.NotInMaintenance) {
            return decision.message();
        }
        String told = reason == Reason.EndedElsewhere ? reason.sentence() : conditions.before(ConditionType.Restored).map(Condition::getMessage).orElse(reason.sentence());
        return "pod " + resource.getSpec().getPodName() + " is in service again. " + told;
    }

    private void quorum() {
        Optional<Verdict> verdict = decision.gates().stream().filter(v -> v.gate() == GateName.QuorumSafe).findFirst();
        if (verdict.isPresent()) {
            boolean passed = verdict.get().isPassed();
            conditions.add(ConditionType.QuorumVerified, passed ? True : False, passed ? Finding.MajorityStays : Finding.MajorityLost, verdict.get().message());
        } else if (entering && !s.view().blind() && conditions.before(ConditionType.QuorumVerified).isPresent()) {
            conditions.keep(conditions.before(ConditionType.QuorumVerified).get());
        } else {
            conditions.add(ConditionType.QuorumVerified, Unknown, Finding.NotAsked, Finding.NotAsked.sentence());
        }
    }

    private void snapshotTaken() {
        Optional<SnapshotStatus> snapshot = snapshot();
        if (snapshot.isPresent()) {
            Finding finding = Finding.valueOf(snapshot.get().getOrigin().name());
            conditions.add(ConditionType.SnapshotTaken, True, finding, "snapshot " + snapshot.get().getName() + " of " + snapshot.get().getTakenAt()
                    + ": " + finding.sentence());
        } else {
            conditions.add(ConditionType.SnapshotTaken, False, Finding.NoSnapshot, Finding.NoSnapshot.sentence());
        }
    }

    private Optional<SnapshotStatus> snapshot() {
        if (decision.reason() == Reason.SnapshotRecorded) {
            return wanted.flatMap(w -> w.found().map(p -> new SnapshotStatus(w.name(), p.takenAt(), SnapshotOrigin.Requested)));
        }
        // A dry run only watches the snapshot of another maintenance.
        return s.recorded().filter(Recorded::thisActivation).filter(r -> r.admission().listed() || !entering || !MaintenanceIntent.dryRun(resource))
                .map(r -> new SnapshotStatus(r.snapshot(), r.placement().takenAt(), origin(r)));
    }

    /** Its name is what remains of a snapshot that is gone: it is what says that there was one. */
    private Optional<SnapshotStatus> missed() {
        return onlyKnownFromBefore() ? Optional.ofNullable(previous.getSnapshot()) : Optional.empty();
    }

    private SnapshotOrigin origin(Recorded r) {
        SnapshotStatus before = previous.getSnapshot();
        if (before != null && before.getName().equals(r.snapshot())) {
            return before.getOrigin();
        }
        if (!entering && r.snapshot().equals(resource.getSpec().getSnapshotName())) {
            return SnapshotOrigin.Named;
        }
        Placement placement = r.placement();
        if (placement.activation().equals(resource.getMetadata().getUid())) {
            return SnapshotOrigin.Taken;
        }
        return s.alsoHeldBy().stream().anyMatch(p -> p.name().equals(placement.takenBy())) ? SnapshotOrigin.Joined : SnapshotOrigin.Reused;
    }

    private void closed() {
        Optional<Mark> mark = s.mark();
        Optional<Trouble> unclosed = entering ? RefusingServer.of(s) : Optional.empty();
        if (entering && s.servesElsewhere() && s.otherOnPod().isPresent() && mark.filter(m -> !m.open()).isPresent()) {
            conditions.add(ConditionType.Closed, True, Finding.ServesElsewhere, itsPod() + " has left the worker of this maintenance, and "
                    + s.otherOnPod().get().request() + " has put it into maintenance again");
        } else if (entering && s.hasLeft()) {
            Finding finding = s.servesElsewhere() || mark.isEmpty() ? Finding.ServesElsewhere : Finding.GoingHome;
            conditions.add(ConditionType.Closed, finding == Finding.GoingHome ? True : False, finding, finding.sentence());
        } else if (mark.isPresent() && unclosed.isPresent()) {
            conditions.add(ConditionType.Closed, False, Finding.NotClosed, unclosed.get().message());
        } else if (mark.isPresent()) {
            Mark m = mark.get();
            Optional<String> moved = m.open() ? Optional.empty() : movedAway();
            Finding whereClosed = moved.isPresent() ? Finding.MovedAway : Finding.MarkedClosed;
            conditions.add(ConditionType.Closed, m.open() ? False : True, m.open() ? Finding.BeingOpened : whereClosed, itsPod()
                    + (m.open() ? " is being put back into service" : " was put into maintenance by " + m.owner()
                            + since().map(at -> " at " + at).orElse("") + (m.reason().isEmpty() ? "" : ": " + m.reason()))
                            + moved.orElse(""));
        } else if (s.pod().isEmpty()) {
            conditions.add(ConditionType.Closed, Unknown, Finding.PodAbsent, "pod " + resource.getSpec().getPodName()
                    + " does not exist: its worker is down, or it was deleted or scaled down. It gets the maintenance label when it "
                    + "returns. If it will not return, set mode: Off with skipShardsRestore: true"
                    + since().map(at -> ". Put into maintenance " + who(resource, at)).orElse(""));
        } else {
            conditions.add(ConditionType.Closed, False, Finding.Open, Finding.Open.sentence());
        }
    }

    /** By the name that it has now. */
    private String itsPod() {
        String asked = resource.getSpec().getPodName();
        String is = s.pod().map(PodFacts::name).orElse(asked);
        return "pod " + is + (is.equals(asked) ? "" : ", created in place of " + asked + ",");
    }

    /** Its scheduler may place a pod anew while its machine is serviced. */
    private Optional<String> movedAway() {
        Optional<String> was = s.began();
        Optional<String> is = s.pod().flatMap(PodFacts::kubernetesNode);
        return was.isPresent() && is.isPresent() && !was.equals(is) ? Optional.of(". It now runs on worker " + is.get()
                + ", but its maintenance started on "
                + was.get() + ". It stays in maintenance, and Ready refers to " + was.get()
                + ". To have it serve where it is, delete this NodeMaintenance")
                : Optional.empty();
    }

    private void shardsMigrated() {
        Optional<Member> node = s.target();
        Optional<Instant> promoted = entering ? UnplannedPromotion.since(s, MaintenanceRequest.of(resource, List.of()).toPlan(now))
                : Optional.empty();
        if (node.isEmpty()) {
            conditions.add(ConditionType.ShardsMigrated, Unknown, Finding.NodeUnknown, Finding.NodeUnknown.sentence());
        } else if (promoted.isPresent()) {
            conditions.keep(new Condition(ConditionType.ShardsMigrated, False, resource.getMetadata().getGeneration(),
                    TimeText.of(promoted.get()), Finding.Promoted.name(), UnplannedPromotion.text(s)));
        } else if (node.get().voter()) {
            conditions.add(ConditionType.ShardsMigrated, False, Finding.OwnsSlots, node.get().name() + " owns the slots " + node.get().slots());
        } else {
            conditions.add(ConditionType.ShardsMigrated, True, Finding.OwnsNoSlot, node.get().name() + " owns no slot");
        }
    }

    private void replicasEvicted() {
        Optional<Member> node = s.target();
        Finding finding;
        ConditionStatus status = False;
        if (node.isEmpty()) {
            finding = Finding.NodeUnknown;
            status = Unknown;
        } else if (node.get().voter()) {
            finding = Finding.IsPrimary;
        } else if (node.get().role() == Role.PRIMARY) {
            finding = Finding.HoldsNoReplica;
            status = True;
        } else if (!resource.getSpec().isEvictHaReplica()) {
            finding = Finding.NotRequested;
        } else if (s.remembered().reverted().replicaRole()) {
            finding = Finding.AttachedByOthers;
        } else if (!s.loans().isEmpty()) {
            finding = Finding.BeingMoved;
        } else {
            finding = stays() ? Finding.NoSpare : Finding.NotAsked;
        }
        conditions.add(ConditionType.ReplicasEvicted, status, finding, finding.sentence());
    }

    /** The planner has come past the search for a spare, now or before what it waits for at present. */
    private boolean stays() {
        return Set.of(Reason.InMaintenance, Reason.NoLongerSafe).contains(decision.reason())
                || conditions.before(ConditionType.ReplicasEvicted).filter(c -> c.getReason().equals(Finding.NoSpare.name())).isPresent();
    }

    /** What the gate says is what counts: whether the pod then is Ready is its server's affair. */
    private void endpointsRebound() {
        boolean gone = s.pod().isEmpty() && s.recorded().map(r -> r.placement().gated()).orElse(true);
        if (AutomaticMaintenance.requestedBy(resource).isPresent()) {
            conditions.add(ConditionType.EndpointsRebound, Unknown, Finding.NotApplicable,
                    "a maintenance that the webhook has started keeps the pod in its Services");
        } else if (gone) {
            conditions.add(ConditionType.EndpointsRebound, Unknown, Finding.PodAbsent, "the pod does not exist");
        } else if (s.pod().filter(p -> p.inService().declared()).isEmpty()) {
            conditions.add(ConditionType.EndpointsRebound, Unknown, Finding.NotApplicable, Finding.NotApplicable.sentence());
        } else {
            boolean in = s.pod().get().inService() == InServiceGate.IN_SERVICE;
            Finding finding = in ? Finding.InService : Finding.OutOfService;
            conditions.add(ConditionType.EndpointsRebound, in == entering ? False : True, finding, finding.sentence());
        }
    }

    /** True from the moment at which the cluster was read and found as recorded; what remains then is to remove the traces. */
    private void restored() {
        if (entering) {
            return;
        }
        Optional<Condition> before = restoredBefore();
        boolean cleaningUp = Set.of(Reason.CleaningUp, Reason.ReturningToService, Reason.Restored).contains(decision.reason());
        boolean unseen = s.recorded().isEmpty() && refusedByApiServer();
        // only the maintenance that ends last sees the final placement, which may be after it was found restored
        boolean risky = cleaningUp && !resource.getSpec().isSkipShardsRestore() && MovedPodRisks.of(s).flatMap(MovedPodRisks::warning).isPresent();
        if (before.isPresent() && !risky && (s.recorded().isPresent() && cleaningUp || unseen)) {
            conditions.keep(before.get());
        } else if (endedElsewhere()) {
            conditions.add(ConditionType.Restored, Unknown, Finding.EndedElsewhere, Finding.EndedElsewhere.sentence());
        } else if (resource.getSpec().isSkipShardsRestore() && before.isEmpty() && (cleaningUp || lostTrack())) {
            conditions.add(ConditionType.Restored, True, Finding.LeftInPlace, leftInPlace());
        } else if (cleaningUp) {
            // a server that did not answer has kept what it was given
            List<String> differences = Stream.concat(Differences.of(s).stream(), LeftBehind.of(s).stream()).toList();
            Finding finding = differences.isEmpty() ? Finding.AsRecorded : Finding.WithDifferences;
            conditions.add(ConditionType.Restored, True, finding, finding.sentence()
                    + (differences.isEmpty() ? "" : " " + String.join("; ", differences)));
        } else if (decision instanceof Decision.Done || ahead()) {
            conditions.before(ConditionType.Restored).filter(c -> c.getStatus() != False).ifPresent(conditions::keep);
        } else {
            conditions.add(ConditionType.Restored, False, Finding.NotYet, decision.message());
        }
    }

    /** It had begun, and neither snapshot nor mark is there to say so. */
    private boolean lostTrack() {
        return decision instanceof Decision.Done && decision.reason() == Reason.NotInMaintenance && ReportedStatus.notedBegun(resource);
    }

    /** Who asked for it is told, and all that a person may want to put right: after this nothing in the cluster says it any more. */
    private String leftInPlace() {
        String asked = MaintenanceIntent.endsWithNamespace(resource) ? "Put back into service without restoring, because the namespace is being "
                + "deleted."
                : "Put back into service without restoring, because of spec.skipShardsRestore ("
                        + FieldAuthor.of(resource, "skipShardsRestore") + ").";
        if (s.recorded().isEmpty()) {
            return asked + " The snapshot no longer exists: the shards and the changed settings stay as they are.";
        }
        List<String> left = LeftBehind.of(s);
        List<String> differences = s.view().blind() ? List.of("the shards are unknown, because no server could be asked")
                : Differences.of(s);
        return asked + (left.isEmpty() ? "" : " Not restored: " + String.join("; ", left) + ".")
                + (differences.isEmpty() ? "" : " Left in place: " + String.join("; ", differences) + ".");
    }

    private List<GateStatus> gates() {
        return Arrays.stream(GateName.values()).map(name -> decision.gates().stream().filter(v -> v.gate() == name).findFirst().map(PlanReport::gate)
                .orElseGet(() -> new GateStatus(name.name(), GateAnswer.NotEvaluated, "not needed for the present step"))).toList();
    }

    private NodeStatus node() {
        NodeStatus node = new NodeStatus();
        Optional<Member> member = s.target();
        node.setPodName(resource.getSpec().getPodName());
        s.node().map(NodeId::value).ifPresent(node::setNodeId);
        s.pod().flatMap(PodFacts::kubernetesNode).or(() -> ReportedStatus.lastWorker(resource, s.pod())).ifPresent(node::setKubernetesNode);
        node.setRole(member.map(m -> m.role() == Role.PRIMARY ? NodeRole.PRIMARY : NodeRole.REPLICA).orElse(NodeRole.UNKNOWN));
        boolean closed = s.mark().filter(m -> !m.open()).isPresent() || entering && s.pod().isEmpty() && s.begun();
        String shards = (member.filter(Member::voter).isPresent() ? 1 : 0) + "/" + (closed ? 0 : 1);
        node.setShards(entering && s.hasLeft() ? "0/0" : shards);
        node.setSlots(member.map(m -> m.slots().count()).orElse(0));
        s.recorded().filter(Recorded::thisActivation).map(r -> r.placement().dataBytes()).ifPresent(node::setDataBytes);
        int underWay = entering ? new Progress(s).evacuated() : new Progress(s).restored();
        int percent = decision instanceof Decision.Done || (entering && s.hasLeft()) ? 100 : underWay;
        // a snapshot that somebody wrote may speak of any number of bytes
        node.setProgressPercent(Math.max(0, Math.min(100, percent)));
        return node;
    }
}
