package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.KubernetesException;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Caches the NodeMaintenances that the informer reports, and those that the API server returns for this process's own
 * writes. Of two copies of a resource, the cache keeps the copy with the higher resourceVersion, like the mutation
 * cache of client-go. So a reconciliation always sees what the previous reconciliation has written.
 */
public final class MaintenanceCache {
    private final Map<String, Map<String, NodeMaintenance>> namespaces = new HashMap<>();
    /**
     * Tells for each namespace whether its cache is complete ({@code true}), or holds a token while a list request is
     * filling it. The informer's own "synced" flag is not enough, because it is set before the informer has delivered
     * all resources to this cache.
     */
    private final Map<String, Object> complete = new HashMap<>();
    /**
     * The UIDs of recently deleted resources. The response to a write may arrive after the informer has reported the
     * deletion, and must not put the resource back into the cache.
     */
    private final IdleEntryMap<String, Boolean> deletedUids = new IdleEntryMap<>();

    /**
     * Returns the namespace's NodeMaintenances, sorted by name. Sends {@code list} first, unless the cache is known to
     * be complete.
     */
    public List<NodeMaintenance> in(String namespace, ApiRequest<List<NodeMaintenance>> list)
            throws KubernetesException {
        Object attempt = new Object();
        List<NodeMaintenance> before;
        synchronized (this) {
            before = cached(namespace);
            if (Boolean.TRUE.equals(complete.get(namespace))) {
                return before;
            }
            complete.put(namespace, attempt);
        }
        List<NodeMaintenance> listed = list.send();
        Set<String> uids = listed.stream().map(MaintenanceCache::uid).collect(Collectors.toSet());
        synchronized (this) {
            before.stream().filter(m -> !uids.contains(uid(m))).forEach(this::remove);
            listed.forEach(this::put);
            // Marks the namespace as complete, unless outdate() has removed the token during the list request. The list
            // might then lack a change, so the next read has to list again.
            complete.replace(namespace, attempt, true);
            return cached(namespace);
        }
    }

    /** Returns whether the spec has changed, or the deletion has begun, since this copy was read. Both raise the generation. */
    public synchronized boolean hasLaterGeneration(NodeMaintenance resource) {
        ObjectMeta read = resource.getMetadata();
        return Optional.ofNullable(namespaces.get(read.getNamespace()))
                .map(named -> named.get(read.getName()))
                .filter(known -> uid(known).equals(read.getUid()))
                .filter(known -> known.getMetadata().getGeneration() > read.getGeneration())
                .isPresent();
    }

    /** Marks the namespace's cache as incomplete, so that the next read lists the resources from the API server. */
    public synchronized void outdate(String namespace) {
        complete.remove(namespace);
    }

    public synchronized void put(NodeMaintenance resource) {
        if (!deletedUids.keys().contains(uid(resource))) {
            namespaces
                    .computeIfAbsent(resource.getMetadata().getNamespace(), none -> new TreeMap<>())
                    .merge(resource.getMetadata().getName(), resource, MaintenanceCache::newer);
        }
    }

    public synchronized void remove(NodeMaintenance resource) {
        deletedUids.use(uid(resource), () -> true);
        namespaces.computeIfPresent(resource.getMetadata().getNamespace(), (namespace, named) -> {
            named.values().removeIf(known -> uid(known).equals(uid(resource)));
            return named.isEmpty() ? null : named;
        });
    }

    synchronized void expire() {
        deletedUids.expire(uid -> false);
        complete.keySet().retainAll(namespaces.keySet());
    }

    private List<NodeMaintenance> cached(String namespace) {
        return List.copyOf(namespaces.getOrDefault(namespace, Map.of()).values());
    }

    private static NodeMaintenance newer(NodeMaintenance known, NodeMaintenance other) {
        String version = known.getMetadata().getResourceVersion();
        return ResourceVersions.later(version, other.getMetadata().getResourceVersion())
                        .equals(version)
                ? known
                : other;
    }

    private static String uid(NodeMaintenance resource) {
        return resource.getMetadata().getUid();
    }
}
