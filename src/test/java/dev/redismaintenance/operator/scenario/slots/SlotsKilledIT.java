package dev.redismaintenance.operator.scenario.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.MortalProcess;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientPauseMode;

/**
 * Whoever is killed while slots move, operator, source or target: it all ends as it should, and no acknowledged write is lost. Two transfers are allowed at a time where a server
 * is killed or replaced: one by one, it may be another one's turn.
 */
class SlotsKilledIT {
    private static final String TARGET = "cache-0";
    private static final String SOURCE = "cache-1";
    private Ground ground;
    private Maintenances maintenances;

    @BeforeEach
    void start() {
        ground = new Ground(6);
        maintenances = new Maintenances(ground.client, ground.namespace);
    }

    @AfterEach
    void stop() {
        ground.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void an_operator_that_is_killed_again_and_again_on_the_way_out_and_back(String image) throws Exception {
        try (RedisCluster cluster = cluster(image); Traffic traffic = Traffic.on(cluster).opsPerSecond(500).start()) {
            Placement before = cluster.placement();
            maintenances.on("patch", SOURCE);
            killWhileMoving(Reason.MovingSlots, this::ready);
            try (RunningOperator last = RunningOperator.trustingValkey(ground.account(), ground.namespace)) {
                maintenances.awaitReady("patch", Reason.InMaintenance);
            }
            maintenances.delete("patch");
            killWhileMoving(Reason.TakingSlotsBack, () -> maintenances.get("patch").isEmpty());
            try (RunningOperator last = RunningOperator.trustingValkey(ground.account(), ground.namespace)) {
                maintenances.awaitGone("patch");
            }
            Traffic.Report report = traffic.stop();
            assertNothingLost(report);
            assertEquals(0, report.failed(), report::toString);
            assertEquals(before, cluster.placement());
            assertNoSlotHalfWay(cluster);
        }
    }

    /** The servers go on with it, here for minutes. Redis's target begins it anew within a second when its source is told to cancel. */
    @Test
    void a_task_that_a_killed_operator_has_left_is_ended_when_its_maintenance_is_deleted() throws Exception {
        try (RedisCluster cluster = cluster("redis:8.8")) {
            Placement before = cluster.placement();
            try (Jedis source = cluster.jedis(SOURCE)) {
                source.configSet("rdb-key-save-delay", "10000");
            }
            maintenances.on("patch", SOURCE);
            try (MortalProcess first = new MortalProcess(ground.accountKubeconfig(), ground.namespace, 0)) {
                Awaitility.await("copied").atMost(Duration.ofSeconds(60)).until(() -> migrating(cluster));
            }
            maintenances.delete("patch");
            try (RunningOperator second = RunningOperator.trustingValkey(ground.account(), ground.namespace)) {
                maintenances.awaitGone("patch");
            }
            assertFalse(migrating(cluster));
            assertEquals(before, cluster.placement());
        }
    }

    private static boolean migrating(RedisCluster cluster) {
        try (Jedis source = cluster.jedis(SOURCE)) {
            return !source.clusterInfo().contains("cluster_slot_migration_active_tasks:0");
        }
    }

    /** Two processes, the second killed a little later in the move than the first. The status that the first has left does not count. */
    private void killWhileMoving(Reason reason, BooleanSupplier ended) throws IOException, InterruptedException {
        for (int i = 0; i < 2; i++) {
            Optional<String> left = version();
            BooleanSupplier begun = () -> ended.getAsBoolean() || !version().equals(left) && moving();
            try (MortalProcess process = new MortalProcess(ground.accountKubeconfig(), ground.namespace, 0)) {
                Awaitility.await(reason + " by process " + i).atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(begun::getAsBoolean);
                Thread.sleep(200L * i);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:8.8", "valkey:9.1"})
    void a_target_that_is_killed_in_the_middle_and_comes_back(String image) {
        killedInTheMiddle(image, TARGET, Reason.MovingSlots);
    }

    @Core
    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void a_source_that_is_killed_in_the_middle_and_comes_back(String image) {
        killedInTheMiddle(image, SOURCE, Reason.MovingSlots);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:8.8", "valkey:9.1"})
    void a_primary_that_is_killed_while_it_gives_slots_back_and_comes_back(String image) {
        killedInTheMiddle(image, TARGET, Reason.TakingSlotsBack);
    }

    private void killedInTheMiddle(String image, String victim, Reason when) {
        try (RedisCluster cluster = cluster(image);
                RunningOperator operator = RunningOperator.trustingValkey(ground.account(), ground.namespace);
                Traffic traffic = Traffic.on(cluster).opsPerSecond(500).start()) {
            Placement before = cluster.placement();
            maintenances.on("patch", SOURCE, spec -> spec.setMaxConcurrentMoves(2));
            if (when == Reason.MovingSlots) {
                killWhileMoving(victim);
            }
            maintenances.awaitReady("patch", Reason.InMaintenance);
            maintenances.delete("patch");
            if (when == Reason.TakingSlotsBack) {
                killWhileMoving(victim);
            }
            maintenances.awaitGone("patch");
            traffic.awaitWrites(100);
            assertNothingLost(traffic.stop());
            assertEquals(before, cluster.placement());
            assertNoSlotHalfWay(cluster);
        }
    }

    private void killWhileMoving(String victim) {
        Awaitility.await("moving").atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(this::moving);
        ground.kubelet.kill(ground.namespace + "/" + victim);
        pause(1500);
        ground.kubelet.revive(ground.namespace + "/" + victim);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void a_target_that_somebody_fails_over_in_the_middle(String image) {
        replacedInTheMiddle(image, (cluster, traffic) -> failOver(cluster, "cache-3"), TARGET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void a_source_that_somebody_fails_over_in_the_middle(String image) {
        replacedInTheMiddle(image, (cluster, traffic) -> failOver(cluster, "cache-4"), "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void a_target_that_is_killed_in_the_middle_and_whose_replica_takes_over(String image) {
        replacedInTheMiddle(image, (cluster, traffic) -> killUntilReplaced(cluster, traffic, TARGET, "cache-3"), TARGET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "redis:8.8", "valkey:9.1"})
    void a_source_that_is_killed_in_the_middle_and_whose_replica_takes_over(String image) {
        replacedInTheMiddle(image, (cluster, traffic) -> killUntilReplaced(cluster, traffic, SOURCE, "cache-4"), "");
    }

    /** @param back the pod that somebody gives the role back to afterwards; empty where the maintenance does it */
    private void replacedInTheMiddle(String image, BiConsumer<RedisCluster, Traffic> replace, String back) {
        try (RedisCluster cluster = cluster(image, 1);
                RunningOperator operator = RunningOperator.trustingValkey(ground.account(), ground.namespace)) {
            long keys = cluster.keys();
            Placement before = cluster.placement();
            try (Traffic traffic = Traffic.on(cluster).opsPerSecond(500).start()) {
                maintenances.on("patch", SOURCE, spec -> {
                    spec.setDemoteNode(false);
                    spec.setMaxConcurrentMoves(2);
                });
                Awaitility.await("moving").atMost(Maintenances.LONGEST_MOVE).pollInterval(Duration.ofMillis(20))
                        .until(() -> moving() && (!image.equals("redis:7.0") || importing(cluster)));
                replace.accept(cluster, traffic);
                try (Traffic afterwards = Traffic.on(cluster).opsPerSecond(500).start()) {
                    maintenances.awaitReady("patch", Reason.InMaintenance);
                    maintenances.delete("patch");
                    maintenances.awaitGone("patch");
                    if (!back.isEmpty()) {
                        giveBackAtLast(cluster, back);
                    }
                    afterwards.awaitWrites(100);
                    assertNothingMissing(image, afterwards.stop());
                    afterwards.deleteKeys();
                }
                assertNothingMissing(image, traffic.stop());
                traffic.deleteKeys();
            }
            assertEquals(before, cluster.placement());
            assertNoSlotHalfWay(cluster);
            assertEquals(keys, cluster.keys(), "each key once, and where its slot is");
        }
    }

    /** Key by key the targets take turns, and the other one may be first. */
    private static boolean importing(RedisCluster cluster) {
        try (Jedis target = cluster.jedis(TARGET)) {
            return target.clusterNodes().contains("-<-");
        }
    }

    private static void assertNothingMissing(String image, Traffic.Report report) {
        if (image.equals("redis:7.0")) {
            // a Redis that is promoted knows nothing of slots that are half-way, and answers nil until the operator has finished them
            assertEquals(0, report.missing(), report::toString);
        } else {
            assertNothingLost(report);
        }
    }

    private static void giveBackAtLast(RedisCluster cluster, String pod) {
        cluster.awaitHealthy(Duration.ofSeconds(30));
        Awaitility.await("back again").atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofSeconds(1)).until(() -> {
            giveBack(cluster, pod, "cache-3");
            pause(500);
            return serves(cluster, pod);
        });
    }

    /**
     * Nobody writes until all agree who owns what, since the servers themselves lose writes here (redis 7.0; the first two seen, the
     * third concluded from equal epochs and the servers' code):
     * <ol>
     * <li>a killed primary takes with it what is not copied yet, on a busy machine 0.2 seconds of writes;</li>
     * <li>one that needs more than two seconds to load its data accepts writes again before it hears of its heir, for a second;</li>
     * <li>one that took a slot just before has raised its epoch without a vote, and the heir is elected with the same one. Then the smaller
     * node ID wins, and if that is not the heir's, the writes that it has accepted are gone.</li>
     * </ol>
     */
    private void killUntilReplaced(RedisCluster cluster, Traffic traffic, String victim, String heir) {
        traffic.close();
        try (Jedis paused = cluster.jedis(victim); Jedis follower = cluster.jedis(heir)) {
            paused.clientPause(10_000, ClientPauseMode.WRITE);
            Awaitility.await(heir + " has everything").atMost(Duration.ofSeconds(5)).pollInterval(Duration.ofMillis(1))
                    .until(() -> offset(paused).equals(offset(follower)));
        }
        ground.kubelet.kill(ground.namespace + "/" + victim);
        Awaitility.await(heir + " elected").atMost(Duration.ofSeconds(60)).until(() -> {
            try (Jedis jedis = cluster.jedis(heir)) {
                return jedis.role().get(0).equals("master");
            }
        });
        ground.kubelet.revive(ground.namespace + "/" + victim);
        Awaitility.await(victim + " back").atMost(Duration.ofSeconds(60)).until(() -> cluster.isReady(victim));
        cluster.placement();
    }

    private static String offset(Jedis jedis) {
        return jedis.info("replication").lines().filter(line -> line.startsWith("master_repl_offset:")).findFirst().orElseThrow();
    }

    /**
     * What a person does. A target that has a slot which its replica has not heard of when that takes over stays a primary with that slot alone, and with none when the
     * maintenance has taken it back (redis 7.0, seen in one run of twenty): then it is made a replica first.
     */
    private static void giveBack(RedisCluster cluster, String pod, String heir) {
        try (Jedis jedis = cluster.jedis(pod)) {
            if (jedis.role().get(0).equals("master") && !serves(cluster, pod)) {
                jedis.clusterReplicate(cluster.nodeId(heir));
                return;
            }
        }
        failOver(cluster, pod);
    }

    private static boolean serves(RedisCluster cluster, String pod) {
        return !cluster.placement().of(cluster.nodeId(pod)).slots().isEmpty();
    }

    private static void failOver(RedisCluster cluster, String heir) {
        try (Jedis jedis = cluster.jedis(heir)) {
            if (jedis.role().get(0).equals("slave")) {
                jedis.clusterFailover();
            }
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private Optional<String> version() {
        return maintenances.get("patch").map(m -> m.getMetadata().getResourceVersion());
    }

    private boolean moving() {
        return maintenances.get("patch").map(m -> m.getStatus()).filter(s -> s != null && s.getMove() != null && s.getMove().getTotalBytes() != null).isPresent();
    }

    private boolean ready() {
        return maintenances.get("patch").filter(m -> m.getStatus() != null && !m.getStatus().getConditions().isEmpty())
                .filter(m -> Maintenances.has(m, ConditionType.Ready, ConditionStatus.True, Reason.InMaintenance)).isPresent();
    }

    /** Written to the file before each answer: with everysec a server puts that off while an earlier flush is going on. */
    private RedisCluster cluster(String image) {
        return cluster(image, 0);
    }

    private RedisCluster cluster(String image, int replicas) {
        RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet).namespace(ground.namespace).name("cache").image(image)
                .primaries(3).replicasPerPrimary(replicas)
                .layout("worker-1", "worker-2", "worker-3", "worker-4", "worker-5", "worker-6").args("--cluster-node-timeout", "5000", "--appendonly", "yes", "--appendfsync", "no", "--save", "",
                        "--repl-diskless-sync-delay", "0").create();
        cluster.loadDataForLongMove();
        return cluster;
    }

    private static void assertNothingLost(Traffic.Report report) {
        assertEquals(0, report.lost(), report::toString);
        assertEquals(0, report.stale(), report::toString);
    }

    private static void assertNoSlotHalfWay(RedisCluster cluster) {
        for (String pod : cluster.pods()) {
            try (Jedis jedis = cluster.jedis(pod)) {
                assertFalse(jedis.clusterNodes().contains("["), jedis.clusterNodes());
            }
        }
    }
}
