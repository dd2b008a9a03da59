package dev.redismaintenance.operator.scenario.matrix;

import static dev.redismaintenance.operator.scenario.matrix.ClusterUnderTraffic.SOURCE;
import static dev.redismaintenance.operator.scenario.matrix.ClusterUnderTraffic.SOURCE_SHARD;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.operator.scenario.matrix.Cell.Moment;
import dev.redismaintenance.operator.scenario.matrix.Cell.Operator;
import dev.redismaintenance.operator.scenario.matrix.Cell.Way;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import redis.clients.jedis.Jedis;

/**
 * Runs one test case of the failure matrix. It makes a dry run, starts the maintenance, lets a server fail at the
 * chosen moment, and finishes the maintenance.
 */
final class CellRun implements AutoCloseable {
    private static final String NAME = "patch";

    /**
     * The result of one test case of the failure matrix.
     *
     * @param announced the risks of which the operator has warned, both in the dry run and in its last status before
     *     the failure
     * @param unfinished the condition {@code Ready} of a maintenance that did not finish by itself
     * @param returnRefused whether the node in maintenance lacked the memory to take its slots back, so that the test
     *     raised its {@code maxmemory} as the status advised
     */
    record Result(
            Outcome outcome,
            Control control,
            Set<AnnouncedRisk> announced,
            Optional<String> unfinished,
            boolean returnRefused) {}

    private final Cell cell;
    private final ClusterUnderTraffic trial;
    private final Maintenances maintenances;
    private final TransferControl moments;
    private final HeldHandover handover;
    private final OperatorProcess operator;

    CellRun(Ground ground, Cell cell, ClusterUnderTraffic trial) {
        this.cell = cell;
        this.trial = trial;
        this.maintenances = new Maintenances(ground.client, trial.cluster.namespace());
        this.moments = new TransferControl(trial);
        this.handover = new HeldHandover(trial);
        this.operator = new OperatorProcess(ground, trial, handover::around);
    }

    Result run() {
        operator.start();
        maintenances.on(NAME, SOURCE, spec -> {
            spec.setDryRun(true);
            spec.setDemoteNode(cell.way() == Way.SLOTS ? Boolean.FALSE : null);
            spec.setMaxConcurrentMoves(cell.moves());
        });
        trial.await(
                "a plan",
                () -> maintenances
                        .get(NAME)
                        .map(NodeMaintenance::getStatus)
                        .filter(s -> !s.getPlan().isEmpty())
                        .isPresent());
        String dryRun = costs("dry run");
        return cell.failure().isLoad() ? underLoad(dryRun) : withFailure(dryRun);
    }

    private Result underLoad(String dryRun) {
        enter();
        trial.noteMemory();
        boolean during = trial.serves(trial.presentPods(), ClusterUnderTraffic.FAILOVER);
        Set<AnnouncedRisk> announced = AnnouncedRisk.namedIn(
                List.of(dryRun, costs("status")), new AnnouncedRisk.Exposure(SOURCE, true, false, false));
        Optional<String> unfinished = finish();
        boolean refused = unfinished
                .filter(ready -> ready.startsWith(Reason.InsufficientCapacity.name()))
                .isPresent();
        if (refused) {
            trial.note(unfinished.get());
            trial.ask(
                    SOURCE,
                    jedis -> jedis.configSet(
                            "maxmemory", String.valueOf(2 * Long.parseLong(trial.info(SOURCE, "maxmemory")))));
            unfinished = unless("the end", () -> maintenances.get(NAME).isEmpty());
        }
        Outcome outcome = Outcome.of(
                trial, write -> false, during, trial.serves(trial.presentPods(), ClusterUnderTraffic.RECOVERY));
        trial.noteMemory();
        Control control = new Control(cell.setup(), cell.failure(), List.of(), Optional.empty());
        // No server fails in a load test, so the operator's warnings about failures excuse no harm here.
        return new Result(
                outcome,
                control,
                announced.contains(AnnouncedRisk.NO_ROOM_TO_RETURN)
                        ? Set.of(AnnouncedRisk.NO_ROOM_TO_RETURN)
                        : Set.of(),
                unfinished,
                refused);
    }

    private Result withFailure(String dryRun) {
        String target = reachMoment();
        String victim = victim(target);
        // The run without the operator (the control) fails the server with the same shard and role. No slots move in
        // that run. So the node in maintenance is a primary there, even if it has given its slots away here.
        boolean primary = victim.equals(SOURCE) ? !trial.isReplica(victim) : ownsSlots(victim);
        Control.Position position = new Control.Position(trial.shardOf(victim), primary);
        Outage outage = new Outage(trial, cell.failure(), victim);
        Set<AnnouncedRisk> announced =
                new HashSet<>(AnnouncedRisk.namedIn(List.of(dryRun, costs("status")), exposure(victim)));
        BooleanSupplier stillAtMoment = stillAtMoment(target, victim);
        moments.normalCopies();
        boolean holdsHandover = holdsHandover();
        if (cell.operator() == Operator.STOPPED && !holdsHandover && !cell.duringMigration()) {
            operator.close();
        }
        outage.begin(victim.equals(cell.moment() == Moment.RETURN ? target : SOURCE));
        if (cell.operator() == Operator.STOPPED && cell.duringMigration()) {
            operator.close();
        }
        require(stillAtMoment.getAsBoolean(), "the moment had passed when the failure began");
        if (holdsHandover) {
            continueHandover(cell.moment() == Moment.RETURN ? SOURCE : target, victim);
        }

        boolean during = outage.survived();
        if (!during && announced.contains(AnnouncedRisk.OPEN_SLOTS) && failsToCompleteMove(victim)) {
            announced.remove(AnnouncedRisk.OPEN_SLOTS);
        }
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
        List<String> deleted = cell.moment() == Moment.POD_AWAY ? List.of(SOURCE) : List.of();
        Control control = new Control(cell.setup(), cell.failure(), deleted, Optional.of(position));
        return new Result(outcome, control, announced, unfinished, false);
    }

    /**
     * Returns whether writes keep failing because the operator does not complete an interrupted slot migration while
     * the failed server is down. The operator warns of an outage only until it has completed the migration, so the test
     * does not accept a longer one.
     */
    private boolean failsToCompleteMove(String victim) {
        return cell.duringMigration()
                && cell.operator() == Operator.RUNNING
                && cell.setup().replicas() > 0
                && !trial.serves(trial.podsExcept(victim), ClusterUnderTraffic.PATIENCE);
    }

    private boolean ownsSlots(String pod) {
        boolean loading = cell.moment() == Moment.SPARE_COPIES && pod.equals(trial.spare());
        return !loading && trial.slots(pod) > 0;
    }

    private boolean holdsHandover() {
        return cell.moment() == Moment.HANDOVER || (cell.moment() == Moment.RETURN && cell.way() != Way.SLOTS);
    }

    private void continueHandover(String replica, String victim) {
        if (!replica.equals(victim) || cell.failure() == Cell.Failure.CUT_OFF) {
            trial.ask(replica, Jedis::clientUnpause);
        }
        if (cell.operator() == Operator.STOPPED) {
            operator.close();
        }
        handover.release();
    }

    /**
     * Runs the maintenance up to the moment at which a server is to fail. Returns the pod that takes over, or has taken
     * over, from the node in maintenance.
     */
    private String reachMoment() {
        return switch (cell.moment()) {
            case HANDOVER -> {
                handover.arm();
                begin();
                yield awaitHandover(handover.awaitReplica());
            }
            case SPARE_COPIES -> {
                moments.slowCopies();
                begin();
                moments.awaitCopyToSpare();
                yield trial.spare();
            }
            case KEY_BY_KEY, ATOMIC_VALKEY, ATOMIC_REDIS -> migrate(this::begin);
            case READY, THROUGHOUT -> enter();
            case POD_AWAY -> {
                String target = enter();
                trial.deletePod(SOURCE);
                yield target;
            }
            case RETURN -> leave(enter());
            case BETWEEN_FAILOVERS, TWO_READY, TWO_AWAY ->
                throw new IllegalArgumentException(cell + " maintains workers");
        };
    }

    private void begin() {
        maintenances.edit(NAME, spec -> spec.setDryRun(false));
    }

    private String enter() {
        begin();
        trial.await("Ready", () -> isReady(maintenances.get(NAME).orElseThrow()));
        require(trial.slots(SOURCE) == 0, "the source still has slots");
        return switch (cell.way()) {
            case REPLICA -> trial.primaryOf(SOURCE_SHARD).orElseThrow();
            case SPARE -> {
                require(trial.ask(trial.spare(), Jedis::dbSize) > 0, "the spare was not used");
                yield trial.spare();
            }
            case SLOTS -> trial.primaryOf(0).orElseThrow();
        };
    }

    private String leave(String target) {
        if (cell.way() == Way.SLOTS) {
            return migrate(() -> maintenances.delete(NAME));
        }
        handover.arm();
        maintenances.delete(NAME);
        require(awaitHandover(handover.awaitReplica()).equals(SOURCE), "the shard does not return to the source");
        return target;
    }

    private String awaitHandover(String replica) {
        trial.await(
                "the primary waits for " + replica,
                () -> trial.log(replica).contains("Received replication offset for paused"));
        return replica;
    }

    private String migrate(Runnable start) {
        if (cell.operator() == Operator.STOPPED) {
            operator.startKillable();
        }
        if (cell.setup().slotMethod() != Moment.KEY_BY_KEY) {
            moments.slowCopies();
        }
        int before = trial.slots(SOURCE);
        start.run();
        return moments.awaitMigration(before);
    }

    private String victim(String target) {
        return switch (cell.victim()) {
            case SOURCE -> SOURCE;
            case TARGET -> target;
            case OTHER_COPY -> otherCopy(target);
            case OTHER_PRIMARY ->
                trial.primaryOf(trial.shardOf(target) == 2 ? 0 : 2).orElseThrow();
            case NOBODY -> throw new IllegalArgumentException(cell + " has no victim");
        };
    }

    /**
     * Returns another pod in the shard of {@code target}, which takes over from the node in maintenance. The result is
     * neither of these two. A primary is preferred, because its failure matters more.
     */
    private String otherCopy(String target) {
        List<String> copies = trial.podsOf(trial.shardOf(target)).stream()
                .filter(pod -> !pod.equals(SOURCE) && !pod.equals(target))
                .toList();
        return copies.stream().filter(pod -> trial.slots(pod) > 0).findFirst().orElseGet(() -> copies.get(0));
    }

    /**
     * Returns a check that the failure has hit the intended moment, for example that the slots are still moving. The
     * check runs just after the failure, so it must not ask the failed server.
     */
    private BooleanSupplier stillAtMoment(String target, String victim) {
        if (holdsHandover()) {
            String replica = cell.moment() == Moment.RETURN ? SOURCE : target;
            return nodeSeen(replica, victim, node -> !node.primary());
        }
        if (cell.duringMigration()) {
            List<String> atEnd = cell.moment() == Moment.RETURN ? List.of(trial.slotsOfSource()) : List.of();
            return nodeSeen(SOURCE, victim, node -> !node.slots().equals(atEnd));
        }
        return () -> cell.moment() != Moment.SPARE_COPIES
                || !trial.log(trial.spare()).contains("Finished with success");
    }

    private BooleanSupplier nodeSeen(String pod, String victim, Predicate<Placement.Position> expected) {
        String id = trial.nodeId(pod);
        // The test asks a server of another shard, because the source of a migration answers nothing while it waits for
        // a failed target.
        String witness = trial.podsExcept(victim).stream()
                .filter(other -> trial.shardOf(other) != SOURCE_SHARD)
                .reduce((first, second) -> second)
                .orElseThrow();
        return () -> expected.test(
                Placement.parse(trial.ask(witness, Jedis::clusterNodes)).of(id));
    }

    /**
     * Lets the maintenance reach Ready and then ends it, because the steps after a failure could lose data too. Returns
     * the condition of a maintenance that does not finish.
     */
    private Optional<String> finish() {
        Optional<String> notReady = Optional.empty();
        if (cell.moment() != Moment.RETURN) {
            notReady = unless(
                    "Ready", () -> maintenances.get(NAME).filter(this::isReady).isPresent());
            maintenances.delete(NAME);
        }
        Optional<String> notEnded = unless(
                        "the end", () -> maintenances.get(NAME).isEmpty() || lacksRoom())
                .or(this::readyCondition);
        return notEnded.isPresent() ? notEnded : notReady;
    }

    private boolean isReady(NodeMaintenance maintenance) {
        return Maintenances.has(maintenance, ConditionType.Ready, ConditionStatus.True, Reason.InMaintenance);
    }

    private Optional<String> unless(String what, BooleanSupplier reached) {
        try {
            Waiting.untilNothing(
                    what,
                    ClusterUnderTraffic.PATIENCE,
                    () -> reached.getAsBoolean() ? Optional.empty() : Optional.of("not reached"));
            return Optional.empty();
        } catch (IllegalStateException e) {
            trial.note(e.getMessage());
            return readyCondition();
        }
    }

    private Optional<String> readyCondition() {
        return maintenances
                .condition(NAME, ConditionType.Ready)
                .map(ready -> ready.getReason() + ": " + ready.getMessage());
    }

    private boolean lacksRoom() {
        return cell.failure() == Cell.Failure.NEAR_MEMORY_LIMIT
                && readyCondition()
                        .filter(ready -> ready.startsWith(Reason.InsufficientCapacity.name()))
                        .isPresent();
    }

    private String costs(String where) {
        String message = maintenances
                .condition(NAME, ConditionType.ReducedRedundancy)
                .map(Condition::getMessage)
                .orElse("");
        trial.note("costs in the " + where + ": " + message);
        return message;
    }

    private AnnouncedRisk.Exposure exposure(String victim) {
        boolean away = cell.moment() == Moment.POD_AWAY;
        return new AnnouncedRisk.Exposure(victim, ownsSlots(victim), away || trial.slots(SOURCE) == 0, away);
    }

    static void require(boolean seen, String otherwise) {
        if (!seen) {
            throw new IllegalStateException("The cell did not run as described: " + otherwise + ".");
        }
    }

    @Override
    public void close() {
        handover.release();
        operator.close();
    }
}
