package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.api.ProtectedClusterStatus.ClusterCondition;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.DelayedCall;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.Owner;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.tools.e2e.StatefulSetRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Simulates a person who does what the condition {@code Resilient} says, until it is True. The person reads only the
 * message, and adds a worker only if told to. This checks {@link Rule#ADVICE_WORKS}.
 */
final class AdviceFollower {
    /** Four shards can each need a replica, a move and a failover. */
    private static final int MOST_ROUNDS = 16;

    private static final int LONGEST_STEP = 120;
    private static final int REST = 8;

    /** After this time without a change, the next regular check is due. */
    private static final Duration NEXT_CHECK = Duration.ofMinutes(5);

    private static final String EXEC = "kubectl exec (\\S+) (?:(?!kubectl exec).)*?";
    private static final Pattern FAILOVER = Pattern.compile(EXEC + "CLUSTER FAILOVER");
    private static final Pattern ATTACH = Pattern.compile(EXEC + "CLUSTER REPLICATE ([0-9a-f]{40})");
    private static final Pattern DELETE =
            Pattern.compile("then (?:kubectl cordon ([^;]+); )?kubectl delete pod (\\S+)");
    private static final Pattern OTHER_ZONE =
            Pattern.compile("Move the replica (\\S+) to a zone other than ([^.]+)\\.");
    private static final Pattern ADD_PLACE = Pattern.compile("Add a (worker|zone), and move the replica (\\S+) there");
    private static final Pattern ADD_REPLICAS =
            Pattern.compile("These primaries have no replica: ([^.]+)\\. Give each shard");
    private static final Pattern FORGET = Pattern.compile("run CLUSTER FORGET ([0-9a-f]{40}) on each server");

    private final CaseRun run;
    private final TrueCluster cluster;
    private final ProtectionReports reports;
    private final Runnable second;

    AdviceFollower(CaseRun run, TrueCluster cluster, ProtectionReports reports, Runnable second) {
        this.run = run;
        this.cluster = cluster;
        this.reports = reports;
        this.second = second;
    }

    void follow() {
        // A cluster that does not serve has no advice in this condition.
        if (!cluster.servesAllSlots()) {
            return;
        }
        // The person would otherwise get in the way of the operator's own repair.
        reports.placement.remove(cluster.name);
        String message = "no verdict";
        for (int round = 0; round < MOST_ROUNDS; round++) {
            Optional<ClusterCondition> verdict = nextVerdict();
            if (verdict.filter(one -> one.status() == ConditionStatus.True).isPresent()) {
                run.findings.reach(CoverageGoal.PERSON_MAKES_RESILIENT, round > 0);
                if (!cluster.isResilient()) {
                    run.findings.violated(Rule.ADVICE_WORKS, "Resilient is True for " + cluster.roles());
                }
                return;
            }
            message = verdict.map(ClusterCondition::message).orElse(message);
            run.story.tell("a person reads: " + message);
            act(message);
            await(() -> cluster.pods().stream().allMatch(this::hasSettled));
        }
        run.findings.violated(Rule.ADVICE_WORKS, cluster.name + " does not become resilient: " + message);
    }

    private boolean hasSettled(String pod) {
        return run.namespace
                        .pods
                        .find(pod)
                        .filter(facts -> facts.ready() && !facts.terminating())
                        .isPresent()
                && (cluster.primaryFor(pod).isEmpty() || cluster.isCopy(pod))
                && run.maintenances().isEmpty();
    }

    private Optional<ClusterCondition> nextVerdict() {
        run.namespace.world.skip(NEXT_CHECK);
        Instant asked = run.namespace.world.clock().instant();
        for (int passed = 0; passed < LONGEST_STEP && verdictSince(asked).isEmpty(); passed++) {
            second.run();
        }
        return verdictSince(asked);
    }

    private Optional<ClusterCondition> verdictSince(Instant asked) {
        return reports.reports(InMemoryKubernetes.NAMESPACE).stream()
                .flatMap(report -> report.status().stream())
                .filter(status -> cluster.isSubjectOf(status)
                        && !Instant.parse(status.checkedAt()).isBefore(asked))
                .map(ProtectedClusterStatus::conditions)
                .flatMap(List::stream)
                .filter(condition -> condition.type().equals("Resilient"))
                .findFirst();
    }

    private void await(BooleanSupplier reached) {
        for (int passed = 0; passed < REST || (passed < LONGEST_STEP && !reached.getAsBoolean()); passed++) {
            second.run();
        }
    }

    private void act(String message) {
        cluster.changes();
        for (MatchResult found : all(FAILOVER, message)) {
            cluster.servers.personFailsOver(found.group(1));
            await(() -> cluster.ownsSlots(found.group(1)));
        }
        all(ATTACH, message).forEach(found -> attach(found.group(1), podOf(found.group(2))));
        for (MatchResult found : all(DELETE, message)) {
            List<String> cordoned =
                    found.group(1) == null ? List.of() : List.of(found.group(1).split(" "));
            move(found.group(2), workers().filter(worker -> !cordoned.contains(worker)));
        }
        for (MatchResult found : all(OTHER_ZONE, message)) {
            List<String> zones = List.of(found.group(2).split(", "));
            move(
                    found.group(1),
                    occupied()
                            .filter(pod -> !zones.contains(cluster.place(pod)))
                            .map(run.namespace.pods::machineOf));
        }
        all(ADD_PLACE, message).forEach(found -> move(found.group(2), Stream.of(addWorker(found.group(1)))));
        for (MatchResult found : all(ADD_REPLICAS, message)) {
            Stream.of(found.group(1).split(", ")).forEach(this::addReplica);
        }
        for (MatchResult found : all(FORGET, message)) {
            occupied().forEach(pod -> cluster.servers.personForgets(pod, new NodeId(found.group(1))));
        }
    }

    private static List<MatchResult> all(Pattern pattern, String message) {
        return pattern.matcher(message).results().toList();
    }

    private String podOf(String id) {
        return occupied()
                .filter(pod -> cluster.servers.id(pod).value().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private Stream<String> occupied() {
        return cluster.pods().stream().filter(cluster.servers::up);
    }

    private Stream<String> workers() {
        return occupied().map(run.namespace.pods::machineOf).distinct().sorted();
    }

    private void attach(String pod, String primary) {
        Owner owner = new Owner(cluster.watched);
        if (!cluster.servers.isMember(pod)) {
            cluster.servers.personMeets(pod, cluster.servers.ip(primary));
            await(() -> true);
        }
        owner.replicate(pod, primary);
        await(() -> cluster.isCopy(pod));
    }

    private String addWorker(String kind) {
        run.findings.reach(CoverageGoal.PERSON_ADDS_WORKER, true);
        String worker = "added-" + run.story.now();
        run.namespace.addWorker(worker);
        // A further worker stands in one of the present zones.
        Optional<String> zone = kind.equals("zone")
                ? Optional.of(worker)
                : occupied()
                        .flatMap(pod -> run.namespace.pods.find(pod).stream())
                        .flatMap(pod -> pod.zone().stream())
                        .findFirst();
        zone.ifPresent(name -> run.namespace.pods.zone(worker, name));
        return worker;
    }

    /** Takes the first worker that the advice allows, because the scheduler knows no shards either. */
    private void move(String replica, Stream<String> allowed) {
        Optional<String> worker = allowed.findFirst();
        if (worker.isEmpty()) {
            return;
        }
        if (cluster.volumes == Volumes.LOCAL) {
            addReplica(cluster.primaryFor(replica).orElseThrow(), worker.get());
            return;
        }
        run.namespace.pods.scheduler().preferOnce(replica, worker.get());
        // As kubectl does, the person asks the webhook. The operator then joins a replica that returns without its
        // files.
        DelayedCall call = new DelayedCall(run.namespace, replica, Disruption.Kind.DELETION);
        while (!call.act()) {
            second.run();
        }
        if (call.response().refusal().isEmpty()) {
            run.delete(replica);
        }
    }

    private void addReplica(String primary) {
        occupied()
                .filter(pod -> !cluster.place(pod).equals(cluster.place(primary)))
                .map(run.namespace.pods::machineOf)
                .findFirst()
                .ifPresentOrElse(worker -> addReplica(primary, worker), () -> addReplica(primary, addWorker("worker")));
    }

    private void addReplica(String primary, String worker) {
        String pod = startPod(worker);
        cluster.giveVolume(pod);
        await(() -> cluster.servers.up(pod));
        attach(pod, primary);
    }

    /** The simulation cannot reuse the name of a pod that was scaled away, so a further StatefulSet then has the new pod. */
    private String startPod(String worker) {
        SimulatedStatefulSets.StatefulSet highest = cluster.statefulSets.getLast();
        if (run.namespace.scaledDown.isEmpty()) {
            return highest.scaleUp(worker);
        }
        int ordinal = cluster.watched.pods().size();
        String pod = cluster.watched.addPod(worker);
        run.workloads.add(
                cluster.name + "-more" + ordinal,
                cluster.watched,
                new StatefulSetRules(ordinal, 1, 0, true, Optional.empty()),
                highest.wanted());
        return pod;
    }
}
