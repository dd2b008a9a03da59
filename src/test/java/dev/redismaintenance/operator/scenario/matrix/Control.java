package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.scenario.matrix.Cell.Failure;
import dev.redismaintenance.operator.scenario.matrix.Cell.Setup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Runs a failure in a cluster without the operator. The result is the baseline for a {@link Cell}, which is a test case
 * with the same failure during a maintenance. Cells that need the same baseline share one run.
 *
 * @param deleted the pods that are deleted before the failure, one after the other
 * @param victim the server that fails, or empty if the cell tests a load without a failure
 */
record Control(Setup setup, Failure failure, List<String> deleted, Optional<Position> victim) {
    private static final Duration UNDER_LOAD = Duration.ofSeconds(10);

    /**
     * Identifies the failing server by its shard and role, so that the runs with and without the operator lose the same
     * role. The pod name would not do: after a handover, another pod is the primary.
     */
    record Position(int shard, boolean primary) {}

    /**
     * The result of the run without the operator.
     *
     * @param failsOver whether the failing server was a primary with a replica
     */
    record Result(Outcome outcome, boolean failsOver) {}

    Result run(ClusterUnderTraffic trial) {
        if (victim.isEmpty()) {
            Outage.awaitTime(Instant.now().plus(UNDER_LOAD));
            boolean serves = trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY);
            return new Result(Outcome.of(trial, write -> false, serves, serves), false);
        }
        for (String away : deleted) {
            trial.deletePod(away);
            if (setup.replicas() > 0) {
                awaitFailover(trial, trial.shardOf(away));
            }
        }
        String pod = pod(trial, victim.get());
        boolean failsOver = !trial.replicasOf(pod).isEmpty();
        Outage outage = new Outage(trial, failure, pod);
        outage.begin(false);
        boolean during = outage.survived();
        outage.end();
        trial.recreatePods();
        boolean after = trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY);
        return new Result(Outcome.of(trial, outage::atRisk, during, after), failsOver);
    }

    private void awaitFailover(ClusterUnderTraffic trial, int shard) {
        trial.await("a replica has replaced the deleted pod", () -> {
            String primary = trial.primaryOf(shard).orElseThrow();
            return trial.replicasOf(primary).stream()
                            .filter(replica ->
                                    trial.info(replica, "master_link_status").equals("up"))
                            .count()
                    == setup.replicas() - 1;
        });
        if (!trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY)) {
            throw new IllegalStateException("The control does not serve after the deletion of the pod.");
        }
    }

    /**
     * Returns the pod that has this role in this shard, or empty if the shard has no such pod. For example, a shard may
     * have a replica only while a maintenance lends it one.
     */
    private Optional<String> withRole(ClusterUnderTraffic trial, Position position) {
        Optional<String> primary = trial.primaryOf(position.shard());
        return position.primary()
                ? primary
                : primary.flatMap(p -> trial.replicasOf(p).stream().findFirst());
    }

    private String pod(ClusterUnderTraffic trial, Position position) {
        return withRole(trial, position)
                .orElseGet(() -> setup.spares() > 0
                        ? trial.spare()
                        : trial.primaryOf(position.shard()).orElseThrow());
    }
}
