package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeRole;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.api.SnapshotOrigin;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Scope;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** Reads single facts from the status of a NodeMaintenance. {@link StageReader} derives its progress. */
public final class Reported {
    /** The reasons of refusals that depend on the counted contents of slots. */
    private static final Set<String> REFUSALS_FROM_COUNTS =
            Set.of(Reason.InsufficientCapacity.name(), Reason.KeyTooBig.name(), Reason.LibrariesMissing.name());

    private Reported() {}

    /** Returns the resource as it is with another status. Both share their metadata and spec. */
    public static NodeMaintenance with(NodeMaintenance m, NodeMaintenanceStatus status) {
        NodeMaintenance other = new NodeMaintenance();
        other.setMetadata(m.getMetadata());
        other.setSpec(m.getSpec());
        other.setStatus(status);
        return other;
    }

    /** Returns whether the operator has written a status. The API server gives each new resource one with the generation -1. */
    public static boolean exists(NodeMaintenance m) {
        return m.getStatus() != null && !Long.valueOf(-1).equals(m.getStatus().getObservedGeneration());
    }

    /** Returns whether the status describes the present generation of the spec. */
    public static boolean answered(NodeMaintenance m) {
        return m.getStatus() != null
                && m.getMetadata().getGeneration() != null
                && m.getMetadata().getGeneration().equals(m.getStatus().getObservedGeneration());
    }

    /** Returns the snapshot to restore from. A snapshot that {@code takeSnapshot} requested does not count. */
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
     * Returns the last worker of a pod that runs nowhere, for a maintenance with neither an owner nor a snapshot of its own. Only the
     * status of such a maintenance records which worker it releases.
     */
    public static Optional<String> lastWorker(NodeMaintenance m, Optional<PodFacts> pod) {
        boolean sharesSnapshot = restoresFrom(m)
                .filter(s -> s.getOrigin() != SnapshotOrigin.Taken)
                .isPresent();
        if (!sharesSnapshot
                || !Intent.wants(m)
                || Children.scope(m) != Scope.MACHINE
                || pod.flatMap(PodFacts::kubernetesNode).isPresent()) {
            return Optional.empty();
        }
        return m.getStatus().getNodes().stream().findFirst().map(NodeStatus::getKubernetesNode);
    }

    /** Returns whether an earlier version has worked on the maintenance. It writes a status without SameVersion before each step. */
    public static boolean byEarlierVersion(NodeMaintenance m) {
        return notedBegun(m) && !is(m, ConditionType.SameVersion);
    }

    /** Returns whether the status says since when the Kubernetes Node or the pod is closed. */
    public static boolean closed(NodeMaintenance m) {
        return Optional.ofNullable(m.getStatus())
                .map(NodeMaintenanceStatus::getSince)
                .isPresent();
    }

    /** Returns whether the present generation is Ready: in maintenance, or restored. */
    public static boolean settled(NodeMaintenance m) {
        return answered(m) && m.getMetadata().getDeletionTimestamp() == null && is(m, ConditionType.Ready);
    }

    /** Returns whether the cluster was restored, or was left as it is on purpose. */
    public static boolean restored(NodeMaintenance m) {
        return is(m, ConditionType.Restored);
    }

    /** Returns whether the condition exists and is True. */
    public static boolean is(NodeMaintenance m, ConditionType type) {
        return ConditionList.find(m, type)
                .map(Condition::getStatus)
                .filter(ConditionStatus.True::equals)
                .isPresent();
    }

    /** Returns whether the present status has a dry-run plan or a refusal that depends on the counted contents of slots. */
    public static boolean restsOnCount(NodeMaintenance m) {
        return answered(m)
                && ((Intent.dryRun(m) && !m.getStatus().getPlan().isEmpty())
                        || ConditionList.find(m, ConditionType.Stalled)
                                .filter(c -> REFUSALS_FROM_COUNTS.contains(c.getReason()))
                                .isPresent());
    }

    /** Builds the planner's request. Once the maintenance has begun, the time at which the pod was closed comes from the status. */
    public static Request request(NodeMaintenance m, Instant now) {
        NodeMaintenanceSpec spec = m.getSpec();
        String since = restoresFrom(m)
                .flatMap(snapshot -> Optional.ofNullable(m.getStatus().getSince()))
                .orElse(TimeText.of(now));
        return new Request(
                m.getMetadata().getName(),
                m.getMetadata().getUid(),
                spec.getPodName(),
                Intent.why(m),
                TimeText.of(now),
                since,
                spec.isOverwriteSnapshot(),
                Optional.ofNullable(spec.getDemoteNode()),
                spec.isEvictHaReplica(),
                spec.isSkipShardsRestore(),
                Children.scope(m),
                Automatic.is(m) ? Request.Relief.WHEN_LAST : Request.Relief.ALWAYS,
                replicaUntil(m, now));
    }

    /**
     * Returns when the node was last a replica. The status keeps the time of a promotion, so a restart does not begin the wait again.
     * The result is empty while leaving, which the presence of the condition Restored shows.
     */
    private static Optional<Instant> replicaUntil(NodeMaintenance m, Instant now) {
        if (!notedBegun(m) || ConditionList.find(m, ConditionType.Restored).isPresent()) {
            return Optional.empty();
        }
        boolean replica = m.getStatus().getNodes().stream().anyMatch(node -> node.getRole() == NodeRole.REPLICA);
        return replica
                ? Optional.of(now)
                : ConditionList.find(m, ConditionType.ShardsMigrated)
                        .filter(c -> c.getReason().equals(Finding.Promoted.name()))
                        .map(Condition::getLastTransitionTime)
                        .filter(TimeText::isTime)
                        .map(Instant::parse);
    }

    /** Returns whether the status of the present generation is Stalled for this reason. */
    public static boolean stalledBy(NodeMaintenance m, Reason reason) {
        Optional<Condition> stalled = ConditionList.find(m, ConditionType.Stalled);
        return answered(m) && stalled.map(Condition::getReason).equals(Optional.of(reason.name()));
    }
}
