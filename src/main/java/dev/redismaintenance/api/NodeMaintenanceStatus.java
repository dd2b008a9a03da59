package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** What a fresh look said last. Written only when it differs, hence comparable. */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public class NodeMaintenanceStatus {
    @JsonPropertyDescription("metadata.generation of the spec that this status refers to. -1 until the operator has read the "
            + "cluster.")
    private Long observedGeneration;

    @JsonPropertyDescription("Ready=True means that the pod of podName, or the namespace's cluster nodes on the worker of nodeName, "
            + "can stop safely (with mode \"Off\": that everything is restored). Reconciling=True: the operator is working. "
            + "Stalled=True: a person must act. The other conditions report single steps.")
    private List<Condition> conditions = new ArrayList<>();

    @JsonPropertyDescription("The safety checks and their results.")
    private List<GateStatus> gates = new ArrayList<>();

    @JsonPropertyDescription("The Redis or Valkey nodes that this maintenance refers to.")
    private List<NodeStatus> nodes = new ArrayList<>();

    @JsonPropertyDescription("What goes into maintenance: pod/NAME or node/NAME.")
    private String target;

    @JsonPropertyDescription("How many shards the target serves as their primary, and how many it may serve. 1/1: it serves one. "
            + "0/1: it serves none. 1/0: it is in maintenance and still has to give up its shard. 0/0: it is in maintenance and serves "
            + "none.")
    private String shards;

    @JsonPropertyDescription("progressPercent as text, for example 100%.")
    private String progress;

    @Min(0)
    @Max(100)
    @JsonPropertyDescription("How much of the data that has to leave the target (or to return to it) has done so, in percent of "
            + "the bytes.")
    private Integer progressPercent;

    @JsonPropertyDescription("The snapshot that is restored at the end.")
    private SnapshotStatus snapshot;

    @JsonPropertyDescription("When the maintenance of the target started.")
    private String since;

    @JsonPropertyDescription("Progress of the slot migration. Absent if no slots migrate.")
    private MoveStatus move;

    @JsonPropertyDescription("How many more failures of voting primaries the cluster survives: before the maintenance, now, and "
            + "while the target's worker is down.")
    private FailureTolerance failureTolerance;

    @JsonPropertyDescription("With dryRun: the steps in order.")
    private List<PlanStep> plan = new ArrayList<>();

    @JsonPropertyDescription("With reportCluster: the whole cluster. Absent while no server answers.")
    private ClusterStatus cluster;

    public Long getObservedGeneration() { return observedGeneration; }

    public void setObservedGeneration(Long observedGeneration) { this.observedGeneration = observedGeneration; }

    public List<Condition> getConditions() { return conditions; }

    public void setConditions(List<Condition> conditions) { this.conditions = Lists.orEmpty(conditions); }

    public List<GateStatus> getGates() { return gates; }

    public void setGates(List<GateStatus> gates) { this.gates = Lists.orEmpty(gates); }

    public List<NodeStatus> getNodes() { return nodes; }

    public void setNodes(List<NodeStatus> nodes) { this.nodes = Lists.orEmpty(nodes); }

    public String getTarget() { return target; }

    public void setTarget(String target) { this.target = target; }

    public String getShards() { return shards; }

    public void setShards(String shards) { this.shards = shards; }

    public String getProgress() { return progress; }

    public void setProgress(String progress) { this.progress = progress; }

    public Integer getProgressPercent() { return progressPercent; }

    public void setProgressPercent(Integer progressPercent) { this.progressPercent = progressPercent; }

    public SnapshotStatus getSnapshot() { return snapshot; }

    public void setSnapshot(SnapshotStatus snapshot) { this.snapshot = snapshot; }

    public String getSince() { return since; }

    public void setSince(String since) { this.since = since; }

    public MoveStatus getMove() { return move; }

    public void setMove(MoveStatus move) { this.move = move; }

    public FailureTolerance getFailureTolerance() { return failureTolerance; }

    public void setFailureTolerance(FailureTolerance failureTolerance) { this.failureTolerance = failureTolerance; }

    public List<PlanStep> getPlan() { return plan; }

    public void setPlan(List<PlanStep> plan) { this.plan = Lists.orEmpty(plan); }

    public ClusterStatus getCluster() { return cluster; }

    public void setCluster(ClusterStatus cluster) { this.cluster = cluster; }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeMaintenanceStatus that
                && Objects.equals(observedGeneration, that.observedGeneration)
                && Objects.equals(conditions, that.conditions)
                && Objects.equals(gates, that.gates)
                && Objects.equals(nodes, that.nodes)
                && Objects.equals(target, that.target)
                && Objects.equals(shards, that.shards)
                && Objects.equals(progress, that.progress)
                && Objects.equals(progressPercent, that.progressPercent)
                && Objects.equals(snapshot, that.snapshot)
                && Objects.equals(since, that.since)
                && Objects.equals(move, that.move)
                && Objects.equals(failureTolerance, that.failureTolerance)
                && Objects.equals(plan, that.plan)
                && Objects.equals(cluster, that.cluster);
    }

    @Override
    public int hashCode() {
        return Objects.hash(observedGeneration, conditions, gates, nodes, target, shards, progress, progressPercent, snapshot, since, move,
                failureTolerance, plan, cluster);
    }

    @Override
    public String toString() {
        return "NodeMaintenanceStatus[observedGeneration=" + observedGeneration + ", conditions=" + conditions + ", gates=" + gates
                + ", nodes=" + nodes + ", target=" + target + ", shards=" + shards
                + ", progress=" + progress + ", progressPercent=" + progressPercent + ", snapshot=" + snapshot
                + ", since=" + since + ", move=" + move + ", failureTolerance=" + failureTolerance + ", plan=" + plan
                + ", cluster=" + cluster + "]";
    }
}
