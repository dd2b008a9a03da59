package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainCheckScheduler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.support.WriteCounter;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Tests which API requests the operator sends for automatic maintenance while no cluster has opted in. The test uses
 * fabric8's mock of the API server.
 */
class QuietDrainsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void without_the_annotation_a_cordoned_node_leads_to_no_request() throws InterruptedException {
        WriteCounter requests = new WriteCounter();
        try (EmbeddedApiServer api = EmbeddedApiServer.start();
                KubernetesClient person = api.client();
                KubernetesClient client = requests.client(api.config())) {
            StatefulSet cache = new StatefulSetBuilder()
                    .withNewMetadata()
                    .withNamespace("cache")
                    .withName("cache")
                    .endMetadata()
                    .build();
            person.resource(cache).create();
            person.resource(new NodeBuilder()
                            .withNewMetadata()
                            .withName("worker-0")
                            .endMetadata()
                            .withNewSpec()
                            .withUnschedulable(true)
                            .endSpec()
                            .build())
                    .create();
            Informers informers = new Informers(client, List.of(), true);
            Kubernetes kubernetes = new Fabric8Kubernetes(client, informers);
            InformerPodsAndWorkers source = new InformerPodsAndWorkers(informers);
            OperatorMemory memory = new World(Topology.of(3, 0, 0)).operator().memory();
            DrainSettings settings =
                    new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ZERO, Optional.empty());
            DrainCheckScheduler drains = new DrainCheckScheduler(
                    source,
                    new AutomaticMaintenanceReconciler(kubernetes, memory, settings, Clock.systemUTC()),
                    memory,
                    waiting -> {});
            informers.start(List::of, (namespace, pod) -> {}, PATIENCE);
            try {
                int reads = requests.reads();
                drains.check();
                assertEquals(reads, requests.reads());
                assertEquals(List.of(), requests.writes());
                person.resource(cache)
                        .edit(set -> new StatefulSetBuilder(set)
                                .editMetadata()
                                .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                                .endMetadata()
                                .build());
                Awaitility.await("the annotation")
                        .atMost(PATIENCE)
                        .until(() -> !source.optedInStatefulSets().isEmpty());
                drains.check();
                assertTrue(
                        requests.questions().contains("/api/v1/namespaces/cache/pods"), requests.questions()::toString);
            } finally {
                informers.stop();
            }
        }
    }
}
