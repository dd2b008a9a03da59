package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.ApiWrites;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.ProtectedClusterApi;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.kubernetes.WebhookScope;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.pod.EvictionClient;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.kubernetes.watch.OptInResolver;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Implements {@link ProtectedClusterApi} with the informers and the fabric8 client. */
public final class Fabric8ProtectedClusterApi implements ProtectedClusterApi {
    /**
     * These annotations keep Argo CD from pruning a ProtectedCluster or showing it as out of sync. Argo CD manages
     * every object that has its tracking label, and the chart value {@code createdObjects} may add that label.
     */
    private static final Map<String, String> NOT_FROM_GIT = Map.of(
            "argocd.argoproj.io/compare-options", "IgnoreExtraneous", "argocd.argoproj.io/sync-options", "Prune=false");

    private final ApiWrites writes;
    private final Informers informers;
    private final Optional<WebhookScopeReader> scopes;

    /** @param webhookConfiguration the name of the ValidatingWebhookConfiguration, if the webhook is on */
    public Fabric8ProtectedClusterApi(
            KubernetesClient client, Informers informers, ExtraMetadata extra, Optional<String> webhookConfiguration) {
        this.writes = new ApiWrites(client, extra, false);
        this.informers = informers;
        this.scopes = webhookConfiguration.map(name -> new WebhookScopeReader(client, name));
    }

    @Override
    public Set<String> namespaces() {
        OptInResolver optIns = informers.optIns();
        return Stream.of(
                        optIns.optedInPods().keySet(),
                        optIns.optedInStatefulSets().keySet(),
                        optIns.reportedNamespaces())
                .flatMap(Set::stream)
                .filter(namespace -> informers.knowsOptIns(namespace)
                        && informers.watching(Informers.Kind.PROTECTED_CLUSTERS, namespace))
                .collect(Collectors.toSet());
    }

    @Override
    public List<OptedInWorkload> workloads(String namespace) {
        return informers.optIns().workloads(namespace).stream()
                .map(all -> new OptedInWorkload(
                        all.name(),
                        all.annotatedUid(),
                        all.inherited(),
                        all.connection(),
                        all.pods().stream().map(this::withCordon).toList(),
                        all.placement(),
                        all.removed()))
                .toList();
    }

    /**
     * Records in the pod's facts whether its worker is cordoned. A changed pod triggers a new check of its Redis
     * cluster, and a cordon has to trigger that check too, because it can change the result.
     */
    private PodFacts withCordon(PodFacts pod) {
        return pod.kubernetesNode()
                .flatMap(informers::node)
                .filter(NodeReader::cordoned)
                .map(node -> pod.onNode(pod.zone(), true))
                .orElse(pod);
    }

    @Override
    public List<StoredProtectedCluster> reports(String namespace) {
        return informers.optIns().reports(namespace);
    }

    /**
     * The ProtectedCluster has no owner reference, because it has to outlive a StatefulSet that is deleted without its
     * pods.
     */
    @Override
    public StoredProtectedCluster create(String namespace, String name) throws KubernetesException {
        ProtectedCluster resource = new ProtectedCluster();
        resource.setMetadata(writes.extra()
                .addedTo(ApiCalls.named(namespace, name).addToAnnotations(NOT_FROM_GIT))
                .build());
        return StoredProtectedCluster.of(ApiCalls.call(
                "create",
                "protectedclusters",
                () -> writes.send(client -> client.resource(resource).create())));
    }

    @Override
    public void write(String namespace, StoredProtectedCluster report, ProtectedClusterStatus status)
            throws KubernetesException {
        ProtectedCluster resource = new ProtectedCluster();
        resource.setMetadata(ApiCalls.named(namespace, report.name())
                .withResourceVersion(report.version())
                .build());
        resource.setStatus(status);
        writes.call(
                "update",
                "protectedclusters/status",
                client -> client.resource(resource).updateStatus());
    }

    @Override
    public void delete(String namespace, StoredProtectedCluster report) throws KubernetesException {
        writes.delete(ProtectedCluster.class, namespace, report.name());
    }

    @Override
    public DryRunEvictionResult probe(String namespace, String pod) throws KubernetesException {
        return new EvictionClient(writes).probe(namespace, pod);
    }

    @Override
    public WebhookScope webhookScope(String namespace) throws KubernetesException {
        return scopes.isPresent() ? scopes.get().of(namespace) : WebhookScope.NO_CONFIGURATION;
    }
}
