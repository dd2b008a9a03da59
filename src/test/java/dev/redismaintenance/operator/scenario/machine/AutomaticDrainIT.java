package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.PodController;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.support.ChartRelease;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/**
 * Tests a drain for which nobody creates a NodeMaintenance. The test uses real servers, a real API server, and two
 * operator pods as the chart runs them.
 */
class AutomaticDrainIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String NODE = "worker-2";
    private static final String PRIMARY = "cache-1";
    private static final String REPLICA = "cache-5";
    /**
     * The test has to wait until the operator reacts to a cordon ({@code cordonSeconds}), and until the second operator
     * pod becomes the leader ({@code leaseDuration}). Both times are therefore shorter than their defaults.
     */
    private static final String VALUES = """
            automatic: { enabled: true, cordonSeconds: 1, webhook: { enabled: false } }
            operator: { leaseDuration: 6s }
            drainBudgets: [{ name: cache, namespace: %s, matchLabels: { app: cache } }]
            """;

    @Core
    @Test
    void a_cordoned_node_is_drained_and_restored_under_traffic_although_the_holder_of_the_lease_is_killed()
            throws IOException {
        try (Ground ground = new Ground();
                RedisCluster cluster = annotatedCluster(ground);
                ChartRelease release = new ChartRelease(ground, VALUES.formatted(ground.namespace));
                SharedIndexInformer<NodeMaintenance> informer = ground.client
                        .resources(NodeMaintenance.class)
                        .inNamespace(ground.namespace)
                        .inform()) {
            release.install();
            assertEquals(2, release.runningPods());
            List<String> created = createdForNodes(informer);
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            Placement before = cluster.placement();
            reportBudget(ground, cluster.pods().size());
            assertFalse(evict(ground, PRIMARY), "the budget lets a pod go that serves");

            try (Traffic traffic = Traffic.on(cluster).start()) {
                traffic.awaitWrites(200);
                cordon(ground, true);
                awaitDrainable(ground, cluster);
                assertTrue(AutomaticMaintenance.is(maintenances.awaitReady(NODE, Reason.InMaintenance)));
                Awaitility.await("the eviction").atMost(PATIENCE).until(() -> evict(ground, PRIMARY));
                Awaitility.await("the end of the evicted pod")
                        .atMost(PATIENCE)
                        .until(() -> ground.client
                                        .pods()
                                        .inNamespace(ground.namespace)
                                        .withName(PRIMARY)
                                        .get()
                                == null);
                traffic.awaitWrites(200);

                // The test kills the leading operator pod before it recreates the Redis pod. So the other operator pod
                // has to restore the roles.
                release.killLeaseHolderAfter(() -> cordon(ground, false));
                assertEquals(1, release.runningPods());
                cluster.recreatePod(PRIMARY);
                maintenances.awaitGone(NODE);

                traffic.awaitWrites(200);
                Traffic.Report report = traffic.stop();
                assertEquals(0, report.lost(), report::toString);
                assertEquals(0, report.stale(), report::toString);
            }
            assertEquals(before, cluster.placement());
            assertEquals(List.of(NODE), created);
            assertEquals(Set.of(), drainable(ground));
            assertEquals(List.of(), maintenances.snapshots());
        }
    }

    @Test
    void each_cordon_creates_one_maintenance_although_two_operator_pods_run() throws IOException {
        try (Ground ground = new Ground();
                RedisCluster cluster = annotatedCluster(ground);
                ChartRelease release =
                        new ChartRelease(ground, "automatic: { cordonSeconds: 0, webhook: { enabled: false } }\n");
                SharedIndexInformer<NodeMaintenance> informer = ground.client
                        .resources(NodeMaintenance.class)
                        .inNamespace(ground.namespace)
                        .inform()) {
            release.install();
            assertEquals(2, release.runningPods());
            List<String> created = createdForNodes(informer);
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            Placement before = cluster.placement();
            for (int start = 1; start <= 5; start++) {
                cordon(ground, true);
                Awaitility.await("start " + start)
                        .atMost(PATIENCE)
                        .until(() -> !drainable(ground).isEmpty());
                cordon(ground, false);
                maintenances.awaitGone(NODE);
                assertEquals(Collections.nCopies(start, NODE), created);
            }
            assertEquals(before, cluster.placement());
            assertEquals(List.of(), maintenances.snapshots());
        }
    }

    private static RedisCluster annotatedCluster(Ground ground) {
        Map<String, String> labels = Map.of("app", "cache");
        ground.client
                .resource(new StatefulSetBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName("cache")
                        .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                        .endMetadata()
                        .withNewSpec()
                        .withReplicas(6)
                        .withNewSelector()
                        .withMatchLabels(labels)
                        .endSelector()
                        .withNewTemplate()
                        .withNewMetadata()
                        .withLabels(labels)
                        .endMetadata()
                        .withNewSpec()
                        .addNewContainer()
                        .withName("server")
                        .withImage("valkey:9.1")
                        .endContainer()
                        .endSpec()
                        .endTemplate()
                        .endSpec()
                        .build())
                .create();
        return RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .name("cache")
                .image("valkey:9.1")
                .primaries(3)
                .replicasPerPrimary(1)
                .layout("worker-1", NODE, "worker-3", "worker-3", "worker-1", NODE)
                .pods(PodController::owned)
                .args("--cluster-node-timeout", "5000", "--save", "3600 1", "--repl-diskless-sync-delay", "0")
                .create();
    }

    /**
     * Returns a live list with the name of each new NodeMaintenance of a whole worker, however briefly the resource
     * exists.
     */
    private static List<String> createdForNodes(SharedIndexInformer<NodeMaintenance> informer) {
        List<String> names = new CopyOnWriteArrayList<>();
        informer.addEventHandler(new ResourceEventHandler<>() {
            @Override
            public void onAdd(NodeMaintenance maintenance) {
                if (maintenance.getSpec().getNodeName() != null) {
                    names.add(maintenance.getMetadata().getName());
                }
            }

            @Override
            public void onUpdate(NodeMaintenance before, NodeMaintenance after) {}

            @Override
            public void onDelete(NodeMaintenance maintenance, boolean finalStateUnknown) {}
        });
        return names;
    }

    /**
     * Waits until both pods have the label {@code drainable}, and checks that no labelled pod owns slots. The label is
     * read before the slots, so a failure proves that the pod served slots while it could be evicted.
     */
    private static void awaitDrainable(Ground ground, RedisCluster cluster) {
        Awaitility.await("the label on the pods of " + NODE)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> {
                            Set<String> labelled = drainable(ground);
                            labelled.forEach(pod -> assertEquals(
                                    List.of(), slots(cluster, pod), pod + " may be evicted while it serves"));
                            return labelled;
                        },
                        Set.of(PRIMARY, REPLICA)::equals);
    }

    private static List<String> slots(RedisCluster cluster, String pod) {
        try (Jedis server = cluster.jedis(pod)) {
            return Placement.parse(server.clusterNodes())
                    .of(server.clusterMyId())
                    .slots();
        }
    }

    private static Set<String> drainable(Ground ground) {
        return ground
                .client
                .pods()
                .inNamespace(ground.namespace)
                .withLabel("redis-maintenance.dev/drainable")
                .list()
                .getItems()
                .stream()
                .map(pod -> pod.getMetadata().getName())
                .collect(Collectors.toSet());
    }

    /** The test's API server has no controller manager, which would write this status. */
    private static void reportBudget(Ground ground, int pods) {
        ground.client
                .policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(ground.namespace)
                .withName("cache-drain")
                .editStatus(budget -> new PodDisruptionBudgetBuilder(budget)
                        .withNewStatus()
                        .withObservedGeneration(budget.getMetadata().getGeneration())
                        .withExpectedPods(pods)
                        .withDesiredHealthy(pods)
                        .withCurrentHealthy(pods)
                        .withDisruptionsAllowed(0)
                        .endStatus()
                        .build());
    }

    /**
     * Tries the eviction once, with a client that does not retry. The default client would repeat a refused eviction
     * for many seconds.
     */
    private static boolean evict(Ground ground, String pod) {
        try (KubernetesClient once = ApiClients.builder()
                .withConfig(new ConfigBuilder(ground.api.config())
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build()) {
            return once.pods().inNamespace(ground.namespace).withName(pod).evict();
        }
    }

    private static void cordon(Ground ground, boolean unschedulable) {
        Ground.edit(ground.client.nodes().withName(NODE), node -> {
            node.getSpec().setUnschedulable(unschedulable);
            return node;
        });
    }
}
