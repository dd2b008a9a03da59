package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import java.util.List;

/** The result of one check of a cluster. While nothing changes in the cluster, only {@code checkedAt} changes. */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record ProtectedClusterStatus(
        @JsonPropertyDescription("Number of primaries with slots. Absent if no server has answered.")
        Integer shards,

        @JsonPropertyDescription("Number of pods of the cluster.")
        int pods,

        @JsonPropertyDescription(
                "The worst finding: an outage, then MaintenanceStalled, then the reason of another condition. "
                        + "Absent if nothing needs attention.")
        String reason,

        @JsonPropertyDescription(
                "When the cluster was last checked. While the operator runs, that is at most five minutes ago.")
        String checkedAt,

        @JsonPropertyDescription("The conditions Protected, Drainable, Resilient and Serving.")
        List<ClusterCondition> conditions,

        @JsonPropertyDescription("The StatefulSets or other controllers whose pods have opted in.")
        List<Workload> workloads,

        @JsonPropertyDescription(
                "Up to ten workers: first those that could not be drained, then those whose drain has a cost.")
        List<Worker> workers,

        @JsonPropertyDescription("How many such workers the list leaves out.")
        Integer omittedWorkers,

        @JsonPropertyDescription("The pods whose servers are primaries without slots.")
        List<String> spares,

        @JsonPropertyDescription("The repair of the placement. Absent while the placement needs none.")
        Repair repair,

        @JsonPropertyDescription("A maintenance of the cluster that needs a person. Absent if none does.")
        Stalled stalled,

        @JsonPropertyDescription("The next step for servers that have lost contact after a restart with new addresses. "
                + "Absent if none has, and during a maintenance.")
        String reconnection) {

    /** Creates the status of a cluster whose placement needs no repair, and that has no stalled maintenance. */
    public ProtectedClusterStatus(
            Integer shards,
            int pods,
            String reason,
            String checkedAt,
            List<ClusterCondition> conditions,
            List<Workload> workloads,
            List<Worker> workers,
            Integer omittedWorkers,
            List<String> spares) {
        this(shards, pods, reason, checkedAt, conditions, workloads, workers, omittedWorkers, spares, null, null, null);
    }

    /** Creates the status of a cluster that has no spare servers (primaries without slots). */
    public ProtectedClusterStatus(
            Integer shards,
            int pods,
            String reason,
            String checkedAt,
            List<ClusterCondition> conditions,
            List<Workload> workloads,
            List<Worker> workers,
            Integer omittedWorkers) {
        this(shards, pods, reason, checkedAt, conditions, workloads, workers, omittedWorkers, List.of());
    }

    public ProtectedClusterStatus {
        conditions = List.copyOf(Lists.orEmpty(conditions));
        workloads = List.copyOf(Lists.orEmpty(workloads));
        workers = List.copyOf(Lists.orEmpty(workers));
        spares = List.copyOf(Lists.orEmpty(spares));
    }

    /** The condition Protected, Drainable, Resilient or Serving, with the usual fields of a Kubernetes condition. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record ClusterCondition(
            @Required @JsonPropertyDescription("Protected, Drainable, Resilient or Serving.")
            String type,

            @Required @JsonPropertyDescription("True, False or Unknown.")
            ConditionStatus status,

            @Required @JsonPropertyDescription("When the status last changed.")
            String lastTransitionTime,

            @Required @JsonPropertyDescription("The cause as one CamelCase word, for programs.")
            String reason,

            @Required @JsonPropertyDescription("The cause in a sentence, with the next step.")
            String message) {}

    /** A StatefulSet or another controller whose pods have opted in to automatic maintenance. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Workload(
            @Required @JsonPropertyDescription("Name of the controller.")
            String name,

            @JsonPropertyDescription(
                    "UID of the StatefulSet that last had the annotation. A later one of this name stays protected.")
            String annotatedUid,

            @JsonPropertyDescription("True if the StatefulSet was recreated without the annotation.")
            Boolean inherited,

            @JsonPropertyDescription("The last value of the annotation placement, which lasts if that is removed.")
            String placement) {}

    /** A NodeMaintenance of one of the cluster's pods or workers that has the condition Stalled. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Stalled(
            @Required @JsonPropertyDescription("Name of the NodeMaintenance, whose status has the next step.")
            String maintenance,

            @Required @JsonPropertyDescription("The reason of its condition Stalled.")
            String reason) {}

    /** The state of the placement repair, whose steps let the cluster survive the loss of any one worker or zone. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Repair(
            @Required
            @JsonPropertyDescription("The value of the annotation that is in effect: keep, failover or repair.")
            String placement,

            @Required @JsonPropertyDescription("What the repair does or waits for, as one CamelCase word.")
            String reason,

            @Required @JsonPropertyDescription("The same in a sentence, with the next step.")
            String message,

            @JsonPropertyDescription("The next ten steps. With placement keep, the operator takes none of them.")
            List<String> steps,

            @JsonPropertyDescription("The number of all steps that are left.")
            int stepsLeft) {
        public Repair {
            steps = List.copyOf(Lists.orEmpty(steps));
        }
    }

    /** Says whether one worker could be drained now, and what would block the drain or what it would cost. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Worker(
            @Required @JsonPropertyDescription("Name of the worker (a Kubernetes Node).")
            String name,

            @Required @JsonPropertyDescription("True, False or Unknown.")
            ConditionStatus drainable,

            @Required @JsonPropertyDescription("The cause or the cost as one CamelCase word.")
            String reason,

            @Required @JsonPropertyDescription("The cause and its fix, or the cost.")
            String message) {}
}
