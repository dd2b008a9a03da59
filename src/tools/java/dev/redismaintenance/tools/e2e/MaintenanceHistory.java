package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.NodeMaintenance;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Prints and keeps every reason and message of {@code Ready} that the maintenances of the namespace have had. */
final class MaintenanceHistory implements AutoCloseable, ResourceEventHandler<NodeMaintenance> {
    private final Set<Entry> entries = ConcurrentHashMap.newKeySet();
    private final SharedIndexInformer<NodeMaintenance> informer;

    /** @param pod empty for the maintenance of a worker */
    record Entry(String uid, String pod, String reason, String message) {}

    MaintenanceHistory(KubernetesClient client) {
        informer = client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .inform(this);
    }

    /** Returns the entries of the maintenances for the pods of this cluster. */
    Stream<Entry> of(String cluster) {
        return entries.stream().filter(entry -> entry.pod().startsWith(cluster + "-"));
    }

    /** Returns the name of a maintenance that a pod of the cluster still has. */
    Optional<String> remaining(String cluster) {
        return informer.getStore().list().stream()
                .filter(m -> pod(m).startsWith(cluster + "-"))
                .map(m -> m.getMetadata().getName())
                .findFirst();
    }

    private static String pod(NodeMaintenance m) {
        return Objects.toString(m.getSpec().getPodName(), "");
    }

    @Override
    public void onAdd(NodeMaintenance m) {
        Stream.ofNullable(m.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(condition -> condition.getType().equals("Ready"))
                .map(ready -> new Entry(m.getMetadata().getUid(), pod(m), ready.getReason(), ready.getMessage()))
                .filter(entries::add)
                .forEach(
                        entry -> Cli.say("    %s: %s: %s", m.getMetadata().getName(), entry.reason(), entry.message()));
    }

    @Override
    public void onUpdate(NodeMaintenance before, NodeMaintenance m) {
        onAdd(m);
    }

    @Override
    public void onDelete(NodeMaintenance m, boolean finalStateUnknown) {
        Cli.say("    %s: gone", m.getMetadata().getName());
    }

    @Override
    public void close() {
        informer.close();
    }
}
