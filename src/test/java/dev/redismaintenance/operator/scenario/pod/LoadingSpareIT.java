package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a maintenance that attaches a spare node to a shard as a temporary replica, when the full sync takes seconds.
 * The operator must wait for the sync, and must detach the spare again if the maintenance ends meanwhile.
 */
class LoadingSpareIT {
    private final Ground ground = new Ground();
    private final Maintenances maintenances = new Maintenances(ground.client, ground.namespace);

    @AfterEach
    void stop() {
        ground.close();
    }

    /**
     * While Redis loads the copy, it answers only LOADING. The other nodes therefore learn late which primary the spare
     * replicates.
     */
    @ParameterizedTest
    @CsvSource({"redis:7.0, disabled", "valkey:9.1, on-empty-db"})
    void a_spare_that_loads_its_copy_for_seconds_is_waited_for(String image, String load) {
        try (RedisCluster cluster = cluster(image, load);
                RunningOperator operator = new RunningOperator(ground.client, ground.namespace);
                Traffic traffic = Traffic.on(cluster).start()) {
            Placement before = cluster.placement();
            traffic.awaitWrites(100);
            maintenances.on("patch", "cache-1");
            awaitLoading();
            maintenances.awaitReady("patch", Reason.InMaintenance);
            assertEquals(
                    before.of(cluster.nodeId("cache-1")).slots(),
                    cluster.placement().of(cluster.nodeId("cache-3")).slots(),
                    "no slot went elsewhere");
            maintenances.delete("patch");
            maintenances.awaitGone("patch");
            traffic.awaitWrites(100);
            Traffic.Report report = traffic.stop();
            assertEquals(0, report.lost() + report.stale() + report.failed(), report::toString);
            assertEquals(before, cluster.placement());
        }
    }

    @ParameterizedTest
    @CsvSource({"redis:8.0, on-empty-db", "valkey:8.1, disabled"})
    void deleted_while_the_spare_loads_all_is_as_before(String image, String load) {
        try (RedisCluster cluster = cluster(image, load);
                RunningOperator operator = new RunningOperator(ground.client, ground.namespace)) {
            Placement before = cluster.placement();
            maintenances.on("patch", "cache-1");
            awaitLoading();
            maintenances.delete("patch");
            maintenances.awaitGone("patch");
            assertEquals(before, cluster.placement());
        }
    }

    private void awaitLoading() {
        maintenances.await(
                "patch",
                "a spare that loads",
                m -> m.getStatus().getConditions().stream()
                                .anyMatch(c -> c.getMessage().startsWith("cache-3 "))
                        && Maintenances.has(
                                m, ConditionType.Reconciling, ConditionStatus.True, Reason.WaitingForReplica));
    }

    /** @param load how the spare loads the copy: from a file, or from the socket */
    private RedisCluster cluster(String image, String load) {
        RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                .namespace(ground.namespace)
                .name("cache")
                .image(image)
                .primaries(3)
                .replicasPerPrimary(0)
                .spares(1)
                .withoutFullCoverage()
                .args(
                        "--cluster-node-timeout",
                        "5000",
                        "--save",
                        "",
                        "--repl-diskless-load",
                        load,
                        "--key-load-delay",
                        "3000",
                        "--loading-process-events-interval-bytes",
                        "1024")
                .create();
        cluster.loadData(5_000_000);
        return cluster;
    }
}
