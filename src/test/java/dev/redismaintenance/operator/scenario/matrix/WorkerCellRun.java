package dev.redismaintenance.operator.scenario.matrix;

import static dev.redismaintenance.operator.scenario.matrix.CellRun.require;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.operator.scenario.matrix.Cell.Moment;
import dev.redismaintenance.operator.scenario.matrix.Cell.Operator;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Runs a failure test in which the workers of two primaries go into maintenance. Each maintenance has the name of its
 * worker.
 */
final class WorkerCellRun implements AutoCloseable {
    private static final List<String> SOURCES = List.of(ClusterUnderTraffic.SOURCE, "cache-2");

    private final Cell cell;
    private final ClusterUnderTraffic trial;
    private final List<String> workers;
    private final Maintenances maintenances;
    private final HeldSecondFailover failover;
    private final OperatorProcess operator;

    WorkerCellRun(Ground ground, Cell cell, ClusterUnderTraffic trial, List<String> workers) {
        this.cell = cell;
        this.trial = trial;
        this.workers = workers;
        this.maintenances = new Maintenances(ground.client, trial.cluster.namespace());
        this.failover = new HeldSecondFailover(trial);
        this.operator = new OperatorProcess(
                ground, trial, cell.moment() == Moment.BETWEEN_FAILOVERS ? failover::around : UnaryOperator.identity());
    }

    CellRun.Result run() {
        operator.start();
        workers.forEach(worker -> maintenances.on(worker, null, spec -> {
            spec.setNodeName(worker);
            // Keep the operator from moving replicas between shards. The run without the operator must be able to fail
            // a server with the same shard and role.
            spec.setEvictHaReplica(false);
        }));
        String victim = cell.moment() == Moment.BETWEEN_FAILOVERS ? victimBetweenFailovers() : victimAfterRelease();
        Control.Position position = new Control.Position(trial.shardOf(victim), !trial.isReplica(victim));
        Outage outage = new Outage(trial, cell.failure(), victim);
        if (cell.operator() == Operator.STOPPED) {
            operator.close();
            failover.drop();
        }
        if (cell.moment() == Moment.BETWEEN_FAILOVERS) {
            require(primariesAmongSources() == 1, "the moment had passed when the failure began");
        }
        outage.begin(false);
        failover.release();

        boolean during = outage.survived();
        outage.end();
        trial.recreatePods();
        boolean after = trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY);
        if (after && cell.operator() == Operator.STOPPED) {
            trial.readKeys();
        }
        operator.start();
        Optional<String> unfinished = finish();
        Outcome outcome = Outcome.of(
                trial,
                outage::atRisk,
                during,
                after && trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY));
        List<String> deleted = cell.moment() == Moment.TWO_AWAY ? SOURCES : List.of();
        Control control = new Control(cell.setup(), cell.failure(), deleted, Optional.of(position));
        return new CellRun.Result(outcome, control, Set.of(), unfinished, false);
    }

    private String victimBetweenFailovers() {
        HeldSecondFailover.Replicas replicas = failover.await();
        require(!trial.isReplica(replicas.first()), "the first failover is not complete");
        trial.await("the first source is a replica", () -> primariesAmongSources() == 1);
        return switch (cell.victim()) {
            case SOURCE -> trial.primaryOf(trial.shardOf(replicas.second())).orElseThrow();
            case TARGET -> replicas.first();
            case OTHER_COPY -> replicas.second();
            case OTHER_PRIMARY -> trial.primaryOf(0).orElseThrow();
            case NOBODY -> throw new IllegalArgumentException(cell + " has no victim");
        };
    }

    private String victimAfterRelease() {
        trial.await("both workers are Ready", () -> workers.stream().allMatch(this::isReady));
        require(primariesAmongSources() == 0, "a source is still a primary");
        if (cell.moment() == Moment.TWO_AWAY) {
            SOURCES.forEach(trial::deletePod);
        }
        String target = trial.primaryOf(ClusterUnderTraffic.SOURCE_SHARD).orElseThrow();
        return switch (cell.victim()) {
            case SOURCE -> ClusterUnderTraffic.SOURCE;
            case TARGET -> target;
            case OTHER_COPY ->
                trial.replicasOf(target).stream()
                        .filter(pod -> !SOURCES.contains(pod))
                        .findFirst()
                        .orElseThrow();
            case OTHER_PRIMARY -> trial.primaryOf(0).orElseThrow();
            case NOBODY -> throw new IllegalArgumentException(cell + " has no victim");
        };
    }

    private long primariesAmongSources() {
        return SOURCES.stream().filter(pod -> !trial.isReplica(pod)).count();
    }

    /**
     * Lets the maintenances reach Ready, and then ends them. Returns the conditions of the maintenances that do not
     * finish.
     */
    private Optional<String> finish() {
        Optional<String> notReady = unlessAll("Ready", this::isReady);
        workers.forEach(maintenances::delete);
        return unlessAll("the end", worker -> maintenances.get(worker).isEmpty())
                .or(() -> notReady);
    }

    private boolean isReady(String worker) {
        return maintenances
                .get(worker)
                .filter(m -> m.getStatus() != null
                        && Maintenances.has(m, ConditionType.Ready, ConditionStatus.True, Reason.InMaintenance))
                .isPresent();
    }

    private Optional<String> unlessAll(String what, Predicate<String> reached) {
        try {
            Waiting.untilNothing(
                    what,
                    ClusterUnderTraffic.PATIENCE,
                    () -> workers.stream().filter(reached.negate()).findFirst());
            return Optional.empty();
        } catch (IllegalStateException e) {
            trial.note(e.getMessage());
            return Optional.of(workers.stream()
                    .flatMap(worker -> maintenances.condition(worker, ConditionType.Ready).stream())
                    .map(ready -> ready.getReason() + ": " + ready.getMessage())
                    .collect(Collectors.joining("; ")));
        }
    }

    @Override
    public void close() {
        failover.drop();
        operator.close();
    }
}
