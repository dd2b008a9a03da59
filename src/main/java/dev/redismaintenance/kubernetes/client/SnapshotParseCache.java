package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PagedList;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMapList;
import io.fabric8.kubernetes.client.dsl.Listable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the ConfigMaps in which maintenances record the roles, slots and settings to restore ("snapshots"). Each
 * version of a ConfigMap is parsed only once, because every step of a maintenance reads all snapshots, and each of them
 * describes a whole Redis cluster.
 */
final class SnapshotParseCache {
    /**
     * The parsed ConfigMaps of each namespace, by UID and resourceVersion. They are kept for two minutes, so that a
     * maintenance which is idle, and reads them only once a minute, still finds them.
     */
    private final ExpiringValues<String, Map<String, Snapshot>> last =
            new ExpiringValues<>(Duration.ofMinutes(2), System::nanoTime);

    List<Snapshot> list(String namespace, Listable<ConfigMapList> source) throws KubernetesException {
        Map<String, Snapshot> known = last.get(namespace).orElse(Map.of());
        Map<String, Snapshot> listed = new HashMap<>();
        List<Snapshot> snapshots = PagedList.list("configmaps", source, map -> {
            String version =
                    map.getMetadata().getUid() + "/" + map.getMetadata().getResourceVersion();
            listed.put(version, Optional.ofNullable(known.get(version)).orElseGet(() -> SnapshotMap.read(map)));
            return Optional.of(listed.get(version));
        });
        last.put(namespace, listed);
        return snapshots;
    }
}
