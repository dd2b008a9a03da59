package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.api.ProtectedClusterStatus.Repair;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.plan.repair.RepairDecision;
import dev.redismaintenance.plan.repair.RepairPlanner;
import dev.redismaintenance.plan.repair.RepairReason;
import dev.redismaintenance.plan.repair.RepairSituation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Computes the field {@code status.repair} of a ProtectedCluster. These are pure functions. */
final class RepairStatus {
    private static final int MOST_STEPS = 10;

    private static final Set<String> NEED_PERSON = Set.of(
            RepairReason.InvalidPlacement.name(), RepairReason.StepRefused.name(), RepairReason.StepUndone.name());

    private RepairStatus() {}

    /** @param seen the observed cluster, or empty if the placement needs no repair and no repair is under way */
    static Optional<Repair> of(PlacementRepairRequest request, Optional<RepairSituation> seen) {
        List<String> steps = seen.map(s -> new RepairPlanner(s).steps()).orElse(List.of());
        Optional<RepairDecision> invalid =
                request.problem().map(text -> new RepairDecision.Done(RepairReason.InvalidPlacement, text));
        return invalid.or(() -> seen.map(RepairStatus::decision))
                .map(decision -> new Repair(
                        request.mode().text(),
                        decision.reason().name(),
                        ConditionList.storable(decision.message()),
                        steps.stream().limit(MOST_STEPS).toList(),
                        steps.size()));
    }

    /**
     * Returns what the operator would do next to spread the primaries and replicas, for display in the status. Only the
     * reconciler knows how long the cluster has been stable, so that time is taken as zero. Expired attempts, which the
     * reconciler has not removed from the stored record yet, are ignored.
     */
    private static RepairDecision decision(RepairSituation s) {

        return new RepairPlanner(new RepairSituation(
                        s.cluster(), s.mode(), s.currentRecord(), s.manager(), s.busy(), Duration.ZERO, s.now()))
                .decide();
    }

    /** Returns whether the operator will carry out the repair without a person's help. */
    static boolean proceeds(Repair repair) {
        return !repair.placement().equals(PlacementMode.KEEP.text())
                && !repair.steps().isEmpty()
                && Set.of(RepairReason.WaitingForRest.name(), RepairReason.Repairing.name())
                        .contains(repair.reason());
    }

    /** Returns a warning if a person has to act, and the last status has not said so. */
    static Optional<Kubernetes.Event> warning(Optional<ProtectedClusterStatus> before, ProtectedClusterStatus after) {
        Optional<String> known = before.map(ProtectedClusterStatus::repair).map(Repair::reason);
        return Optional.ofNullable(after.repair())
                .filter(repair -> NEED_PERSON.contains(repair.reason()) && !known.equals(Optional.of(repair.reason())))
                .map(repair -> EventReason.NotRepaired.event(
                        repair.reason() + ": " + repair.message(),
                        before.map(ProtectedClusterStatus::checkedAt).orElse("")));
    }
}
