package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.api.SnapshotOrigin;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Reason;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads single facts from the status of a NodeMaintenance, for reports. Decisions read the {@link ProgressRecord}
 * instead.
 */
public final class ReportedStatus {
    private static final Map<String, Reason> REASONS =
            Stream.of(Reason.values()).collect(Collectors.toUnmodifiableMap(Reason::name, reason -> reason));

    private ReportedStatus() {}

    /**
     * Returns a copy of the resource with another status. The copy shares the metadata and the spec with the original.
     */
    public static NodeMaintenance with(NodeMaintenance m, NodeMaintenanceStatus status) {
        NodeMaintenance other = new NodeMaintenance();
        other.setMetadata(m.getMetadata());
        other.setSpec(m.getSpec());
        other.setStatus(status);
        return other;
    }

    /**
     * Returns whether the operator has written a status. The API server gives each new resource a default status whose
     * {@code observedGeneration} is -1.
     */
    public static boolean exists(NodeMaintenance m) {
        return m.getStatus() != null && !Long.valueOf(-1).equals(m.getStatus().getObservedGeneration());
    }

    /** Returns whether the status describes the present generation of the spec. */
    public static boolean answered(NodeMaintenance m) {
        return m.getStatus() != null
                && m.getMetadata().getGeneration() != null
                && m.getMetadata().getGeneration().equals(m.getStatus().getObservedGeneration());
    }

    /**
     * Returns the status entry about the recorded roles and slots that the maintenance will restore. Returns empty if
     * the user has only asked for such a record with {@code takeSnapshot}.
     */
    public static Optional<SnapshotStatus> restoresFrom(NodeMaintenance m) {
        return Optional.ofNullable(m.getStatus())
                .map(NodeMaintenanceStatus::getSnapshot)
                .filter(s -> s.getOrigin() != SnapshotOrigin.Requested);
    }

    /** Returns whether the maintenance has begun: its status names a snapshot to restore from. */
    public static boolean notedBegun(NodeMaintenance m) {
        return restoresFrom(m).isPresent();
    }

    /**
     * Returns the worker on which a now unscheduled pod last ran, according to the status. This is needed only for a
     * manual pod maintenance that uses the roles recorded by another maintenance. Earlier operator versions stored the
     * worker of such a maintenance nowhere else.
     */
    public static Optional<String> lastWorker(NodeMaintenance m, Optional<PodFacts> pod) {
        boolean sharesSnapshot = restoresFrom(m)
                .filter(s -> s.getOrigin() != SnapshotOrigin.Taken)
                .isPresent();
        if (!sharesSnapshot
                || !MaintenanceIntent.wants(m)
                || Children.scope(m) != MaintenanceScope.MACHINE
                || pod.flatMap(PodFacts::kubernetesNode).isPresent()) {
            return Optional.empty();
        }
        return m.getStatus().getNodes().stream().findFirst().map(NodeStatus::getKubernetesNode);
    }

    /** Returns whether the status says since when the worker or the pod has been in maintenance. */
    public static boolean closed(NodeMaintenance m) {
        return Optional.ofNullable(m.getStatus())
                .map(NodeMaintenanceStatus::getSince)
                .isPresent();
    }

    /** Returns whether the present generation is Ready: in maintenance, or restored. */
    public static boolean settled(NodeMaintenance m) {
        return answered(m) && !m.isMarkedForDeletion() && is(m, ConditionType.Ready);
    }

    /** Returns whether the condition exists and is True. */
    public static boolean is(NodeMaintenance m, ConditionType type) {
        return ConditionList.find(m, type)
                .map(Condition::getStatus)
                .filter(ConditionStatus.True::equals)
                .isPresent();
    }

    /** Returns the reason of {@code Ready}, if this version knows it. */
    public static Optional<Reason> reason(NodeMaintenance m) {
        return ConditionList.find(m, ConditionType.Ready).map(ready -> REASONS.get(ready.getReason()));
    }

    /** Returns whether the condition Closed has this reason. */
    public static boolean closedBy(NodeMaintenance m, Finding finding) {
        return ConditionList.find(m, ConditionType.Closed)
                .filter(c -> c.getReason().equals(finding.name()))
                .isPresent();
    }
}
