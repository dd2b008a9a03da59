package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reasons of a ProtectedCluster's conditions. If a worker cannot be drained, the condition has the {@link Reason}
 * that the worker's maintenance would report instead.
 */
public enum ProtectionReason {
    // Protected
    HeldByWebhook(
            ConditionStatus.True,
            "A dry-run eviction through the API server has reached the webhook, which held the pod.",
            ""),
    HeldByBudget(
            ConditionStatus.True,
            "The closed budget holds the eviction of every ready pod. It does not hold rolling updates.",
            ""),
    AnnotationInherited(
            ConditionStatus.True,
            "A StatefulSet was recreated without the annotation, and keeps the protection of the pods that it has adopted.",
            "Add the annotation redis-maintenance.dev/automatic to its manifest: true keeps the protection, and false ends it."),
    AnnotationRemoved(
            ConditionStatus.True,
            "An annotation was removed or has an invalid value, and its last valid value still counts.",
            "Add it to the manifest in Git or to the values of the chart. automatic=false ends the protection, and placement=keep "
                    + "the repair."),
    AutomaticMaintenanceOff(
            ConditionStatus.False,
            "The annotation has no effect, because the operator runs without automatic maintenance.",
            "Set automatic.enabled=true and automatic.webhook.enabled=true in the operator's chart, or apply install.yaml."),
    InvalidAnnotation(
            ConditionStatus.False,
            "The annotation redis-maintenance.dev/automatic has no effect, because its value is neither true nor false.",
            "Set it to true, in lower case."),
    OnlyPlacementAnnotated(
            ConditionStatus.False,
            "The annotation redis-maintenance.dev/placement has no effect, because the cluster has not opted in to automatic maintenance.",
            "Add the annotation redis-maintenance.dev/automatic=true."),
    NoWebhookOrBudget(
            ConditionStatus.False,
            "The webhook is off, and no closed budget holds the pod.",
            "Set automatic.webhook.enabled=true in the operator's chart, or add a closed budget with its value drainBudgets."),
    WebhookUnreachable(
            ConditionStatus.False,
            "The API server cannot reach the webhook.",
            "Open the webhook's port from the control plane to the operator's pods, and check that its Service has endpoints. "
                    + "If the control plane has no route to pod addresses, set hostNetwork=true in the operator's chart."),
    WebhookStarting(
            ConditionStatus.Unknown,
            "The operator has just started, and the API server does not call its webhook yet.",
            ""),
    WebhookNotReady(
            ConditionStatus.False,
            "The API server cannot call the webhook, because the operator's pod does not become ready.",
            "The operator's log has the details."),
    OutsideWebhookSelectors(
            ConditionStatus.False,
            "The webhook does not select the namespace.",
            "Label the namespace as automatic.webhook.namespaceSelector demands, or widen that value. "
                    + "In kube-system and in the operator's own namespace, add a closed budget instead."),
    WebhookNotCalled(
            ConditionStatus.False,
            "A dry-run eviction has not reached the webhook: its conditions leave the pod out, or the API server cannot reach it.",
            "Check matchConditions and namespaceSelector under automatic.webhook in the operator's chart, and then the network path."),
    WebhookMissing(
            ConditionStatus.False,
            "The ValidatingWebhookConfiguration of the operator does not exist.",
            "Install the chart or the manifests again."),
    PartlyAnnotated(
            ConditionStatus.False,
            "Some pods of the cluster have not opted in.",
            "Add the annotation redis-maintenance.dev/automatic=true to each StatefulSet of the cluster."),
    NoRunningPod(ConditionStatus.Unknown, "No pod is running that could be held.", ""),
    NotACluster(
            ConditionStatus.Unknown,
            "No server in these pods belongs to a cluster, so there is nothing to hand over.",
            "Create the cluster. For Sentinel or a single server, remove the annotation."),
    CheckFailed(
            ConditionStatus.Unknown,
            "The check has failed, and is repeated.",
            "If this lasts, fix the cause that the message quotes."),

    // Drainable
    AllWorkersDrainable(ConditionStatus.True, "Each worker of the cluster could be drained now, one at a time.", ""),
    MaintenanceRunning(
            ConditionStatus.Unknown, "A pod is in maintenance, so the workers are checked when that has ended.", ""),
    MaintenanceStalled(
            ConditionStatus.False,
            "A maintenance of the cluster needs a person.",
            "The field status.stalled names the NodeMaintenance, whose status has the next step."),

    // Resilient
    SurvivesWorker(
            ConditionStatus.True,
            "The cluster survives the failure of any one worker. Its pods span fewer than three zones.",
            ""),
    SurvivesZone(ConditionStatus.True, "The cluster survives the failure of any one worker, and of any one zone.", ""),
    ShardOnOneWorker(ConditionStatus.False, "One worker has all copies of a shard.", Fix.OF_PLACEMENT),
    MajorityOnOneWorker(
            ConditionStatus.False,
            "One worker has so many primaries that no replica can be promoted without it.",
            Fix.OF_PLACEMENT),
    ShardInOneZone(ConditionStatus.False, "One zone has all copies of a shard.", Fix.OF_PLACEMENT),
    MajorityInOneZone(
            ConditionStatus.False,
            "One zone has so many primaries that no replica can be promoted without it.",
            Fix.OF_PLACEMENT),
    CopyMissing(
            ConditionStatus.False,
            "A primary is down, or a replica that the cluster needs is down, out of sync or may not be promoted.",
            "Do what the message says for that node."),
    RepairRunning(
            ConditionStatus.Unknown,
            "The operator is changing the replicas of shards. The field status.repair has the steps.",
            ""),
    ClusterUnread(
            ConditionStatus.Unknown, "No server of a cluster with slots has answered.", "See the condition Drainable."),

    // Serving. Drainable and Resilient repeat the reason of an outage.
    AllSlotsServed(ConditionStatus.True, "Each slot has a primary that serves it.", ""),
    ClusterDown(ConditionStatus.False, "The cluster answers CLUSTERDOWN.", Fix.OF_OUTAGE),
    SlotsUnserved(ConditionStatus.False, "Some slots have no primary that serves them.", Fix.OF_OUTAGE),
    AllServersDown(
            ConditionStatus.False,
            "No pod of the cluster is ready, and no server answers.",
            "Unless the pods are just starting, kubectl describe pod and their logs say why."),
    NoSlotsAssigned(
            ConditionStatus.False,
            "Servers run, but none that answers knows a primary with slots.",
            "Create the cluster. If it existed before, these servers have lost their files: start the others, or restore a backup."),
    NoPods(ConditionStatus.False, "The cluster has no pod.", "Scale it up, or set its annotation to false.");

    /** Holds shared texts, because the arguments of enum constants cannot refer to static fields of the same enum. */
    private static final class Fix {
        static final String OF_OUTAGE = "Bring back the primaries that the message of the condition Serving names.";
        static final String OF_PLACEMENT =
                "Set the annotation redis-maintenance.dev/placement=repair, or run the commands in the message.";
    }

    private final ConditionStatus status;
    private final String sentence;
    private final String fix;

    ProtectionReason(ConditionStatus status, String sentence, String fix) {
        this.status = status;
        this.sentence = sentence;
        this.fix = fix;
    }

    public ConditionStatus status() {
        return status;
    }

    public String sentence() {
        return sentence;
    }

    public Optional<String> fix() {
        return Optional.of(fix).filter(text -> !text.isEmpty());
    }

    /**
     * Builds the condition's message: the general cause, then the details, and then the advice on how to fix it.
     *
     * @param details sentences about this particular cluster
     */
    String message(String... details) {
        return Stream.of(Stream.of(sentence), Stream.of(details), fix().stream())
                .flatMap(part -> part)
                .collect(Collectors.joining(" "));
    }
}
