package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import java.util.Objects;

/** One cluster node of the maintenance at the last look. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public class NodeStatus {
    @Required
    @JsonPropertyDescription("Pod of the node.")
    private String podName;

    @JsonPropertyDescription("With nodeName: the NodeMaintenance that the operator created for this pod.")
    private String maintenance;

    @JsonPropertyDescription("Node ID in the cluster.")
    private String nodeId;

    @JsonPropertyDescription("Worker of the pod. A maintenance with podName that uses the snapshot of another keeps the last worker "
            + "while the pod runs nowhere.")
    private String kubernetesNode;

    @JsonPropertyDescription("primary, replica or unknown.")
    private NodeRole role;

    @JsonPropertyDescription("How many shards the node serves as their primary, and how many it may serve. 1/1: it serves one. "
            + "0/1: it serves none. 1/0: it is in maintenance and still has to give up its shard. 0/0: it is in maintenance and serves "
            + "none.")
    private String shards;

    @JsonPropertyDescription("Number of slots that the node owns.")
    private Integer slots;

    @JsonPropertyDescription("Bytes of data on the node when the snapshot was taken.")
    private Long dataBytes;

    @Min(0)
    @Max(100)
    @JsonPropertyDescription("How much of the data that has to leave the node (or to return to it) has done so, in percent of the "
            + "bytes.")
    private Integer progressPercent;

    @JsonPropertyDescription("Secret and key of the password with which the operator logs in to the node, and what names them. "
            + "Absent if it uses no password.")
    private String passwordSource;

    public String getPodName() { return podName; }

    public void setPodName(String podName) { this.podName = podName; }

    public String getMaintenance() { return maintenance; }

    public void setMaintenance(String maintenance) { this.maintenance = maintenance; }

    public String getNodeId() { return nodeId; }

    public void setNodeId(String nodeId) { this.nodeId = nodeId; }

    public String getKubernetesNode() { return kubernetesNode; }

    public void setKubernetesNode(String kubernetesNode) { this.kubernetesNode = kubernetesNode; }

    public NodeRole getRole() { return role; }

    public void setRole(NodeRole role) { this.role = role; }

    public String getShards() { return shards; }

    public void setShards(String shards) { this.shards = shards; }

    public Integer getSlots() { return slots; }

    public void setSlots(Integer slots) { this.slots = slots; }

    public Long getDataBytes() { return dataBytes; }

    public void setDataBytes(Long dataBytes) { this.dataBytes = dataBytes; }

    public Integer getProgressPercent() { return progressPercent; }

    public void setProgressPercent(Integer progressPercent) { this.progressPercent = progressPercent; }

    public String getPasswordSource() { return passwordSource; }

    public void setPasswordSource(String passwordSource) { this.passwordSource = passwordSource; }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeStatus that
                && Objects.equals(podName, that.podName)
                && Objects.equals(maintenance, that.maintenance)
                && Objects.equals(nodeId, that.nodeId)
                && Objects.equals(kubernetesNode, that.kubernetesNode)
                && Objects.equals(role, that.role)
                && Objects.equals(shards, that.shards)
                && Objects.equals(slots, that.slots)
                && Objects.equals(dataBytes, that.dataBytes)
                && Objects.equals(progressPercent, that.progressPercent)
                && Objects.equals(passwordSource, that.passwordSource);
    }

    @Override
    public int hashCode() {
        return Objects.hash(podName, maintenance, nodeId, kubernetesNode, role, shards, slots, dataBytes, progressPercent, passwordSource);
    }

    @Override
    public String toString() {
        return "NodeStatus[podName=" + podName + ", maintenance=" + maintenance + ", nodeId=" + nodeId + ", kubernetesNode=" + kubernetesNode
                + ", role=" + role + ", shards=" + shards + ", slots=" + slots
                + ", dataBytes=" + dataBytes + ", progressPercent=" + progressPercent + ", passwordSource=" + passwordSource + "]";
    }
}
