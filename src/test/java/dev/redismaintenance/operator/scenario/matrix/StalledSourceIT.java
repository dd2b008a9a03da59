package dev.redismaintenance.operator.scenario.matrix;

import static dev.redismaintenance.operator.scenario.matrix.ClusterUnderTraffic.SOURCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Servers;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an operator that starts while a primary is frozen in the middle of migrating its slots away.
 * {@link FailureMatrix} does not cover this, because there the operator never starts during a failure.
 */
class StalledSourceIT {
    private final Cell cell = Cell.parse("atomic-redis slots source frozen stopped aof 1 3 redis:8.8 1");

    @Test
    void a_new_operator_cancels_the_task_before_the_replaced_source_can_hand_over_old_data(@TempDir Path logs) {
        Servers.installed(cell.setup().image());
        try (Ground ground = new Ground(ClusterUnderTraffic.MACHINES);
                ClusterUnderTraffic trial = new ClusterUnderTraffic(ground, cell.setup(), cell.failure(), logs);
                OperatorProcess operator = new OperatorProcess(ground, trial, UnaryOperator.identity())) {
            TransferControl moments = new TransferControl(trial);
            Outage outage = new Outage(trial, cell.failure(), SOURCE);
            operator.startKillable();
            moments.slowCopies();
            new Maintenances(ground.client, trial.cluster.namespace())
                    .on("patch", SOURCE, spec -> spec.setDemoteNode(false));
            String target = moments.awaitMigration(trial.slots(SOURCE));
            moments.normalCopies();
            outage.begin(true);
            operator.close();
            assertTrue(outage.survived(), "the replica takes over");
            assertTrue(moments.migrates(target), "the target still waits for the old source");

            operator.start();
            trial.await("the task is cancelled", () -> trial.log(target).contains("user request"));
            outage.end();
            trial.await("the old source follows its successor", () -> trial.isReplica(SOURCE));
            Outage.awaitTime(Instant.now().plus(Outage.UNAWARE));

            assertTrue(trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY));
            Outcome outcome = Outcome.of(trial, outage::atRisk, true, true);
            assertEquals(List.of(), outcome.lostWrites());
            assertEquals(Set.of(), outcome.lostKeys());
        }
    }
}
