package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Prints how the servers' pods and the maintenances change, and counts them. Unlike polling, a watch also sees the
 * objects that exist only for a moment.
 */
final class ClusterWatch implements AutoCloseable {
    static final String DRAINABLE = "redis-maintenance.dev/drainable";
    static final String ASKED_TO_LEAVE = "redis-maintenance.dev/asked-to-leave";

    private final Changes<Pod> podChanges = new Changes<>(ClusterWatch::podState);
    private final Changes<NodeMaintenance> maintenanceChanges = new Changes<>(ClusterWatch::maintenanceState);
    private final ServerPods servers;
    private final SharedIndexInformer<Pod> pods;
    private final SharedIndexInformer<NodeMaintenance> maintenances;

    ClusterWatch(KubernetesClient client, ServerPods servers) {
        this.servers = servers;
        pods = client.pods()
                .inNamespace(Kube.NAMESPACE)
                .withLabel("app", servers.name())
                .inform(podChanges);
        maintenances = client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .inform(maintenanceChanges);
    }

    /** Counts the pods that were created since the watch began. */
    int restarts() {
        return podChanges.states.size() - servers.count();
    }

    void notifyOfPods(ResourceEventHandler<Pod> handler) {
        pods.addEventHandler(handler);
    }

    void notifyOf(PodStops stops) {
        pods.addEventHandler(stops);
        maintenances.addEventHandler(new ResourceEventHandler<>() {
            @Override
            public void onAdd(NodeMaintenance maintenance) {
                stops.noteEvictionsOf(maintenance);
            }

            @Override
            public void onUpdate(NodeMaintenance before, NodeMaintenance maintenance) {
                stops.noteEvictionsOf(maintenance);
            }

            @Override
            public void onDelete(NodeMaintenance maintenance, boolean finalStateUnknown) {
                stops.noteEvictionsOf(maintenance);
            }
        });
    }

    int maintenancesSeen() {
        return maintenanceChanges.states.size();
    }

    void awaitNoMaintenance() {
        Waiting.untilNothing(
                "the end of all maintenances",
                Drain.LONG,
                () -> maintenances.getStore().list().stream()
                        .map(maintenance -> maintenance.getMetadata().getName() + ": " + maintenanceState(maintenance))
                        .findFirst());
    }

    /** Returns the pods that the operator has marked as waiting to be stopped, or as safe to stop. */
    List<String> markedPods() {
        return pods.getStore().list().stream()
                .map(Pod::getMetadata)
                .filter(pod -> pod.getLabels().containsKey(DRAINABLE)
                        || pod.getAnnotations().containsKey(ASKED_TO_LEAVE))
                .map(pod -> pod.getName())
                .toList();
    }

    @Override
    public void close() {
        pods.close();
        maintenances.close();
    }

    private static String podState(Pod pod) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return "terminating";
        }
        boolean ready = pod.getStatus().getContainerStatuses().stream()
                .anyMatch(status -> Boolean.TRUE.equals(status.getReady()));
        return (ready ? "ready on " + pod.getSpec().getNodeName() : "not ready")
                + (pod.getMetadata().getAnnotations().containsKey(ASKED_TO_LEAVE) ? ", asked to leave" : "")
                + (pod.getMetadata().getLabels().containsKey(DRAINABLE) ? ", drainable" : "");
    }

    private static String maintenanceState(NodeMaintenance maintenance) {
        return (maintenance.getMetadata().getDeletionTimestamp() == null ? "" : "ending, ")
                + Optional.ofNullable(maintenance.getStatus()).stream()
                        .flatMap(status -> status.getConditions().stream())
                        .filter(condition -> condition.getType().equals("Ready"))
                        .map(condition -> condition.getReason() + ": " + condition.getMessage())
                        .collect(Collectors.joining());
    }

    private static final class Changes<T extends HasMetadata> implements ResourceEventHandler<T> {
        private final Map<String, String> states = new ConcurrentHashMap<>();
        private final Function<T, String> state;

        Changes(Function<T, String> state) {
            this.state = state;
        }

        @Override
        public void onAdd(T object) {
            record(object, state.apply(object));
        }

        @Override
        public void onUpdate(T before, T object) {
            record(object, state.apply(object));
        }

        @Override
        public void onDelete(T object, boolean finalStateUnknown) {
            record(object, "gone");
        }

        private void record(T object, String now) {
            if (!now.equals(states.put(object.getMetadata().getUid(), now))) {
                Cli.say("    %s %s: %s", object.getKind(), object.getMetadata().getName(), now);
            }
        }
    }
}
