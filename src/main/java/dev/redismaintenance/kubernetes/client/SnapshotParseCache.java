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
 * Lists the snapshot ConfigMaps, and parses each version of a ConfigMap only once. Parsing is costly, because every
 * step of a maintenance reads all snapshots, and each snapshot describes a whole cluster.
 */
final class SnapshotParseCache {
    /**
     * The snapshots of the last list in each namespace, by UID and resourceVersion. They are kept for two minutes,
     * because an idle maintenance lists the snapshots once a minute.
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
