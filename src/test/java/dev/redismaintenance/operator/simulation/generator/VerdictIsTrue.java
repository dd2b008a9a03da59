package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the operator's condition {@code Drainable} predicts whether a drain finishes. This class reads the
 * prediction at the start of a test case. It can therefore check it only if the case begins with a drain that no other
 * event disturbs.
 */
final class VerdictIsTrue implements Oracle {
    private static final int FIRST_CHECK_WITHIN = 45;

    private final CaseRun run;
    private final Map<String, ProtectedClusterStatus.Worker> objections = new HashMap<>();
    private final Set<String> withSpare = new HashSet<>();
    private boolean compared;
    private boolean crashing;

    VerdictIsTrue(CaseRun run) {
        this.run = run;
    }

    /**
     * Lets the operator check all clusters once, and records which workers it predicts to be drainable. The operator's
     * check must change nothing.
     */
    void takeVerdicts(ProtectionReports reports) {
        reports.monitor(true);
        for (int i = 0; i < FIRST_CHECK_WITHIN && reports.writes < run.clusters.size(); i++) {
            run.second();
        }
        reports.stopped = true;
        crashing = run.withShards().stream()
                .flatMap(cluster -> cluster.pods().stream())
                .anyMatch(run.workloads::crashes);
        if (!run.maintenances().isEmpty()
                || run.clusters.stream().anyMatch(cluster -> cluster.servers.changeCount() > 0)) {
            run.findings.violated(Rule.VERDICT_IS_TRUE, "the check has changed something");
        }
        reports.names().stream()
                .sorted()
                .flatMap(name -> reports.status(name).workers().stream())
                .filter(worker -> worker.drainable() != ConditionStatus.True)
                .forEach(worker -> objections.merge(
                        worker.name(), worker, (a, b) -> a.drainable() == ConditionStatus.False ? a : b));
        run.clusters.forEach(cluster ->
                cluster.members(TrueCluster.SPARE).forEach(pod -> withSpare.add(run.namespace.pods.machineOf(pod))));
    }

    @Override
    public void beforeRepair(TrueCluster cluster, String pod, Call call) {
        // The operator's repair moves primaries or replicas, so its earlier predictions about drains are outdated. Skip
        // their comparison.
        compared = true;
    }

    @Override
    public void afterSecond() {
        if (run.begun.size() > 1 && run.begun.get(1).startsWith(Requests.DRAINED)) {
            compare(true);
        }
    }

    @Override
    public void atStandstill() {
        if (run.begun.size() == 1) {
            compare(false);
        }
    }

    private void compare(boolean drained) {
        if (compared || !run.begun.get(0).startsWith(Requests.DRAIN)) {
            return;
        }
        compared = true;
        run.findings.reach(CoverageGoal.VERDICT_COMPARED, true);
        String worker = run.begun.get(0).substring(Requests.DRAIN.length());
        Optional<ProtectedClusterStatus.Worker> objection = Optional.ofNullable(objections.get(worker));
        ConditionStatus verdict =
                objection.map(ProtectedClusterStatus.Worker::drainable).orElse(ConditionStatus.True);
        boolean agrees = verdict == (drained ? ConditionStatus.True : ConditionStatus.False);
        if (!agrees
                && !run.findings.exempts(
                        Exemption.UNKNOWN_WHILE_SERVER_CRASHES, verdict == ConditionStatus.Unknown && crashing)
                && !run.findings.exempts(
                        Exemption.SPARE_LEAVES_WORKER,
                        verdict == ConditionStatus.False && withSpare.contains(worker))) {
            run.findings.violated(
                    Rule.VERDICT_IS_TRUE,
                    "the drain of " + worker + (drained ? " ends" : " does not end") + " after the verdict " + verdict
                            + objection.map(one -> ": " + one.message()).orElse(""));
        }
    }
}
