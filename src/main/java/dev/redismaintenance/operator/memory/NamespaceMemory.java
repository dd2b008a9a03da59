package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.operator.underway.SlotWorkers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the operator remembers about one namespace and its NodeMaintenances.
 *
 * @param reconciliations each reconciliation holds the read lock. The process takes the write lock before it gives up
 *     the Lease for good
 * @param resources the memory of each NodeMaintenance, by its name
 */
public record NamespaceMemory(
        String name,
        ReentrantReadWriteLock reconciliations,
        NamespaceLease lease,
        SlotWorkers workers,
        KnownClusters clusters,
        ClientListCache listedClients,
        DrainMemory drains,
        Map<String, ResourceMemory> resources) {

    /** @param failoverResults see {@link PendingFailovers} */
    public static NamespaceMemory empty(
            String name, NamespaceLease lease, SlotWorkers workers, Consumer<Boolean> failoverResults) {
        return new NamespaceMemory(
                name,
                new ReentrantReadWriteLock(),
                lease,
                workers,
                new KnownClusters(lease::holds, failoverResults),
                new ClientListCache(),
                new DrainMemory(),
                new ConcurrentHashMap<>());
    }

    /** Returns the memory of this resource. A resource that was recreated under the same name gets an empty memory. */
    public ResourceMemory of(NodeMaintenance resource) {
        String uid = resource.getMetadata().getUid();
        return resources.compute(
                resource.getMetadata().getName(),
                (key, known) -> known != null && known.uid().equals(uid) ? known : new ResourceMemory(resource));
    }

    /** Returns the cluster of a pod's maintenance, as far as it is known before the next observation. */
    public Optional<ClusterMemory> clusterOf(NodeMaintenance resource) {
        return clusterOf(
                resource.getMetadata().getName(),
                resource.getMetadata().getUid(),
                resource.getSpec().getPodName());
    }

    public Optional<ClusterMemory> clusterOf(MaintenanceRequest request) {
        return clusterOf(request.name(), request.uid(), request.pod());
    }

    private Optional<ClusterMemory> clusterOf(String resource, String uid, String pod) {
        return find(resource)
                .filter(known -> known.uid().equals(uid))
                .flatMap(known -> known.cluster().get())
                .or(() -> clusters.ofPod(pod));
    }

    /**
     * Returns the work item whose pass handles the resource. A pod of no known cluster gets a work item of its own,
     * until an observation shows to which cluster the pod belongs.
     */
    public WorkItem itemOf(NodeMaintenance resource) {
        ResourceMemory own = of(resource);
        if (MaintenanceIntent.hasNodeName(resource)) {
            return new WorkItem.Worker(name, resource.getMetadata().getName());
        }
        Optional<ClusterMemory> cluster = own.cluster()
                .updateAndGet(known -> known.or(
                                () -> clusters.ofPod(resource.getSpec().getPodName()))
                        .or(() -> Optional.of(clusters.unknown())));
        return new WorkItem.Cluster(name, cluster.orElseThrow());
    }

    /** Returns the entry of the work queue that reconciles a pod without its own NodeMaintenance. */
    public WorkItem itemOf(String pod) {
        return new WorkItem.Cluster(name, clusters.passOf(pod));
    }

    /**
     * Returns the entry of the work queue that reconciles the Redis cluster of these pods, and repairs its placement.
     */
    public WorkItem itemOf(List<PodFacts> pods) {
        return itemOf(pods.stream()
                .map(PodFacts::name)
                .filter(pod -> clusters.ofPod(pod).isPresent())
                .findFirst()
                .orElse(""));
    }

    /**
     * Returns the known NodeMaintenances of the work item. They have only a name and a UID, which is enough to publish
     * an event on them.
     */
    public List<NodeMaintenance> referencesTo(WorkItem item) {
        List<NodeMaintenance> references = new ArrayList<>();
        resources.forEach((resource, own) -> {
            WorkItem its = own.cluster()
                    .get()
                    .<WorkItem>map(cluster -> new WorkItem.Cluster(name, cluster))
                    .orElseGet(() -> new WorkItem.Worker(name, resource));
            if (its.equals(item)) {
                NodeMaintenance reference = new NodeMaintenance();
                reference.setMetadata(
                        ApiCalls.named(name, resource).withUid(own.uid()).build());
                references.add(reference);
            }
        });
        return references;
    }

    public Optional<ResourceMemory> find(String resource) {
        return Optional.ofNullable(resources.get(resource));
    }

    /**
     * Forgets the resources whose names match, and drops their claims on the Lease. It also drops the slot counts and
     * migrations that no remaining resource needs. Any thread may call this method.
     */
    public void forget(Predicate<String> gone) {
        resources.keySet().removeIf(gone);
        lease.keep(resources.keySet());
        workers.keep(resources.values().stream().flatMap(r -> r.pods().stream()).collect(Collectors.toSet()));
    }

    boolean isUnused() {
        return resources.isEmpty() && workers.busy().isEmpty() && reconciliations.getReadLockCount() == 0;
    }
}
