package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.PodFindingsAnnotation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pods of a worker that came back otherwise than as recorded. The NodeMaintenance of a pod is gone when it has ended, so the worker's
 * notes its outcome in {@link PodFindingsAnnotation}, and the pod's stays until then.
 */
public record Outcomes(List<PodFindingsAnnotation.Entry> entries) {
    private static final List<Finding> WORST_FIRST = List.of(Finding.LeftInPlace, Finding.EndedElsewhere, Finding.WithDifferences);

    static Outcomes of(NodeMaintenance worker, List<NodeMaintenance> children) {
        Stream<PodFindingsAnnotation.Entry> ended = children.stream().flatMap(child -> ended(child, child.getStatus()).stream());
        Stream<PodFindingsAnnotation.Entry> all =
                Stream.concat(PodFindingsAnnotation.of(worker, ConditionType.Restored, WORST_FIRST).stream(), ended);
        return new Outcomes(MaintenanceIntent.wants(worker) ? List.of() : PodFindingsAnnotation.firstOfEachPod(all));
    }

    boolean asRecorded() {
        return entries.isEmpty();
    }

    Finding worst() {
        return entries.stream().map(PodFindingsAnnotation.Entry::reason).min(Comparator.comparing(WORST_FIRST::indexOf))
                .orElse(Finding.AsRecorded);
    }

    String told() {
        return entries.stream().map(PodFindingsAnnotation.Entry::text).collect(Collectors.joining("; "));
    }

    /** Returns whether the maintenance of a pod has ended otherwise than as recorded. */
    public static boolean differ(NodeMaintenance m, NodeMaintenanceStatus status) {
        return ended(m, status).isPresent();
    }

    /** Returns whether such a maintenance may go: its worker's does not end, has noted the outcome, or has no room for it. */
    public static boolean noted(NodeMaintenance child, List<NodeMaintenance> all) {
        return Children.owner(child, all)
                .filter(worker -> !MaintenanceIntent.wants(worker))
                .map(worker -> PodFindingsAnnotation.stored(worker).stream().filter(e -> WORST_FIRST.contains(e.reason())).toList())
                .map(noted -> PodFindingsAnnotation.isFull(noted)
                        || noted.stream().anyMatch(e -> e.pod().equals(child.getSpec().getPodName())))
                .orElse(true);
    }

    private static Optional<PodFindingsAnnotation.Entry> ended(NodeMaintenance child, NodeMaintenanceStatus status) {
        boolean over = child.isMarkedForDeletion()
                && status != null
                && ConditionList.find(status.getConditions(), ConditionType.Ready)
                        .filter(c -> c.getStatus() == ConditionStatus.True && ConditionList.tellsTheEnd(c))
                        .isPresent();
        String pod = child.getSpec().getPodName();
        Optional<Condition> restored = over ? ConditionList.find(status.getConditions(), ConditionType.Restored) : Optional.empty();
        return restored.flatMap(c -> Finding.of(c).filter(WORST_FIRST::contains)
                .map(reason -> new PodFindingsAnnotation.Entry(pod, reason, "pod " + pod + ": " + c.getMessage())));
    }
}
