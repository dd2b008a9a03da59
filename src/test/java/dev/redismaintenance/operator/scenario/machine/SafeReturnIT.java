package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.PodController;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.kubernetes.pod.AtRiskLabel;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tools.demo.OperatorProcess;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the operator assigns the roles when a worker's maintenance ends, with real servers. Each worker begins with
 * a primary and a replica of another shard.
 */
class SafeReturnIT {
    private static final Duration BOUND = Duration.ofSeconds(90);

    private final HttpClient http = HttpClient.newHttpClient();
    private Ground ground;
    private RedisCluster cluster;
    private Maintenances maintenances;

    @BeforeEach
    void start() {
        ground = new Ground();
        maintenances = new Maintenances(ground.client, ground.namespace);
        cluster = RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .name("cache")
                .image("valkey:9.1")
                .primaries(3)
                .replicasPerPrimary(1)
                .layout("worker-1", "worker-2", "worker-3", "worker-2", "worker-3", "worker-1")
                .pods(PodController::owned)
                .args("--cluster-node-timeout", "5000", "--save", "3600 1", "--repl-diskless-sync-delay", "0")
                .create();
    }

    @AfterEach
    void stop() {
        try (Ground closed = ground) {
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    @Test
    void failovers_spread_the_primaries_and_the_remaining_risk_is_reported_across_a_restart_until_it_ends()
            throws Exception {
        assertTrue(OperatorProcess.available(), "the operator is not packaged: mvn package");
        try (OperatorProcess first = startOperator();
                Traffic traffic = Traffic.on(cluster).opsPerSecond(200).start()) {
            awaitMetric(first, List.of());
            maintenances.on("patch", null, spec -> {
                spec.setNodeName("worker-1");
                spec.setEvictPods(EvictPods.Never);
            });
            maintenances.awaitReady("patch", Reason.InMaintenance);
            // cache-0 returns on the worker that has the other copy of its shard, and another shard's primary.
            move("cache-0", "worker-2");
            maintenances.delete("patch");
            maintenances.awaitGone("patch");
            traffic.awaitWrites(200);
            Traffic.Report report = traffic.stop();
            assertEquals(0, report.lost() + report.stale(), report::toString);
        }
        Placement placement = cluster.placement();
        assertEquals(
                List.of("cache-0", "cache-4", "cache-5"),
                cluster.pods().stream()
                        .filter(pod ->
                                !placement.of(cluster.nodeId(pod)).slots().isEmpty())
                        .toList());
        List<Event> events = ground.client
                .v1()
                .events()
                .inNamespace(ground.namespace)
                .withField("involvedObject.kind", "StatefulSet")
                .list()
                .getItems();
        assertEquals(
                List.of("Warning PlacementAtRisk cache"),
                events.stream()
                        .map(e -> e.getType() + " " + e.getReason() + " "
                                + e.getInvolvedObject().getName())
                        .toList());
        assertEquals(List.of("cache-0", "cache-3"), labelled());

        try (OperatorProcess second = startOperator()) {
            awaitMetric(
                    second,
                    List.of(Metric.PLACEMENT_AT_RISK.text() + "{namespace=\"" + ground.namespace
                            + "\",target=\"node/worker-2\"} 1.0"));
            move("cache-3", "worker-1");
            awaitMetric(second, List.of());
            assertEquals(List.of(), labelled());
        }
    }

    @Test
    void after_a_deletion_in_the_foreground_the_pods_are_back_on_their_worker() {
        try (PodController controller = new PodController(ground.client, ground.namespace, Integer.MAX_VALUE);
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace)) {
            Placement before = cluster.placement();
            maintenances.on("patch", null, spec -> {
                spec.setNodeName("worker-1");
                spec.setEvictPods(EvictPods.Always);
            });
            maintenances.awaitReady("patch", Reason.InMaintenance);
            Awaitility.await("the pods run elsewhere")
                    .atMost(BOUND)
                    .ignoreExceptions()
                    .until(() -> cluster.isReady("cache-0")
                            && cluster.isReady("cache-5")
                            && podsOn("worker-1").isEmpty());

            NonNamespaceOperation<NodeMaintenance, ?, Resource<NodeMaintenance>> resources =
                    ground.client.resources(NodeMaintenance.class).inNamespace(ground.namespace);
            resources
                    .withName("patch")
                    .withPropagationPolicy(DeletionPropagation.FOREGROUND)
                    .delete();
            // The test acts as the garbage collector, which deletes the dependents and then removes its finalizer from
            // the owner. The collector does not wait, because no dependent blocks the deletion of its owner.
            List.of("patch-cache-0", "patch-cache-5").forEach(maintenances::delete);
            Ground.edit(resources.withName("patch"), owner -> {
                assertTrue(owner.removeFinalizer("foregroundDeletion"));
                return owner;
            });
            maintenances.awaitGone("patch");

            assertEquals(List.of("cache-0", "cache-5"), podsOn("worker-1"));
            assertEquals(before, cluster.placement());
            assertEquals(List.of(), maintenances.snapshots());
        }
    }

    private OperatorProcess startOperator() throws IOException {
        return OperatorProcess.start(ground.accountKubeconfig(), ground.namespace);
    }

    private void move(String name, String worker) {
        Pod pod = ground.client
                .pods()
                .inNamespace(ground.namespace)
                .withName(name)
                .get();
        cluster.deletePod(name);
        ground.client
                .resource(PodController.owned(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName(name)
                        .withLabels(Map.of("app", "cache"))
                        .endMetadata()
                        .withSpec(pod.getSpec())
                        .editSpec()
                        .withNodeName(worker)
                        .endSpec()
                        .build()))
                .create();
        Awaitility.await(name + " is ready").atMost(BOUND).until(() -> cluster.isReady(name));
    }

    private List<String> podsOn(String worker) {
        return names(ground.client
                .pods()
                .inNamespace(ground.namespace)
                .withField("spec.nodeName", worker)
                .list()
                .getItems());
    }

    private List<String> labelled() {
        return names(ground.client
                .pods()
                .inNamespace(ground.namespace)
                .withLabel(AtRiskLabel.NAME)
                .list()
                .getItems());
    }

    private static List<String> names(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getName()).sorted().toList();
    }

    private void awaitMetric(OperatorProcess operator, List<String> lines) throws IOException, InterruptedException {
        assertTrue(operator.awaitStarted(), "the operator has ended");
        Awaitility.await("listening").atMost(BOUND).until(() -> operator.http().isPresent());
        HttpRequest request = HttpRequest.newBuilder(
                        operator.http().orElseThrow().resolve("/q/metrics"))
                .header("Accept", "text/plain")
                .build();
        Awaitility.await("the metric")
                .atMost(BOUND)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertEquals(
                        lines,
                        http.send(request, HttpResponse.BodyHandlers.ofString())
                                .body()
                                .lines()
                                .filter(line -> line.startsWith(Metric.PLACEMENT_AT_RISK.text()))
                                .map(line -> line.replace(",}", "}"))
                                .toList()));
    }
}
