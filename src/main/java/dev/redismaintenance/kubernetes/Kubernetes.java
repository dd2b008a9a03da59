package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.snapshot.Snapshot;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What maintenance reads from and writes to Kubernetes. What is listed may be what was listed before, while informers tell of no change.
 * Before something is done, all is read anew ({@link #refresh}): decisions that move shards must not rest on an old copy. Each call may
 * be repeated.
 */
public interface Kubernetes extends Machines {

    /** The same while nothing has changed that these lists are made from; empty where that is not known. */
    default Optional<Object> version(String namespace) {
        return Optional.empty();
    }

    /** The same for what concerns these pods: themselves, their NodeMaintenances and snapshots, and the NodeMaintenances of workers. */
    default Optional<Object> version(String namespace, Set<String> pods) {
        return version(namespace);
    }

    /** From now on pods and workers are read anew. */
    default void refresh(String namespace) {
    }

    /** Returns whether the watch, or the answer to a write, has shown a later spec or a deletion request. It sends no request. */
    default boolean hasLaterGeneration(NodeMaintenance resource) {
        return false;
    }

    /** Has what another operator pod writes read anew: NodeMaintenances and snapshots. Returns whether they were cached. */
    default boolean refreshMaintenances(String namespace) {
        return false;
    }

    /**
     * Returns the pods of the namespace that can matter, by name: those that look like servers, and those that a {@link PodQuery} has
     * asked for. They may come from a cache.
     */
    List<PodFacts> pods(String namespace) throws KubernetesException;

    /** Returns those of {@link #pods(String)} and those of the query. Its fresh ones are never older than the last {@link #refresh}. */
    List<PodFacts> pods(String namespace, PodQuery query) throws KubernetesException;

    /** Returns whether a query makes a difference. If not, every answer has all pods of the namespace, fresh from the API server. */
    default boolean selectsPods() {
        return false;
    }

    /** Whose operator most likely looks after the pod: the custom resource behind it, or the program that its labels name. */
    default Optional<ManagingOperator> keeper(String namespace, String pod) throws KubernetesException {
        return Optional.empty();
    }

    /** What helps whoever cannot get at the pod's server. */
    default PodFailureHints hints(String namespace, String pod) throws KubernetesException {
        return PodFailureHints.NONE;
    }

    /** Returns the pod that has this IP address to itself. Only the namespaces that the operator serves are searched, this one first. */
    default Optional<ClientPod> podAt(String namespace, String ip) throws KubernetesException {
        return Optional.empty();
    }

    /** One pod, without what only its Kubernetes Node tells. */
    Optional<PodFacts> pod(String namespace, String name) throws KubernetesException;

    /** 
     * All NodeMaintenances of the namespace, except those with {@code reportCluster}: no decision may depend on them. They may come from a
     * cache, which has this process's own writes. The caller must not change them.
     */
    List<NodeMaintenance> maintenances(String namespace) throws KubernetesException;

    void mark(String namespace, String podName, Mark mark) throws KubernetesException;

    void unmark(String namespace, String podName) throws KubernetesException;

    /** Sets or removes the label that lets the pod go. Nothing is written to another pod that has taken its name. */
    void sayDrainable(String namespace, PodFacts pod, boolean drainable) throws KubernetesException;

    /** Records when the webhook began to admit an eviction, or removes that. Nothing is written to another pod of that name. */
    void recordAdmission(String namespace, PodFacts pod, Optional<Instant> at) throws KubernetesException;

    /** Records or removes the request that the pod should leave. Nothing is written to another pod that has taken its name. */
    void recordStopRequest(String namespace, PodFacts pod, Optional<StopRequest> request) throws KubernetesException;

    /** What the pod's readiness gate says. Nothing is written to another pod that has taken its name meanwhile. */
    void sayInService(String namespace, PodFacts pod, boolean inService) throws KubernetesException;

    /** Those of maintenances; not those that were made ahead because somebody asked for them. */
    List<Snapshot> snapshots(String namespace) throws KubernetesException;

    /** Those that were made ahead because somebody asked for them. */
    List<Snapshot> requestedSnapshots(String namespace) throws KubernetesException;

    /** Any ConfigMap, read as a snapshot. */
    Optional<Snapshot> snapshot(String namespace, String name) throws KubernetesException;

    /** Keeps what is there already under this name. */
    void createSnapshot(String namespace, String name, String kind, Placement placement) throws KubernetesException;

    /** Does the same for a snapshot with annotations. */
    void createSnapshot(String namespace, Snapshot snapshot) throws KubernetesException;

    void recordRequests(String namespace, String snapshotName, SnapshotRequestList record) throws KubernetesException;

    void recordLoans(String namespace, String snapshotName, List<Loan> loans) throws KubernetesException;

    void recordTransfers(String namespace, String snapshotName, List<Transfer> transfers) throws KubernetesException;

    /** The ids that the node came back with; the last is the one it has now. */
    void recordSuccessors(String namespace, String snapshotName, List<NodeId> ids) throws KubernetesException;

    void deleteSnapshot(String namespace, String name) throws KubernetesException;

    /** The decoded values of a Secret. */
    Optional<Map<String, String>> secret(String namespace, String name) throws KubernetesException;

    /** Returns the values of a ConfigMap, including those of {@code binaryData}. */
    default Optional<Map<String, String>> configMap(String namespace, String name) throws KubernetesException {
        return Optional.empty();
    }

    /** Reads the whole spec of a pod from the API server. Returns empty if the pod is gone or was replaced. */
    default Optional<PodSpec> specOf(String namespace, PodFacts pod) throws KubernetesException {
        return Optional.empty();
    }

    /** What a StatefulSet's own annotation {@link PodReader#CONNECTION} says; not that of its pod template. */
    Optional<String> connectionOf(String namespace, String statefulSet) throws KubernetesException;

    /** Returns that annotation of a StatefulSet and of its pod template. */
    default List<String> connectionsOf(String namespace, String statefulSet) throws KubernetesException {
        return connectionOf(namespace, statefulSet).stream().toList();
    }

    /** Returns whether the Secret exists, and has the label {@link PodReader#CONNECTION} that allows it for all pods of its namespace. */
    boolean isConnectionSecret(String namespace, String name) throws KubernetesException;

    /** Returns the same as {@link #connectionOf}, or what that has returned in the last ten seconds. */
    default Optional<String> recentConnectionOf(String namespace, String statefulSet) throws KubernetesException {
        return connectionOf(namespace, statefulSet);
    }

    /** Returns the keys of Secrets from which the server in the present template of a StatefulSet may take its password. */
    default List<PasswordSource> passwordsOf(String namespace, String statefulSet) throws KubernetesException {
        return List.of();
    }

    /** How a StatefulSet updates its pods; empty where there is none of that name, or it does not tell. */
    Optional<UpdatePlan> updateOf(String namespace, String statefulSet) throws KubernetesException;

    /** Returns the names of the namespace's StatefulSets. It asks only the informers, and is empty without them. */
    default Set<String> statefulSets(String namespace) {
        return Set.of();
    }

    Optional<LeaseState> lease(String namespace, String name) throws KubernetesException;

    /**
     * Writes it with the present time as its renewal; false when it is not any more in the version that {@code state} names, or, where it
     * names none, is there already.
     */
    boolean writeLease(String namespace, String name, LeaseState state) throws KubernetesException;

    /** Stores how far the maintenance has come. */
    void recordProgress(NodeMaintenance resource, String text) throws KubernetesException;

    void writeStatus(NodeMaintenance resource, NodeMaintenanceStatus status) throws KubernetesException;

    /** The namespace is being deleted: nothing can be created in it any more. */
    boolean ends(String namespace) throws KubernetesException;

    /** A second event with the same content and occasion is not a second event. In a namespace that is being deleted there is none. */
    void event(NodeMaintenance about, Event event) throws KubernetesException;

    /** Publishes the event on the pod's controller, or on the pod if it has none. Does nothing if the pod does not exist. */
    void controllerEvent(String namespace, String pod, Event event) throws KubernetesException;

    /** Does the same, and also works while a pod of a StatefulSet is being recreated. */
    default void controllerEvent(String namespace, PodFacts pod, Event event) throws KubernetesException {
        controllerEvent(namespace, pod.name(), event);
    }

    /** Returns the value of the annotation for automatic maintenance on a StatefulSet, or else in its pod template. */
    default Optional<String> optInOf(String namespace, String statefulSet) throws KubernetesException {
        return Optional.empty();
    }

    /** Returns the same for the annotation that allows the repair of the placement. */
    default Optional<String> placementOf(String namespace, String statefulSet) throws KubernetesException {
        return Optional.empty();
    }

    /** Returns the clusters whose placement needs a pass. It asks only the informers, and is empty without them. */
    default List<PlacementRepairRequest> repairRequests(String namespace) {
        return List.of();
    }

    /** @throws KubernetesException a conflict if the ProtectedCluster has changed since */
    void recordRepair(String namespace, StoredProtectedCluster report, PlacementRepairProgress record) throws KubernetesException;

    /** Sets or removes the label which says that the pod's cluster cannot lose the pod's Kubernetes Node. */
    void sayAtRisk(String namespace, String pod, boolean atRisk) throws KubernetesException;

    /** Returns the names of the pods with that label, by namespace. It asks only the informers, and is empty without them. */
    default Map<String, Set<String>> podsAtRisk() {
        return Map.of();
    }

    /** Sends the write as a server-side dry run: it fails as the real one would, and changes nothing. */
    void tryWrite(String namespace, PlannedWrite write) throws KubernetesException;

    /** Returns the limits of the namespace's ResourceQuotas. */
    List<ResourceQuotaLimit> quotas(String namespace) throws KubernetesException;

    /**
     * @param warning  a person should look
     * @param occasion tells this happening from an earlier one of the same reason
     */
    record Event(boolean warning, String reason, String message, String occasion) {
    }
}
