package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Machine after machine is patched, and the next maintenance begins before the last one has ended. */
class OverlapIT {
    private Ground ground;

    @BeforeEach
    void start() {
        ground = new Ground(9);
    }

    @AfterEach
    void stop() {
        ground.close();
    }

    @Test
    void a_stand_in_that_goes_into_maintenance_itself_does_not_keep_the_shard_when_the_first_one_ends_before_it() {
        String image = "valkey:9.1";
        try (RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet).namespace(ground.namespace).name("cache").image(image)
                .primaries(3).replicasPerPrimary(2).layout(IntStream.rangeClosed(1, 9).mapToObj(i -> "worker-" + i).toArray(String[]::new))
                .args("--cluster-node-timeout", "5000").withoutFullCoverage().create();
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace); Traffic traffic = Traffic.on(cluster).start()) {
            Placement before = cluster.placement();
            List<String> shard = before.of(cluster.nodeId("cache-1")).slots();
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            maintenances.on("first", "cache-1");
            maintenances.awaitReady("first", Reason.InMaintenance);
            String standIn = owner(cluster, shard);
            assertNotEquals("cache-1", standIn);
            maintenances.on("second", standIn);
            maintenances.awaitReady("second", Reason.InMaintenance);
            assertNotEquals(standIn, owner(cluster, shard));
            maintenances.delete("first");
            maintenances.awaitGone("first");
            assertEquals("cache-1", owner(cluster, shard));
            maintenances.delete("second");
            maintenances.awaitGone("second");
            traffic.awaitWrites(200);
            Traffic.Report report = traffic.stop();
            assertEquals(0, report.lost() + report.stale() + report.failed(), report::toString);
            assertEquals(before, cluster.placement());
        }
    }

    @Test
    void a_replica_that_was_borrowed_for_a_borrowed_one_returns_when_both_maintenances_end_together() {
        try (RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet).namespace(ground.namespace).name("cache")
                .image("valkey:9.1").primaries(3).replicasPerPrimary(2)
                .layout(IntStream.rangeClosed(1, 9).mapToObj(i -> "worker-" + i).toArray(String[]::new))
                .args("--repl-diskless-sync-delay", "0").create();
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace)) {
            Placement before = cluster.placement();
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            maintenances.on("first", "cache-3", spec -> spec.setEvictHaReplica(true));
            maintenances.awaitReady("first", Reason.InMaintenance);
            maintenances.on("second", moved(cluster, before).stream().filter(pod -> !pod.equals("cache-3")).findFirst().orElseThrow(),
                    spec -> spec.setEvictHaReplica(true));
            maintenances.awaitReady("second", Reason.InMaintenance);
            assertEquals(3, moved(cluster, before).size(), operator.steps()::toString);

            List.of("first", "second").forEach(maintenances::delete);
            List.of("first", "second").forEach(maintenances::awaitGone);

            assertEquals(before, cluster.placement());
        }
    }

    private static List<String> moved(RedisCluster cluster, Placement before) {
        Placement now = cluster.placement();
        return cluster.pods().stream().filter(pod -> !now.of(cluster.nodeId(pod)).equals(before.of(cluster.nodeId(pod)))).toList();
    }

    private static String owner(RedisCluster cluster, List<String> shard) {
        return cluster.pods().stream().filter(pod -> cluster.placement().of(cluster.nodeId(pod)).slots().equals(shard)).findFirst().orElseThrow();
    }
}
