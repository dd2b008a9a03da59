package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.ProtectedClusterStatus;
import java.util.List;
import java.util.Set;

/** What the check of protected clusters reads and writes, beside {@link Kubernetes}. The first four methods read only caches. */
public interface ProtectionApi {
    /** Returns the namespaces with workloads that have opted in, or with reports. One whose reports cannot be watched is left out. */
    Set<String> namespaces();

    List<OptedInWorkload> workloads(String namespace);

    /** Returns the reported workloads that have lost their annotation, and still run. */
    List<OptedInWorkload> formerWorkloads(String namespace);

    List<StoredReport> reports(String namespace);

    /** @throws KubernetesException a conflict if the report exists */
    StoredReport create(String namespace, String name) throws KubernetesException;

    /** @throws KubernetesException a conflict if the report has changed since */
    void write(String namespace, StoredReport report, ProtectedClusterStatus status) throws KubernetesException;

    void delete(String namespace, StoredReport report) throws KubernetesException;

    /** Asks for the eviction of the pod as a dry run. */
    EvictionProbe probe(String namespace, String pod) throws KubernetesException;

    WebhookScope webhookScope(String namespace) throws KubernetesException;
}
