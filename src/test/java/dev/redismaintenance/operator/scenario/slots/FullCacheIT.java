package dev.redismaintenance.operator.scenario.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.AllowKeyLoss;
import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.docs.ShownOutput;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Moves the slots of one of three full primaries without replicas, and checks what clients notice. */
class FullCacheIT {
    private static final String GET =
            "kubectl get rnm cache-1-kernel-patch -o jsonpath='{.status.conditions[?(@.type==\"Ready\")].message}'";
    private Ground ground;
    private Maintenances maintenances;

    @BeforeEach
    void start() {
        ground = new Ground();
        maintenances = new Maintenances(ground.client, ground.namespace);
    }

    @AfterEach
    void stop() {
        ground.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void the_others_take_its_slots_and_evict_and_clients_get_no_errors(String image) throws Exception {
        try (RedisCluster cluster = cluster(image, "allkeys-lru", 40_000_000);
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace)) {
            Placement before = cluster.placement();
            maintenances.on("cache-1-kernel-patch", "cache-1");
            NodeMaintenance refused = maintenances.awaitStalled("cache-1-kernel-patch", Reason.InsufficientCapacity);
            assertTrue(message(refused).contains("set allowKeyLoss"), () -> message(refused));
            assertEquals(before, cluster.placement());
            shown(image, "FullCacheIT refused");

            Traffic traffic = Traffic.on(cluster).opsPerSecond(600).keys(256).start();
            traffic.awaitWrites(200);
            maintenances.edit("cache-1-kernel-patch", spec -> spec.setAllowKeyLoss(AllowKeyLoss.Evict));
            maintenances.awaitReady("cache-1-kernel-patch", Reason.InMaintenance);
            assertTrue(cluster.placement().of(cluster.nodeId("cache-1")).slots().isEmpty());
            assertNoErrors(traffic.stop());

            cluster.recreatePod("cache-1");
            Traffic back = Traffic.on(cluster).opsPerSecond(600).keys(256).start();
            maintenances.delete("cache-1-kernel-patch");
            maintenances.awaitGone("cache-1-kernel-patch");
            back.awaitWrites(200);
            assertNoErrors(back.stop());
            assertEquals(before, cluster.placement());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void who_evicts_nothing_takes_slots_only_without_their_keys(String image) {
        try (RedisCluster cluster = cluster(image, "noeviction", 60_000_000);
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace)) {
            Placement before = cluster.placement();
            maintenances.on("patch", "cache-1", spec -> spec.setAllowKeyLoss(AllowKeyLoss.Evict));
            NodeMaintenance refused = maintenances.awaitStalled("patch", Reason.InsufficientCapacity);
            assertTrue(message(refused).contains("allowKeyLoss: Drop"), () -> message(refused));
            Traffic traffic = Traffic.on(cluster).opsPerSecond(600).keys(256).start();
            traffic.awaitWrites(200);
            maintenances.edit("patch", spec -> spec.setAllowKeyLoss(AllowKeyLoss.Drop));
            maintenances.awaitReady("patch", Reason.InMaintenance);
            assertTrue(cluster.placement().of(cluster.nodeId("cache-1")).slots().isEmpty());
            assertNoErrors(traffic.stop());
            assertTrue(
                    ground.client.v1().events().inNamespace(ground.namespace).list().getItems().stream()
                            .anyMatch(e -> e.getReason().equals("SlotsMoved")
                                    && e.getMessage()
                                            .contains("keys were deleted, because there was no memory for them")),
                    "nobody was told");
            maintenances.delete("patch");
            maintenances.awaitGone("patch");
            assertEquals(before, cluster.placement());
        }
    }

    /**
     * The operator refuses an override of the memory check before it reads the pod's state. The refusal must therefore
     * keep what the status already says about the pod, and must not claim that the pod is missing.
     */
    @ParameterizedTest
    @ValueSource(strings = "valkey:9.1")
    void a_refusal_without_a_look_takes_nothing_back_that_was_said(String image) {
        try (RedisCluster cluster = cluster(image, "noeviction", 100_000);
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace)) {
            maintenances.on("fresh", "cache-2", spec -> spec.setOverrideGates(List.of("CapacityAvailable")));
            Condition closed = ConditionList.find(
                            maintenances.awaitStalled("fresh", Reason.InsufficientCapacity), ConditionType.Closed)
                    .orElseThrow();
            assertEquals(ConditionStatus.Unknown, closed.getStatus());
            assertFalse(closed.getMessage().contains("no pod"), closed::getMessage);
            maintenances.on("patch", "cache-1");
            NodeMaintenance in = maintenances.awaitReady("patch", Reason.InMaintenance);
            maintenances.edit("patch", spec -> spec.setOverrideGates(List.of("CapacityAvailable")));
            NodeMaintenance told = maintenances.awaitStalled("patch", Reason.InsufficientCapacity);
            assertEquals(
                    ConditionList.find(in, ConditionType.Closed).orElseThrow().getMessage(),
                    ConditionList.find(told, ConditionType.Closed).orElseThrow().getMessage());
            assertEquals(in.getStatus().getSnapshot(), told.getStatus().getSnapshot());
            assertEquals(in.getStatus().getSince(), told.getStatus().getSince());
        }
    }

    private static String message(NodeMaintenance m) {
        return ConditionList.find(m, ConditionType.Stalled).orElseThrow().getMessage();
    }

    /** Missing keys do not count as errors. */
    private static void assertNoErrors(Traffic.Report report) {
        assertEquals(0, report.failed(), report::toString);
    }

    private void shown(String image, String what) throws Exception {
        if (image.equals("valkey:9.1")) {
            new ShownOutput("docs/memory.md", ground.api, ground.namespace).check(what, GET);
        }
    }

    private RedisCluster cluster(String image, String policy, long bytes) {
        RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .name("cache")
                .image(image)
                .replicasPerPrimary(0)
                .args(
                        "--cluster-node-timeout",
                        "5000",
                        "--save",
                        "",
                        "--maxmemory",
                        policy.equals("noeviction") ? "32mb" : "12mb",
                        "--maxmemory-policy",
                        policy)
                .create();
        cluster.loadData(bytes);
        if (!policy.equals("noeviction")) {
            cluster.pods().forEach(pod -> assertTrue(evicted(cluster, pod) > 0, pod + " is not full"));
        }
        return cluster;
    }

    private static long evicted(RedisCluster cluster, String pod) {
        try (Jedis jedis = cluster.jedis(pod)) {
            return jedis.info("stats")
                    .lines()
                    .filter(line -> line.startsWith("evicted_keys:"))
                    .mapToLong(line -> Long.parseLong(line.substring(13).strip()))
                    .sum();
        }
    }
}
