package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainCheckScheduler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.sdk.InServiceKeeper;
import dev.redismaintenance.operator.sdk.InformerLifecycleEventSource;
import dev.redismaintenance.operator.sdk.MissingPermissions;
import dev.redismaintenance.operator.sdk.NodeMaintenanceReconciler;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import dev.redismaintenance.operator.sdk.PassQueueRunner;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.threads.SharedTimer;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests drains that several operator processes see, at the same time or one after the other. The tests use fabric8's
 * mock of the API server.
 */
class DrainOperatorsTest {
    private static final String NAMESPACE = "drained";
    private static final String NODE = "worker-0";
    private static final String OTHER_NODE = "worker-1";

    private final EmbeddedApiServer api = EmbeddedApiServer.start();
    private final KubernetesClient client = api.client();
    private final SharedTimer timer = new SharedTimer();
    private Runnable stopDrains = () -> {};

    @BeforeEach
    void createPods() {
        Ground.install(client);
        createPod("cache-0", NODE);
        createPod("cache-1", OTHER_NODE);
    }

    private void createPod(String name, String node) {
        client.resource(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(NAMESPACE)
                        .withName(name)
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName(node)
                        .addNewContainer()
                        .withName("server")
                        .withImage("valkey:9.1")
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
    }

    @AfterEach
    void stop() {
        stopDrains.run();
        timer.close();
        client.close();
        api.close();
    }

    @Test
    void a_new_operator_ends_an_automatic_maintenance_in_a_namespace_without_any_annotation()
            throws KubernetesException {
        seeCordon(new Fabric8Kubernetes(client), NODE);
        assertEquals(List.of(NODE), maintenances());
        client.resource(new NodeBuilder()
                        .withNewMetadata()
                        .withName(NODE)
                        .endMetadata()
                        .withNewSpec()
                        .withUnschedulable(false)
                        .endSpec()
                        .build())
                .create();
        Operator operator = operator();
        try {
            operator.start();
            Awaitility.await("the end of the maintenance")
                    .atMost(Duration.ofSeconds(60))
                    .until(this::maintenances, List::isEmpty);
        } finally {
            operator.stop();
            // the SDK leaves this executor running when it stops (5.3.2)
            operator.getConfigurationService()
                    .getExecutorServiceManager()
                    .scheduledExecutorService()
                    .shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {NODE, OTHER_NODE})
    void two_operators_that_decide_at_the_same_moment_create_one_maintenance(String seenByTheOther)
            throws KubernetesException {
        seeCordon(overtakenBy(() -> seeCordon(new Fabric8Kubernetes(client), seenByTheOther)), NODE);
        assertEquals(List.of(NODE), maintenances());
    }

    @Test
    void no_maintenance_begins_while_another_program_holds_the_lease() throws KubernetesException {
        Kubernetes kubernetes = new Fabric8Kubernetes(client);
        holdLease(kubernetes);
        seeCordon(kubernetes, NODE);
        assertEquals(List.of(), maintenances());
        client.leases().inNamespace(NAMESPACE).withName(NamespaceLease.NAME).delete();
        seeCordon(kubernetes, NODE);
        assertEquals(List.of(NODE), maintenances());
        assertEquals(
                "",
                kubernetes.lease(NAMESPACE, NamespaceLease.NAME).orElseThrow().holder(),
                "the Lease is released");
    }

    @Test
    void no_maintenance_ends_while_another_program_holds_the_lease() throws KubernetesException {
        Kubernetes kubernetes = new Fabric8Kubernetes(client);
        seeCordon(kubernetes, NODE);
        holdLease(kubernetes);
        see(kubernetes, List.of());
        assertEquals(List.of(NODE), maintenances());
        client.leases().inNamespace(NAMESPACE).withName(NamespaceLease.NAME).delete();
        see(kubernetes, List.of());
        assertEquals(List.of(), maintenances());
    }

    @Test
    void a_namespace_is_checked_until_the_note_on_a_declined_node_is_removed() throws KubernetesException {
        Kubernetes kubernetes = new Fabric8Kubernetes(client);
        seeCordon(kubernetes, NODE);
        MaintenanceLoop process = process(kubernetes);
        AutomaticMaintenanceReconciler loop = drainLoop(kubernetes, process);
        loop.reconcile(NAMESPACE, new AutomaticMaintenanceReconciler.Asking(Set.of(), Set.of()), List.of());
        loop.see(List.of(new WorkerDrainState(NODE, false, Set.of(), Optional.empty(), Set.of(NAMESPACE))));
        assertFalse(process.memory().of(NAMESPACE).drains().isEmpty());
        loop.see(List.of(new WorkerDrainState(NODE, false, Set.of(), Optional.empty(), Set.of())));
        assertTrue(process.memory().of(NAMESPACE).drains().isEmpty());
    }

    private static void holdLease(Kubernetes kubernetes) throws KubernetesException {
        String version = kubernetes
                .lease(NAMESPACE, NamespaceLease.NAME)
                .map(LeaseState::version)
                .orElse("");
        assertTrue(kubernetes.writeLease(
                NAMESPACE, NamespaceLease.NAME, new LeaseState("backup", Duration.ofHours(1), "", version)));
    }

    /**
     * Returns a client that simulates a race. The client runs the other operator after this operator has last listed
     * the NodeMaintenances, but before this operator decides.
     */
    private Kubernetes overtakenBy(Executable otherOperator) {
        Kubernetes kubernetes = new Fabric8Kubernetes(client);
        AtomicBoolean lastRead = new AtomicBoolean();
        InvocationHandler overtaken = (proxy, method, args) -> {
            lastRead.compareAndSet(false, method.getName().equals("refresh"));
            if (lastRead.get() && method.getName().equals("pods")) {
                otherOperator.execute();
            }
            return method.invoke(kubernetes, args);
        };
        return (Kubernetes)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Kubernetes.class}, overtaken);
    }

    private static void seeCordon(Kubernetes kubernetes, String node) throws KubernetesException {
        see(kubernetes, List.of(new WorkerDrainState(node, true, Set.of(), Optional.empty(), Set.of())));
    }

    /**
     * Starts a new operator process that sees these workers, and lets the process check for drains. Both pods count as
     * annotated for automatic maintenance.
     */
    private static void see(Kubernetes kubernetes, List<WorkerDrainState> machines) throws KubernetesException {
        AutomaticMaintenanceReconciler loop = drainLoop(kubernetes, process(kubernetes));
        loop.see(machines);
        // The operator holds a Kubernetes Lease as a lock while it works. The second check finds nothing to do, and
        // frees that lock for the next process.
        for (int check = 0; check < 2; check++) {
            loop.reconcile(
                    NAMESPACE,
                    new AutomaticMaintenanceReconciler.Asking(Set.of("cache-0", "cache-1"), Set.of()),
                    machines);
        }
    }

    private static AutomaticMaintenanceReconciler drainLoop(Kubernetes kubernetes, MaintenanceLoop process) {
        DrainSettings settings =
                new DrainSettings(Set.of(DrainSettings.Trigger.Cordon), Duration.ZERO, Optional.empty());
        return new AutomaticMaintenanceReconciler(kubernetes, process.memory(), settings, Clock.systemUTC());
    }

    private static MaintenanceLoop process(Kubernetes kubernetes) {
        return new World(Topology.of(3, 1, 0)).operator(new CallCounter(0), kubernetes);
    }

    /** Informers and drains are wired as in production. */
    private Operator operator() {
        Informers informers = new Informers(client, List.of(), true);
        Kubernetes kubernetes = new Fabric8Kubernetes(client, informers);
        MaintenanceLoop loop = process(kubernetes);
        stopDrains = new DrainCheckScheduler(
                        new InformerPodsAndWorkers(informers),
                        drainLoop(kubernetes, loop),
                        loop.memory(),
                        waiting -> {})
                .start(informers.pods()::tell);
        Operator operator = new Operator(o -> o.withKubernetesClient(client).withCloseClientOnStop(false));
        operator.register(new NodeMaintenanceReconciler(
                loop,
                new PassQueueRunner(
                        loop,
                        client,
                        new OperatorMetrics(new SimpleMeterRegistry()),
                        new MissingPermissions(kubernetes, loop.memory()),
                        2),
                new InformerLifecycleEventSource(informers, new InServiceKeeper(kubernetes)),
                timer));
        return operator;
    }

    private List<String> maintenances() {
        return client.resources(NodeMaintenance.class).inNamespace(NAMESPACE).list().getItems().stream()
                .filter(m -> !m.isMarkedForDeletion())
                .map(m -> m.getMetadata().getName())
                .toList();
    }
}
