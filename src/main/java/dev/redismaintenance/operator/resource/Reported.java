package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeRole;
import dev.redismaintenance.api.SnapshotOrigin;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** What does the status of a NodeMaintenance say? Others, and this operator after a restart, know of it what stands there. */
public final class Reported {
    /** Refusals that rest on what slots hold. */
    private static final Set<String> COUNTED =
            Set.of(Reason.InsufficientCapacity.name(), Reason.KeyTooBig.name(), Reason.LibrariesMissing.name());

    private Reported() {}

    /** The status answers the very spec that the resource has now. */
    public static boolean answered(NodeMaintenance m) {
        return m.getStatus() != null
                && m.getMetadata().getGeneration() != null
                && m.getMetadata().getGeneration().equals(m.getStatus().getObservedGeneration());
    }

    /** The snapshot from which the status says that it restores; one that was made ahead is none. */
    public static Optional<SnapshotStatus> restoresFrom(NodeMaintenance m) {
        return Optional.ofNullable(m.getStatus())
                .map(NodeMaintenanceStatus::getSnapshot)
                .filter(s -> s.getOrigin() != SnapshotOrigin.Requested);
    }

    /** The status names a snapshot to restore from. */
    public static boolean notedBegun(NodeMaintenance m) {
        return restoresFrom(m).isPresent();
    }

    /**
     * The maintenance counts for others: a dry run is none, unless it was made one of a maintenance that had begun, nor is one that was
     * given up.
     */
    public static boolean holds(NodeMaintenance m) {
        return Intent.wants(m) && (!m.getSpec().isDryRun() || notedBegun(m)) && !givenUp(m);
    }

    /** It was refused as it is now, and nothing is done for it until somebody changes it. */
    public static boolean givenUp(NodeMaintenance m) {
        return answered(m)
                && m.getMetadata().getDeletionTimestamp() == null
                && ConditionList.find(m, ConditionType.Ready)
                        .filter(c -> c.getReason().equals(Reason.GivenUp.name()))
                        .isPresent();
    }

    /** The Kubernetes Node or the pod is closed since some time. */
    public static boolean closed(NodeMaintenance m) {
        return Optional.ofNullable(m.getStatus())
                .map(NodeMaintenanceStatus::getSince)
                .isPresent();
    }

    /** In maintenance or restored, as the status says of this very generation. */
    public static boolean settled(NodeMaintenance m) {
        return answered(m) && m.getMetadata().getDeletionTimestamp() == null && is(m, ConditionType.Ready);
    }

    /** Everything was found as it had been recorded, or was left on purpose. */
    public static boolean restored(NodeMaintenance m) {
        return is(m, ConditionType.Restored);
    }

    /** The pod serves nothing any more, and the others on its machine have still to follow. */
    public static boolean hasLeft(NodeMaintenance m) {
        return answered(m)
                && m.getMetadata().getDeletionTimestamp() == null
                && ConditionList.find(m, ConditionType.Ready)
                        .map(Condition::getReason)
                        .filter(Reason.WaitingForRelease.name()::equals)
                        .isPresent();
    }

    /** The condition is there, and True. */
    public static boolean is(NodeMaintenance m, ConditionType type) {
        return ConditionList.find(m, type)
                .map(Condition::getStatus)
                .filter(ConditionStatus.True::equals)
                .isPresent();
    }

    /** The status tells of this very generation the plan of a dry run, or a refusal, that rests on what was counted. */
    public static boolean restsOnCount(NodeMaintenance m) {
        return answered(m)
                && ((Intent.dryRun(m) && !m.getStatus().getPlan().isEmpty())
                        || ConditionList.find(m, ConditionType.Stalled)
                                .filter(c -> COUNTED.contains(c.getReason()))
                                .isPresent());
    }

    /** What the planner has to know of the resource. Since when its pod is closed stands in the status of a maintenance that has begun. */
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

    /** The status keeps the time of a promotion, so that a new process does not begin to wait anew. Restored is there on the way out. */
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
}
