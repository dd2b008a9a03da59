package dev.redismaintenance.tools.demo;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.ground.PodController;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Services every worker in turn. A {@link PodController} recreates and schedules the evicted pods. */
final class RollingDemo {
    private final KubernetesClient client;
    private final OperatorProcess operator;
    private final String namespace;

    RollingDemo(KubernetesClient client, OperatorProcess operator, String namespace) {
        this.client = client;
        this.operator = operator;
        this.namespace = namespace;
    }

    boolean roll(List<String> machines) throws IOException {
        try (PodController controller = new PodController(client, namespace, Integer.MAX_VALUE)) {
            for (String machine : machines) {
                if (!service(machine)) {
                    return false;
                }
            }
            return true;
        }
    }

    private boolean service(String machine) throws IOException {
        NodeMaintenance maintenance = new NodeMaintenance();
        maintenance.setMetadata(new ObjectMetaBuilder()
                .withNamespace(namespace)
                .withName(machine + "-kernel-patch")
                .build());
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setNodeName(machine);
        spec.setEvictPods(EvictPods.Always);
        spec.setReason("kernel patch");
        maintenance.setSpec(spec);
        Screen screen = new Screen(client, namespace, maintenance.getMetadata().getName());
        screen.say("$ kubectl apply -f - # nodeName: %s, evictPods: Always", machine);
        client.resource(maintenance).create();
        screen.header();
        if (!Demo.watch(screen, operator, m -> m.filter(Demo::reached).isPresent())) {
            return false;
        }
        screen.say(
                "# %s may be serviced; pods of the cluster that are left there: %d",
                machine,
                client.pods().inNamespace(namespace).list().getItems().stream()
                        .filter(pod -> machine.equals(pod.getSpec().getNodeName()))
                        .count());
        screen.say("$ kubectl delete rnm %s", maintenance.getMetadata().getName());
        client.resource(maintenance).delete();
        return Demo.watch(screen, operator, Optional::isEmpty);
    }
}
