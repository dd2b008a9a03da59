package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.ArrayList;
import java.util.List;

/** What is asked for: which node, which way, and how careful. */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@ValidationRule(value = "has(self.podName) != has(self.nodeName)",
        message = "set exactly one of podName (the cluster node in one pod) and nodeName (all cluster nodes of this namespace "
                + "on one worker)")
@ValidationRule(value = NodeMaintenanceSpec.SAME_POD, fieldPath = ".podName", message = NodeMaintenanceSpec.NEW_RESOURCE)
@ValidationRule(value = NodeMaintenanceSpec.SAME_NODE, fieldPath = ".nodeName", message = NodeMaintenanceSpec.NEW_RESOURCE)
@ValidationRule(
        value = "!(has(self.snapshotName) && self.snapshotName != '' && has(self.skipShardsRestore) && self.skipShardsRestore)",
        message = "snapshotName says what to restore and skipShardsRestore says to restore nothing: remove one of them")
@ValidationRule(value = "!(has(self.nodeName) && has(self.snapshotName) && self.snapshotName != '')",
        message = "a snapshot is of one node: with nodeName, set snapshotName at the NodeMaintenance that was made for the pod")
@ValidationRule(
        value = "!has(self.takeSnapshot) || self.takeSnapshot == '' || has(self.podName) && self.mode in ['Off', 'Leave'] "
                + "&& !(has(self.dryRun) && self.dryRun)",
        message = "takeSnapshot records a snapshot ahead, of a pod's node that is not to go into maintenance now: it needs podName and mode \"Off\", and "
                + "no dryRun; to enter maintenance, remove it")
@ValidationRule(value = "!has(self.evictPods) || self.evictPods == 'Never' || has(self.nodeName)", fieldPath = ".evictPods",
        message = "evictPods WhenNeeded and Always need nodeName: an evicted pod is only recreated on another worker when its "
                + "worker is cordoned, and a maintenance with podName cordons none; set nodeName instead of podName, or remove evictPods")
@ValidationRule(
        value = "!has(self.reportCluster) || !self.reportCluster || has(self.podName) && self.mode in ['Off', 'Leave'] "
                + "&& !(has(self.dryRun) && self.dryRun) && !(has(self.takeSnapshot) && self.takeSnapshot != '') && !has(self.connection)",
        message = "reportCluster starts no maintenance: it needs podName and mode \"Off\", and no dryRun, takeSnapshot or connection; "
                + "the annotation of the pods or their StatefulSet says how to connect")
@ValidationRule(value = "(has(self.reportCluster) && self.reportCluster) == (has(oldSelf.reportCluster) && oldSelf.reportCluster)",
        fieldPath = ".reportCluster", message = "reportCluster cannot be changed: create another NodeMaintenance")
public class NodeMaintenanceSpec {
    static final String SAME_POD =
            "has(self.podName) == has(oldSelf.podName) && (!has(self.podName) || self.podName == oldSelf.podName)";
    static final String SAME_NODE =
            "has(self.nodeName) == has(oldSelf.nodeName) && (!has(self.nodeName) || self.nodeName == oldSelf.nodeName)";
    static final String NEW_RESOURCE = "the target cannot be changed: delete this NodeMaintenance, which brings its node back, "
            + "and create another one for the other target";

    @Pattern(Patterns.DNS_NAME)
    @Size(min = 1, max = Patterns.DNS_NAME_LENGTH)
    @JsonPropertyDescription("Name of the pod in this namespace whose Redis or Valkey node goes into maintenance. Set either "
            + "podName or nodeName. It cannot be changed: for another pod, create another NodeMaintenance.")
    private String podName;

    @Pattern(Patterns.DNS_NAME)
    @Size(min = 1, max = Patterns.DNS_NAME_LENGTH)
    @JsonPropertyDescription("Name of a worker (a Kubernetes Node). All Redis and Valkey nodes of this namespace that run there go into "
            + "maintenance, and the worker is cordoned unless it already is. The operator creates a "
            + "NodeMaintenance for each pod. Set either podName or nodeName. It cannot be changed.")
    private String nodeName;

    @Default("\"On\"")
    @JsonPropertyDescription("\"On\" or Enter (the default): the node enters maintenance and stays in it. \"Off\" or Leave: the "
            + "maintenance ends, the state in the snapshot is restored, and the snapshot is deleted. Deleting the resource does the "
            + "same. Write \"On\" and \"Off\" with quotes, because YAML reads On and Off as true and false. Enter and Leave need no "
            + "quotes.")
    private Mode mode = Mode.On;

    @Default("false")
    @JsonPropertyDescription("At the start: what to do with a snapshot that an earlier maintenance left. false (the default): use "
            + "it, because it has the state before that maintenance, unless the node is a primary with slots again. true: replace it. "
            + "Retries of the same maintenance never overwrite its snapshot.")
    private boolean overwriteSnapshot;

    @JsonPropertyDescription("At the start: how a primary gives up its slots. Unset (the default): the safest way that is "
            + "possible. This is a failover to an in-sync replica, else to a spare node that becomes a replica first, else the slots "
            + "migrate. true: only a failover; the maintenance is refused if no node can take over. false: the node stays a primary, and "
            + "its slots migrate to other primaries; the maintenance is refused if these lack the memory.")
    private Boolean demoteNode;

    @Default("true")
    @JsonPropertyDescription("At the start: what happens to a replica on the node. true (the default): a spare node takes over "
            + "as a replica if there is one (an empty node, or a replica that another shard can do without), and the old replica leaves "
            + "the shard when the new one is in sync. Without a spare node, the replica stays, and the condition ReplicasEvicted says so. "
            + "false: replicas stay on the node. In both cases a replica that stays can be promoted if its primary fails.")
    private boolean evictHaReplica = true;

    @JsonPropertyDescription("With nodeName: whether pods are evicted, so that their controller recreates them on other workers. "
            + "WhenNeeded (the default with nodeName): only if otherwise no copy of a shard, or no majority, would remain outside the "
            + "worker. Always: in addition, each pod is evicted as soon as it is in maintenance. When the maintenance is Ready, no pod "
            + "of the cluster is left on the worker, and kubectl drain returns at once. Never: no pod is evicted. With podName, no pod "
            + "is evicted, and only Never is allowed.")
    private EvictPods evictPods;

    @JsonPropertyDescription("For caches: whether keys may be lost if slots migrate and no other primary has room for them. Never "
            + "(the default): the maintenance is refused. Evict: full primaries that evict keys (maxmemory-policy) take the slots too, "
            + "and evict by their own policy. Drop: in addition, slots for which a primary has no room migrate without their keys. "
            + "Clients miss these keys and get no errors. It applies to the way back too.")
    private AllowKeyLoss allowKeyLoss;

    @Default("\"\"")
    @Pattern(Patterns.DNS_NAME_OR_EMPTY)
    @Size(max = Patterns.DNS_NAME_LENGTH)
    @JsonPropertyDescription("At the end: name of the snapshot ConfigMap in this namespace to restore. Empty (the default): the "
            + "snapshot of this maintenance. Any snapshot of the node can be used, also one that you wrote. It cannot be combined with "
            + "skipShardsRestore. It can be changed while the resource is being deleted.")
    private String snapshotName = "";

    @Default("\"\"")
    @Pattern(Patterns.DNS_NAME_OR_EMPTY)
    @Size(max = Patterns.DNS_NAME_LENGTH)
    @JsonPropertyDescription("Name of a ConfigMap in which the present state of the node and its cluster is recorded once. "
            + "Nothing else is changed. No maintenance deletes this snapshot, and it stays when this resource is deleted. To restore it, "
            + "use snapshotName. It needs podName and mode \"Off\". Empty (the default): none.")
    private String takeSnapshot = "";

    @Default("false")
    @JsonPropertyDescription("At the end: false (the default) restores the roles and slots in the snapshot. true puts the node "
            + "back into service, leaves the shards where they are and deletes the snapshot. Use it if a snapshot cannot be restored. It "
            + "cannot be combined with snapshotName. It can be changed while the resource is being deleted.")
    private boolean skipShardsRestore;

    @Default("false")
    @JsonPropertyDescription("true: only plan the maintenance. status.plan lists each step with its bytes, an estimated time, the "
            + "results of the safety checks, and how many more failures the cluster survives after it. Nothing is changed. If you set it "
            + "to false, the plan is carried out. Deleting the resource is never a dry run. Default: false.")
    private boolean dryRun;

    /**
     * It has no default for the API server, which would write it into every object: version 6dd4899 runs on during an upgrade and after a
     * rollback, and cannot read a field that it does not know. For the same reason it is left out where it is false.
     */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    @JsonPropertyDescription("At the start: what happens to a request that is refused before anything was changed. false (the "
            + "default): it waits, and starts by itself when the cause is gone. true: it is given up (Ready=False with the reason "
            + "GivenUp and the cause) and never starts by itself. A change of the spec starts a new attempt.")
    private boolean giveUpWhenRefused;

    /** It has no default for the API server, for the same reason as {@link #giveUpWhenRefused}. */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    @JsonPropertyDescription("true: this resource starts no maintenance. The operator reads the cluster of the pod every three "
            + "seconds, and keeps the roles and slots of all its nodes in status.cluster, where kubectl rladmin status reads them. It "
            + "needs podName and mode \"Off\", and cannot be changed. Default: false.")
    private boolean reportCluster;

    /** It has no default for the API server, for the same reason as {@link #giveUpWhenRefused}. */
    @Min(0)
    @Max(3600)
    @JsonPropertyDescription("At the start: how long each pod is held back while clients still send commands to it, counted from when "
            + "it has given up its slots. The condition StaleClients names these clients. When the time is over, the maintenance becomes "
            + "Ready anyway. 0: do not wait. At most 3600. Unset (the default): the setting of the operator, which is 0 by default.")
    private Integer waitForClientsSeconds;

    @Default("1")
    @Min(1)
    @JsonPropertyDescription("How many slot migrations, each from one primary to another, may run at the same time. At least 1. "
            + "Default: 1, which disturbs clients least. Failovers always run one at a time.")
    private int maxConcurrentMoves = 1;

    @Size(max = 16)
    @JsonPropertyDescription("Names of safety checks to override. Whoever sets this field must have the verb \"override\" on "
            + "nodemaintenances.redis-maintenance.dev. It works only with operator.overrideGates=true in the operator's chart. "
            + "CapacityAvailable cannot be overridden. Default: none.")
    private List<String> overrideGates = new ArrayList<>();

    @Size(max = PrintableText.LONGEST)
    @ValidationRule(value = PrintableText.RULE, optionalOldSelf = true, message = PrintableText.REFUSAL)
    @JsonPropertyDescription("The reason for the maintenance, for people who find the node in maintenance. It is shown by kubectl "
            + "get -o wide, on the pod and in the snapshot. One line of at most 1024 characters, without control characters or "
            + "bidirectional controls. Default: none.")
    private String reason;

    @JsonPropertyDescription("How to connect to the servers. Unset (the default): the annotation of the pods or their "
            + "StatefulSet, else what the pod spec says, else port 6379 without password and TLS.")
    private ConnectionSpec connection;

    public String getPodName() { return podName; }

    public void setPodName(String podName) { this.podName = podName; }

    public String getNodeName() { return nodeName; }

    public void setNodeName(String nodeName) { this.nodeName = nodeName; }

    public Mode getMode() { return mode; }

    public void setMode(Mode mode) { this.mode = mode; }

    public boolean isOverwriteSnapshot() { return overwriteSnapshot; }

    public void setOverwriteSnapshot(boolean overwriteSnapshot) { this.overwriteSnapshot = overwriteSnapshot; }

    /** Null has a meaning of its own: the safest way. */
    public Boolean getDemoteNode() { return demoteNode; }

    public void setDemoteNode(Boolean demoteNode) { this.demoteNode = demoteNode; }

    public boolean isEvictHaReplica() { return evictHaReplica; }

    public void setEvictHaReplica(boolean evictHaReplica) { this.evictHaReplica = evictHaReplica; }

    /** Null where nothing is said: {@link EvictPods#WhenNeeded} with a nodeName, and no eviction with a podName. */
    public EvictPods getEvictPods() { return evictPods; }

    public void setEvictPods(EvictPods evictPods) { this.evictPods = evictPods; }

    /** Null where nothing is said: {@link AllowKeyLoss#Never}. */
    public AllowKeyLoss getAllowKeyLoss() { return allowKeyLoss; }

    public void setAllowKeyLoss(AllowKeyLoss allowKeyLoss) { this.allowKeyLoss = allowKeyLoss; }

    /** Never null; empty: the snapshot of this activation. */
    public String getSnapshotName() { return snapshotName; }

    public void setSnapshotName(String snapshotName) { this.snapshotName = snapshotName == null ? "" : snapshotName; }

    /** Never null; empty: none is asked for. */
    public String getTakeSnapshot() { return takeSnapshot; }

    public void setTakeSnapshot(String takeSnapshot) { this.takeSnapshot = takeSnapshot == null ? "" : takeSnapshot; }

    public boolean isSkipShardsRestore() { return skipShardsRestore; }

    public void setSkipShardsRestore(boolean skipShardsRestore) { this.skipShardsRestore = skipShardsRestore; }

    public boolean isDryRun() { return dryRun; }

    public void setDryRun(boolean dryRun) { this.dryRun = dryRun; }

    public boolean isGiveUpWhenRefused() { return giveUpWhenRefused; }

    public void setGiveUpWhenRefused(boolean giveUpWhenRefused) { this.giveUpWhenRefused = giveUpWhenRefused; }

    public boolean isReportCluster() { return reportCluster; }

    public void setReportCluster(boolean reportCluster) { this.reportCluster = reportCluster; }

    /** Null where nothing is said: the setting of the operator applies. */
    public Integer getWaitForClientsSeconds() { return waitForClientsSeconds; }
    public void setWaitForClientsSeconds(Integer waitForClientsSeconds) { this.waitForClientsSeconds = waitForClientsSeconds; }

    public int getMaxConcurrentMoves() { return maxConcurrentMoves; }

    public void setMaxConcurrentMoves(int maxConcurrentMoves) { this.maxConcurrentMoves = maxConcurrentMoves; }

    /** Never null. Texts, so that a name from a newer version cannot make the object unreadable; the schema knows the names. */
    public List<String> getOverrideGates() { return overrideGates; }

    public void setOverrideGates(List<String> overrideGates) { this.overrideGates = Lists.orEmpty(overrideGates); }

    public String getReason() { return reason; }

    public void setReason(String reason) { this.reason = reason; }

    public ConnectionSpec getConnection() { return connection; }

    public void setConnection(ConnectionSpec connection) { this.connection = connection; }
}
