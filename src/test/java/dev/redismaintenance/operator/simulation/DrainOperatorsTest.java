package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.client.DrainSource;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.DrainLoop;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.DrainWatch;
import dev.redismaintenance.operator.sdk.InServiceKeeper;
import dev.redismaintenance.operator.sdk.InformerSource;
import dev.redismaintenance.operator.sdk.NodeMaintenanceReconciler;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.support.Ground;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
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

/** What becomes of a drain that more than one operator process sees, at once or in turn? Against fabric8's mock of the API. */
class DrainOperatorsTest {
    private static final String NAMESPACE = "drained";
    private static final String NODE = "worker-0";
    private static final List<Machine> CORDONED =
            List.of(new Machine(NODE, true, Set.of(), Optional.empty(), Set.of()));

    private final EmbeddedApiServer api = EmbeddedApiServer.start();
    private final KubernetesClient client = api.client();

    @BeforeEach
    void createPod() {
        Ground.install(client);
        client.resource(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(NAMESPACE)
                        .withName("cache-0")
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName(NODE)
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
        client.close();
        api.close();
    }

    @Test
    void a_new_operator_ends_an_automatic_maintenance_in_a_namespace_without_any_annotation()
            throws KubernetesException {
        seeCordon(new Fabric8Kubernetes(client));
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

    @Test
    void two_operators_that_decide_at_the_same_moment_create_one_maintenance() throws KubernetesException {
        Kubernetes kubernetes = new Fabric8Kubernetes(client);
        AtomicBoolean lastRead = new AtomicBoolean();
        // the other operator acts between this one's last list of NodeMaintenances and its decision
        InvocationHandler overtaken = (proxy, method, args) -> {
            lastRead.compareAndSet(false, method.getName().equals("refresh"));
            if (lastRead.get() && method.getName().equals("pods")) {
                seeCordon(kubernetes);
                assertEquals(List.of(NODE), maintenances());
            }
            return method.invoke(kubernetes, args);
        };
        seeCordon((Kubernetes)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Kubernetes.class}, overtaken));
        assertEquals(List.of(NODE), maintenances());
    }

    /** One turn of an operator that sees the cordon, and the annotation on the pod. */
    private static void seeCordon(Kubernetes kubernetes) throws KubernetesException {
        DrainLoop loop = drainLoop(kubernetes);
        loop.see(CORDONED);
        loop.turn(NAMESPACE, new DrainLoop.Asking(Set.of("cache-0"), Set.of()), CORDONED);
    }

    private static DrainLoop drainLoop(Kubernetes kubernetes) {
        return new DrainLoop(
                kubernetes, new DrainSettings(Set.of(DrainSettings.Trigger.Cordon), Duration.ZERO), Clock.systemUTC());
    }

    /** Informers and drains are wired as in production. The simulated cluster has nothing to restore, and lets each resource go. */
    private Operator operator() {
        Informers informers = new Informers(client, List.of(), true);
        Kubernetes kubernetes = new Fabric8Kubernetes(client, informers);
        DrainWatch watch = new DrainWatch(kubernetes, new DrainSource(informers), drainLoop(kubernetes), waiting -> {});
        Operator operator = new Operator(o -> o.withKubernetesClient(client).withCloseClientOnStop(false));
        operator.register(new NodeMaintenanceReconciler(
                new World(Topology.of(3, 1, 0)).operator(),
                new InformerSource(informers, new InServiceKeeper(kubernetes), Optional.of(watch))));
        return operator;
    }

    private List<String> maintenances() {
        return client.resources(NodeMaintenance.class).inNamespace(NAMESPACE).list().getItems().stream()
                .map(m -> m.getMetadata().getName())
                .toList();
    }
}
