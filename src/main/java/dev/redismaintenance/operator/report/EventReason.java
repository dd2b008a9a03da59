package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.kubernetes.Kubernetes.Event;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.pod.InService;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which events are there, beside the one for each new reason of Ready, and should a person look? Most tell that a condition has come to a
 * finding; their sentence is that of the finding.
 */
public enum EventReason {
    Taken(ConditionType.SnapshotTaken, Finding.Taken),
    Reused(ConditionType.SnapshotTaken, Finding.Reused),
    Joined(ConditionType.SnapshotTaken, Finding.Joined),
    Named(ConditionType.SnapshotTaken, Finding.Named),
    Requested(ConditionType.SnapshotTaken, Finding.Requested),
    MarkedClosed(ConditionType.Closed, Finding.MarkedClosed),
    Cordoned(ConditionType.Closed, Finding.Cordoned),
    CordonedByOthers(ConditionType.Closed, Finding.CordonedByOthers),
    MovedAway(Type.Normal, ConditionType.Closed, ConditionStatus.True, Finding.MovedAway),
    ServesElsewhere(Type.Normal, ConditionType.Closed, ConditionStatus.False, Finding.ServesElsewhere),
    NotClosed(Type.Warning, ConditionType.Closed, ConditionStatus.False, Finding.NotClosed),
    PodAbsent(Type.Normal, ConditionType.Closed, ConditionStatus.Unknown, Finding.PodAbsent),
    Uncordoned(Type.Warning, ConditionType.Closed, ConditionStatus.False, Finding.Uncordoned),
    OwnsNoSlot(ConditionType.ShardsMigrated, Finding.OwnsNoSlot),
    Promoted(Type.Warning, ConditionType.ShardsMigrated, ConditionStatus.False, Finding.Promoted),
    NoSpare(Type.Normal, ConditionType.ReplicasEvicted, ConditionStatus.False, Finding.NoSpare),
    OutOfService(ConditionType.EndpointsRebound, Finding.OutOfService),
    InService(ConditionType.EndpointsRebound, Finding.InService),
    AsRecorded(ConditionType.Restored, Finding.AsRecorded),
    WithDifferences(ConditionType.Restored, Finding.WithDifferences),
    LeftInPlace(Type.Warning, ConditionType.Restored, ConditionStatus.True, Finding.LeftInPlace),
    EndedElsewhere(Type.Warning, ConditionType.Restored, ConditionStatus.Unknown, Finding.EndedElsewhere),
    ClosedForLong(Type.Warning, ConditionType.Overdue, ConditionStatus.True, Finding.ClosedForLong),
    FewerVoters(ConditionType.ReducedRedundancy, Finding.FewerVoters),
    NotAlike(Type.Warning, ConditionType.NodesDiffer, ConditionStatus.True, Finding.NotAlike),
    RestartedEmpty(Type.Warning, ConditionType.KeysLost, ConditionStatus.True, Finding.RestartedEmpty),
    OldSlotMap(Type.Warning, ConditionType.StaleClients, ConditionStatus.True, Finding.OldSlotMap),
    ScriptsCached(ConditionType.ClientsAffected, Finding.ScriptsCached),
    SubscribersClosed(Type.Normal, "A failover or slot move has ended sharded subscriptions. The operator has closed those connections, so "
            + "that their clients subscribe again."),
    SlotsMoved(Type.Normal, "Slots have arrived. The message has the slots, both nodes, the keys, the bytes and the rate."),
    BigKeys(Type.Warning, "Big keys will block a server noticeably while they migrate. Reported once, before anything moves."),
    GateOverridden(Type.Warning, "The maintenance continues although this check fails or waits, because spec.overrideGates names it. The "
            + "message has the result of the check and the program that set the field."),
    PlacementAtRisk(Type.Warning, "Pods have returned to other workers, and the cluster can no longer lose every single worker. Failovers "
            + "cannot change that. The event is on the pod's StatefulSet or other controller, and names the pods to move."),
    NotProtected(Type.Warning, "A cluster has or had the annotation, but nothing holds its pods. The message has the cause and the fix. "
            + "This event is on the StatefulSet, as are NotDrainable, AnnotationMissing, StoppedWithoutHandover, UpdateHeld and "
            + "ScaleDownHeld."),
    NotDrainable(Type.Warning, "The drain of one of the cluster's workers would be held. The message has the cause and the fix."),
    NotResilient(Type.Warning, "The cluster would not survive the failure of one of its workers or zones. The message has the repair."),
    NotServing(Type.Warning, "The cluster does not serve all its slots. The message has the cause. This event is on the StatefulSet."),
    Reconnecting(Type.Normal, "The operator has connected a server that had lost contact after a restart. This event and the next are on "
            + "the StatefulSet."),
    ReconnectionFailed(Type.Warning, "A server has refused such a step. The message has the answer."),
    RepairStep(Type.Normal, "The operator has taken a step to repair the placement. This event and the next two are on the StatefulSet."),
    RepairStepFailed(Type.Warning, "A server or the API server has refused such a step. The message has the answer."),
    NotRepaired(Type.Warning, "The annotation redis-maintenance.dev/placement has no effect, a safety check refuses the next step, or "
            + "a step was undone twice. The message has the cause and the fix."),
    AnnotationMissing(Type.Warning, "An annotation was removed, or the StatefulSet was recreated without it. Its last value "
            + "counts until the annotation is set again."),
    StoppedWithoutHandover(Type.Warning, "A protected primary or last copy has stopped without a handover: it was preempted, or "
            + "deleted while only its volume had a copy, it has crashed, its worker has failed, or the webhook did not answer."),
    UpdateHeld(Type.Normal, "The webhook has held a rolling update for about a minute or longer. The message says what it waits for."),
    ScaleDownHeld(Type.Warning, "The cluster needs a pod that a scale-down would remove. The message has the next step."),
    MissingPermission(Type.Warning, "The operator lacks a permission that it needs to start, to write the status, or to uncordon a "
            + "worker. The message has the verb and the resource. Other missing permissions are a reason of Ready."),
    ApiServerRefuses(Type.Warning, "The API server refuses a write that no status can report: the finalizer, the uncordoning of a "
            + "worker, a readiness gate, or an automatic NodeMaintenance. The message has its sentence. For the last two, the "
            + "event is on the StatefulSet."),
    StatusRefused(Type.Warning, "The API server refuses the new status, so the status is out of date. The message has the cause. Ending a "
            + "maintenance continues anyway.");

    /** The type of an event, as Kubernetes has it. */
    public enum Type {
        /** For the record: it happens in a healthy run too. */
        Normal,
        /** A person should look. */
        Warning
    }

    private final Type type;
    private final String sentence;
    private final Optional<ConditionType> condition;
    private final Optional<ConditionStatus> status;

    EventReason(ConditionType condition, Finding finding) {
        this(Type.Normal, condition, ConditionStatus.True, finding);
    }

    EventReason(Type type, ConditionType condition, ConditionStatus status, Finding finding) {
        this.type = type;
        this.condition = Optional.of(condition);
        this.status = Optional.of(status);
        this.sentence = finding.sentence();
    }

    EventReason(Type type, String sentence) {
        this.type = type;
        this.condition = Optional.empty();
        this.status = Optional.empty();
        this.sentence = sentence;
    }

    public Type type() {
        return type;
    }

    public String sentence() {
        return sentence;
    }

    /** Empty where it does not tell of a condition. */
    public Optional<ConditionType> condition() {
        return condition;
    }

    /** What tells that a condition has become so, if anything does. */
    static Optional<EventReason> of(Condition c) {
        return Stream.of(values()).filter(r -> r.name().equals(c.getReason()) && r.condition.map(Enum::name).filter(c.getType()::equals).isPresent()
                && r.status.filter(s -> s == c.getStatus()).isPresent()).findFirst();
    }

    public Event event(String message, String occasion) {
        return new Event(type == Type.Warning, name(), message, occasion);
    }
}
