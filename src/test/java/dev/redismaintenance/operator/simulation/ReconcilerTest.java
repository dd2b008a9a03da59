package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.sdk.MissingPermissions;
import dev.redismaintenance.operator.sdk.NodeMaintenanceReconciler;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import dev.redismaintenance.operator.sdk.PassQueueRunner;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes;
import dev.redismaintenance.operator.simulation.world.FaultyKubernetes.Fault;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The reconciler under the SDK against fabric8's mock of the API: finalizer, status, mark and snapshot, with servers in memory. */
class ReconcilerTest {
    private static final String NAMESPACE = "cache";

    @Test
    void a_resource_is_taken_through_its_whole_life() throws Exception {
        Topology topology = Topology.of(3, 1, 0);
        InMemoryCluster cluster = new InMemoryCluster(topology);
        String before = cluster.placement();
        try (EmbeddedApiServer api = EmbeddedApiServer.start(); KubernetesClient client = api.client(); AutoCloseable clock = cluster.startClock(20)) {
            Ground.install(client);
            topology.pods().forEach(pod -> {
                client.resource(pod(topology, cluster, pod)).create();
                client.resource(pod(topology, cluster, pod)).updateStatus();
            });
            Maintenances maintenances = new Maintenances(client, NAMESPACE);
            try (LogTape log = new LogTape(); RunningOperator operator = new RunningOperator(client, NAMESPACE, k -> k, real -> cluster, Pace.DEFAULT)) {
                maintenances.on("patch", "cache-1");
                assertEquals("0/0", maintenances.awaitReady("patch", Reason.InMaintenance).getStatus().getShards());
                assertEquals("true", labels(client).get("redis-maintenance.dev/closed"));
                assertTrue(maintenances.get("patch").orElseThrow().getMetadata().getFinalizers().contains(NodeMaintenanceReconciler.FINALIZER));
                assertEquals(1, maintenances.snapshots().size());
                maintenances.delete("patch");
                maintenances.awaitGone("patch");
                assertFalse(log.with("Executing events for custom resource").isEmpty(), "the SDK is not heard");
                assertEquals(List.of(), log.with("max reconciliation interval"), "its deletion may cancel that timer while it is set");
            }
            assertEquals(0, maintenances.snapshots().size());
            assertEquals(Map.of("app", "cache"), labels(client));
        }
        assertEquals(before, cluster.placement());
    }

    @Test
    void an_old_copy_of_a_resource_that_is_gone_does_not_release_a_new_one_of_the_same_name() throws Exception {
        try (EmbeddedApiServer api = EmbeddedApiServer.start(); KubernetesClient client = api.client()) {
            Ground.install(client);
            Maintenances maintenances = new Maintenances(client, NAMESPACE);
            maintenances.on("patch", "cache-1");
            NodeMaintenance old = maintenances.get("patch").orElseThrow();
            maintenances.delete("patch");
            maintenances.awaitGone("patch");
            PassQueueRunner passes = passes(new World(Topology.of(3, 1, 0)).operator(), client, new SimpleMeterRegistry());
            passes.removeFinalizer(old);
            maintenances.on("patch", "cache-1");
            client.resource(maintenances.get("patch").orElseThrow()).edit(m -> {
                m.addFinalizer(NodeMaintenanceReconciler.FINALIZER);
                return m;
            });
            passes.removeFinalizer(old);
            assertEquals(List.of(NodeMaintenanceReconciler.FINALIZER), maintenances.get("patch").orElseThrow().getMetadata().getFinalizers());
            passes.removeFinalizer(maintenances.get("patch").orElseThrow());
            assertEquals(List.of(), maintenances.get("patch").orElseThrow().getMetadata().getFinalizers());
        }
    }

    @Test
    void a_conflict_leads_to_a_new_observation_and_only_other_failures_are_counted() throws Exception {
        World world = new World(Topology.of(3, 1, 0));
        world.kubernetes.apply("patch", "cache-1", spec -> { });
        AtomicReference<Fault> fault = new AtomicReference<>(Fault.CONFLICT);
        MaintenanceLoop loop = world.operator(new CallCounter(0),
                FaultyKubernetes.of(world.kubernetes, call -> call.equals("writeStatus") ? fault.get() : Fault.NONE));
        WorkItem item = loop.itemOf(world.kubernetes.get("patch").orElseThrow());
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (EmbeddedApiServer api = EmbeddedApiServer.start(); KubernetesClient client = api.client()) {
            PassQueueRunner passes = passes(loop, client, registry);
            Counter failed = registry.get(Metric.RECONCILIATIONS.text()).tag("outcome", "Failed").counter();
            assertEquals(Optional.empty(), passes.run(item), "nothing begins before the SDK has set the finalizer");
            world.kubernetes.addFinalizer("patch", NodeMaintenanceReconciler.FINALIZER);

            assertEquals(Optional.of(Duration.ofMillis(500)), passes.run(item));
            assertEquals(0, failed.count());

            fault.set(Fault.REFUSED);
            assertEquals(Optional.of(Duration.ofMillis(500)), passes.run(item));
            assertEquals(1, failed.count());
        }
    }

    private static PassQueueRunner passes(MaintenanceLoop loop, KubernetesClient client, SimpleMeterRegistry registry) {
        MissingPermissions missing = new MissingPermissions(new Fabric8Kubernetes(client), loop.memory());
        return new PassQueueRunner(loop, client, new OperatorMetrics(registry), missing, 2);
    }

    private static Map<String, String> labels(KubernetesClient client) {
        return client.pods().inNamespace(NAMESPACE).withName("cache-1").get().getMetadata().getLabels();
    }

    private static Pod pod(Topology topology, InMemoryCluster cluster, String name) {
        return new PodBuilder().withNewMetadata().withNamespace(NAMESPACE).withName(name).withLabels(Map.of("app", "cache")).endMetadata()
                .withNewSpec().withNodeName(topology.machines().get(name)).addNewContainer().withName("server").withImage("valkey:9.1").endContainer().endSpec()
                .withNewStatus().withPhase("Running").withPodIP(cluster.ip(name))
                .addNewCondition().withType("Ready").withStatus("True").endCondition().endStatus()
                .build();
    }
}
