package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.ProtectedClusterStatus;
import java.util.List;
import java.util.Set;

/**
 * The Kubernetes calls that the check of protected clusters needs in addition to {@link Kubernetes}. A "report" is a
 * ProtectedCluster resource. The first four methods read only caches.
 */
public interface ProtectedClusterApi {
    /**
     * Returns the namespaces that have a workload that has opted in, or a ProtectedCluster. A namespace is omitted
     * while the operator cannot watch its ProtectedClusters.
     */
    Set<String> namespaces();

    List<OptedInWorkload> workloads(String namespace);

    List<StoredProtectedCluster> reports(String namespace);

    /** @throws KubernetesException with a conflict if a ProtectedCluster of this name already exists */
    StoredProtectedCluster create(String namespace, String name) throws KubernetesException;

    /** @throws KubernetesException with a conflict if the ProtectedCluster has changed since it was read */
    void write(String namespace, StoredProtectedCluster report, ProtectedClusterStatus status)
            throws KubernetesException;

    void delete(String namespace, StoredProtectedCluster report) throws KubernetesException;

    /** Asks for the eviction of the pod as a dry run. */
    DryRunEvictionResult probe(String namespace, String pod) throws KubernetesException;

    WebhookScope webhookScope(String namespace) throws KubernetesException;
}
