package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.operator.loop.ReconciliationListener;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates a random cluster with drains and faults from a seed, and runs that test case twice. The first run has the
 * operator, and each {@link Oracle} checks its rules in it. The second run, called the control, has no operator, and
 * shows what the same events cost without it.
 */
public final class GeneratedCase {
    /** The seconds within which a replica has replaced a crashed primary. */
    private static final int SETTLED = 15;

    /**
     * The seconds without progress after which a case counts as stuck. The operator itself waits at most two minutes
     * before it acts on a request.
     */
    private static final int STANDSTILL = 150;

    private static final int MOST_STANDSTILLS = 8;
    private static final int LONGEST_RUN = 2000;

    /**
     * The time in which all maintenances must end. After a cancelled drain, the operator may keep the maintenance for
     * up to 15 minutes after the last eviction request.
     */
    private static final Duration LONGEST_END = Duration.ofMinutes(30);

    private static final int REST = 20;
    /**
     * Only seeds from this value on generate pod deletions. Lower seeds that reproduce past bugs thus keep generating
     * the same test cases.
     */
    private static final long FIRST_SEED_WITH_DELETIONS = 2_000_000;

    /**
     * Only seeds from this value on generate clusters with the annotation {@code placement}. Lower seeds that reproduce
     * past bugs thus keep generating the same test cases.
     */
    private static final long FIRST_SEED_WITH_REPAIR = 3_000_000;

    /**
     * The seconds that the operator may take to spread primaries and replicas over the workers. It waits five minutes
     * before it uses a spare node, and each further change takes seconds.
     */
    private static final int LONGEST_REPAIR = 500;

    private final CaseRun run;
    private final Map<String, String> placements = new TreeMap<>();
    private final int restBeforeEvents;
    private final RepairIsSafe repairs;
    private final RestartPlacementReplay deleted;
    private boolean repairing;
    private final RandomChoices events;
    private final boolean withDeletions;
    private final WebhookAnswerLog refusals;
    private final Administrator administrator;
    private final VerdictIsTrue verdicts;
    private final OutageIsShown outages;
    private List<Oracle> oracles;
    private Optional<ProtectionReports> reports = Optional.empty();
    private final Map<String, List<String>> nodeIds = new HashMap<>();

    private final Set<String> evictedByOperator = new HashSet<>();
    private final Map<String, Integer> lostAtComparison = new HashMap<>();
    private int comparedAfter = -1;
    private int progress;
    private int progressAt;

    private GeneratedCase(long seed, boolean withOperator) {
        RandomChoices dice = new RandomChoices(seed);
        run = LayoutGenerator.draw(dice.part(), seed >= FIRST_SEED_WITH_REPAIR);
        events = dice.part();
        RandomChoices ofRepair = dice.part();
        if (seed >= FIRST_SEED_WITH_REPAIR) {
            run.withShards()
                    .forEach(cluster -> placements.put(
                            cluster.name, ofRepair.any(List.of("keep", "failover", "repair", "repair", "repair"))));
        }
        // The operator begins to repair a bad placement after 20 seconds. This random pause makes the first drains and
        // faults often coincide with that repair.
        restBeforeEvents = placements.isEmpty() ? 0 : ofRepair.between(0, 30);
        repairs = new RepairIsSafe(run);
        deleted = new RestartPlacementReplay(run);
        run.namespace.watchedBy(new ReconciliationListener() {
            @Override
            public void decided(NodeMaintenance resource, Decision decision) {
                repairing = false;
            }

            @Override
            public void repairStep(Step step) {
                repairing = true;
            }
        });
        withDeletions = seed >= FIRST_SEED_WITH_DELETIONS;
        run.withOperator = withOperator;
        refusals = new WebhookAnswerLog(run);
        administrator = new Administrator(run, refusals);
        verdicts = new VerdictIsTrue(run);
        outages = new OutageIsShown(run);
        oracles = withOperator
                ? List.of(
                        new Invariants(run),
                        new NeededPodStays(run, refusals),
                        new SafePodGoes(run, refusals),
                        new NoNeedlessCopies(run, refusals),
                        new OwnersLayoutStays(run),
                        new StatusIsTrue(run),
                        new MessagesAreClear(run, refusals),
                        verdicts,
                        outages,
                        repairs,
                        deleted,
                        administrator)
                : List.of();
        if (!withOperator) {
            run.namespace.removeOperator();
        }
        run.namespace.checkWith(() -> {
            repairing = false;
            oracles.forEach(Oracle::afterStep);
        });
        run.namespace.pods.scheduler().beforeEviction(this::stops);
        run.clusters.forEach(cluster -> cluster.servers.onCall(call -> called(cluster, call)));
    }

    public static Findings run(long seed) {
        GeneratedCase ours = new GeneratedCase(seed, true);
        GeneratedCase control = new GeneratedCase(seed, false);
        try {
            boolean ended = ours.play(() -> ours.run.firstRequestOverAfter().isPresent());
            int granted = ours.run.firstRequestOverAfter().orElse(0);
            ours.deleted.repeatIn(control.run);
            control.comparedAfter = ours.run.secondsOfEvents();
            control.play(() -> control.run.secondsOfEvents() >= granted);
            ours.compareWith(control, ended);
            if (ended) {
                ours.followAdvice();
            }
        } catch (AssertionError | RuntimeException e) {
            ours.run.findings.violated(
                    Rule.INVARIANTS,
                    e + " at " + Stream.of(e.getStackTrace()).limit(6).toList());
        }
        return ours.run.findings;
    }

    /** It comes last, because the control has no verdict, and so cannot follow the same advice. */
    private void followAdvice() {
        ProtectionReports all = reports.orElseThrow();
        if (placements.isEmpty()) {
            all.inEachProcess();
        }
        oracles = List.of(outages);
        run.withShards().forEach(cluster -> new AdviceFollower(run, cluster, all, this::second).follow());
    }

    private void stops(String pod) {
        TrueCluster cluster = run.clusterOf(pod);
        run.story.tell(pod + " stops");
        if (!cluster.volumes.keepsNodeId()
                && (run.isForcing() || !cluster.servers.up(pod) || run.workloads.crashes(pod))) {
            cluster.lostFiles.add(pod);
        }
        if (cluster.volumes == Volumes.HOST_PATH) {
            evictedByOperator.remove(pod);
            if (!run.isForcing() && !refusals.wasJustAdmitted(pod)) {
                evictedByOperator.add(pod);
            }
        }
        if (!run.isForcing()) {
            oracles.forEach(oracle -> oracle.beforeStop(cluster, pod));
        }
    }

    private void called(TrueCluster cluster, Call call) {
        if (call.changes()) {
            cluster.podAt(call.host())
                    .ifPresent(pod -> oracles.forEach(oracle -> {
                        if (repairing) {
                            oracle.beforeRepair(cluster, pod, call);
                        } else {
                            oracle.beforeCommand(cluster, pod, call);
                        }
                    }));
        }
    }

    /** Runs the case, and returns whether all its events and maintenances have ended. */
    private boolean play(Activity granted) {
        seconds(SETTLED);
        if (run.withOperator) {
            ProtectionReports all = new ProtectionReports(run.namespace);
            reports = Optional.of(all);
            outages.watch(all);
            verdicts.takeVerdicts(all);
            if (!placements.isEmpty()) {
                repairs.annotate(all, placements);
                outages.expectUpdates();
            }
        }
        seconds(restBeforeEvents);
        run.beginEvents();
        Events.draw(run, events, granted);
        if (withDeletions) {
            Events.drawDeletions(run, events, granted);
        }
        progressAt = run.story.now();
        boolean finished = finishEvents();
        if (isDestroyed()) {
            return false;
        }
        if (!finished) {
            run.findings.violated(Rule.EVERYTHING_ENDS, "the events do not end\n" + run.namespace);
            return false;
        }
        repair();
        boolean rests = finishMaintenances();
        if (isDestroyed()) {
            return false;
        }
        if (!rests) {
            run.findings.violated(Rule.EVERYTHING_ENDS, "the maintenances do not end\n" + run.namespace);
            return false;
        }
        administrator.promoteOrphanedReplicas();
        finishRepairs();
        seconds(REST / 2);
        int changes = progress;
        seconds(REST);
        if (changes != progress) {
            run.findings.violated(Rule.EVERYTHING_ENDS, "the operator does not come to rest");
        }
        oracles.forEach(Oracle::atEnd);
        return true;
    }

    private boolean finishEvents() {
        int standstills = 0;
        while (!run.isFinished()
                && standstills <= MOST_STANDSTILLS
                && run.story.now() < LONGEST_RUN
                && !isStuck()
                && !isDestroyed()) {
            second();
            if (run.story.now() - progressAt > STANDSTILL && run.story.now() > run.pausesUntil() + SETTLED) {
                oracles.forEach(Oracle::atStandstill);
                run.requestIsOver();
                run.begun.add("standstill");
                administrator.act();
                progressAt = run.story.now();
                standstills++;
            }
        }
        return run.isFinished();
    }

    /** Returns whether the case makes no progress although all requests have been cancelled. */
    private boolean isStuck() {
        return run.cancelled && run.story.now() - Math.max(progressAt, run.pausesUntil()) >= STANDSTILL;
    }

    private boolean isDestroyed() {
        return run.withOperator
                && run.findings.exempts(
                        Exemption.SHARD_DESTROYED_BY_FORCE,
                        run.withShards().stream().anyMatch(TrueCluster::hasDestroyedShard));
    }

    private void repair() {
        run.story.tell("all events are over");
        administrator.repairServers().ifPresent(run.story::tell);
        run.withShards().stream()
                .filter(cluster -> cluster.hasNewPassword)
                .forEach(cluster -> run.workloads.acceptNewPassword(cluster.name + "-0"));
    }

    /**
     * Waits until all maintenances have ended, and returns whether they did. No request is open any more, so the clock
     * may skip ahead while the operator only waits.
     */
    private boolean finishMaintenances() {
        var end = run.namespace.world.clock().instant().plus(LONGEST_END);
        while (!isAtRest() && run.namespace.world.clock().instant().isBefore(end)) {
            second();
            if (run.story.now() - progressAt > REST && run.story.now() % (2 * CaseRun.STRIDE) == 0) {
                administrator.followStatus().ifPresent(run.story::tell);
                run.namespace.world.skip(Duration.ofMinutes(2));
            }
        }
        return isAtRest();
    }

    /**
     * Runs until the operator has planned no repair of the placement for 40 seconds. A shorter wait could miss a
     * repair, because the operator reports one up to 30 seconds after the cluster has changed.
     */
    private void finishRepairs() {
        int idle = 0;
        for (int passed = 0;
                run.withOperator && !placements.isEmpty() && idle < 2 * REST && passed < LONGEST_REPAIR;
                passed++) {
            second();
            idle = repairs.hasWork() ? 0 : idle + 1;
        }
    }

    private boolean isAtRest() {
        return run.maintenances().isEmpty()
                && run.namespace.operators.failingClosed().isEmpty()
                && run.namespace.pods.all().stream()
                        .allMatch(pod -> pod.ip().isPresent()
                                && !pod.terminating()
                                && pod.leave().equals(DisruptionApproval.NONE));
    }

    private void seconds(int count) {
        IntStream.range(0, count).forEach(i -> second());
    }

    private void second() {
        run.second();
        oracles.forEach(Oracle::afterSecond);
        int now = run.begun.size()
                + run.namespace.pods.scheduler().evictions().size()
                + run.clusters.stream()
                        .mapToInt(cluster -> cluster.servers.changeCount())
                        .sum();
        if (now != progress || run.story.now() == run.pausesUntil()) {
            progress = now;
            progressAt = run.story.now();
        }
        if (run.withOperator) {
            run.withShards().forEach(this::observe);
        } else if (run.secondsOfEvents() == comparedAfter) {
            run.withShards()
                    .forEach(cluster -> lostAtComparison.put(cluster.name, cluster.servers.keysWithLostWrites()));
        }
    }

    private void observe(TrueCluster cluster) {
        run.story.tellChange(cluster.name, cluster.roles());
        for (String pod : cluster.pods()) {
            String id = cluster.servers.id(pod).value();
            List<String> ids = nodeIds.computeIfAbsent(pod, first -> new ArrayList<>(List.of(id)));
            if (!id.equals(ids.get(ids.size() - 1))) {
                if (ids.contains(id) && !evictedByOperator.contains(pod)) {
                    cluster.onOldFiles.add(pod);
                    cluster.lostFiles.add(pod);
                }
                ids.add(id);
            }
            run.findings.reach(CoverageGoal.EMPTY_POD_JOINED, cluster.isCopy(pod) && !id.equals(ids.get(0)));
        }
    }

    private void compareWith(GeneratedCase other, boolean ended) {
        CaseRun control = other.run;
        for (TrueCluster cluster : run.withShards()) {
            TrueCluster without = control.clusters.get(run.clusters.indexOf(cluster));
            int lost = cluster.servers.keysWithLostWrites();
            // The run with the operator stops early if a shard is destroyed. The run without the operator continues,
            // and can regain lost writes when a pod returns to the worker that has its files. For a fair comparison,
            // also take the loss of that run at the moment of the early stop.
            int lostWithout = Math.max(
                    without.servers.keysWithLostWrites(),
                    ended ? 0 : other.lostAtComparison.getOrDefault(without.name, 0));
            run.findings.reach(
                    CoverageGoal.HARM_WITHOUT_OPERATOR,
                    lostWithout > lost
                            || without.missingCopies().size()
                                    > cluster.missingCopies().size());
            if (ended
                    && cluster.missingCopies().size() > without.missingCopies().size()) {
                run.findings.violated(
                        Rule.NO_WORSE_THAN_WITHOUT,
                        cluster.missingCopies() + " have no copy, and without the operator " + without.missingCopies());
            }
            if (lost > lostWithout) {
                run.story.tell("without the operator:\n" + control.story);
                run.findings.violated(
                        Rule.NO_WORSE_THAN_WITHOUT,
                        lost + " keys of " + cluster.name + " have lost writes, and without the operator "
                                + lostWithout);
            }
        }
    }
}
