package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that the verdict of a cluster that does not serve never looks healthy. */
final class OutageIsShown implements Oracle {
    /** The seconds that the servers get to notice that a primary is gone. */
    private static final int NOTICED = 5;

    /** The seconds after which an outage must have replaced an earlier verdict. */
    private static final int SHOWN_WITHIN = 60;

    private final CaseRun run;
    private final Map<String, Integer> downSince = new HashMap<>();
    private Optional<ProtectionReports> reports = Optional.empty();
    private boolean updated;

    OutageIsShown(CaseRun run) {
        this.run = run;
    }

    void watch(ProtectionReports all) {
        reports = Optional.of(all);
        all.afterWrite = status -> check(status, NOTICED);
    }

    /** Says that the operator keeps checking the clusters, so that an old verdict counts too. */
    void expectUpdates() {
        updated = true;
    }

    @Override
    public void afterStep() {
        for (TrueCluster cluster : run.withShards()) {
            if (cluster.servesAllSlots()) {
                downSince.remove(cluster.name);
            } else {
                downSince.putIfAbsent(cluster.name, run.story.now());
            }
        }
    }

    @Override
    public void afterSecond() {
        if (updated && !run.operatorWasHinderedWithin(SHOWN_WITHIN)) {
            reports.orElseThrow().reports(InMemoryKubernetes.NAMESPACE).stream()
                    .map(StoredProtectedCluster::status)
                    .flatMap(Optional::stream)
                    .forEach(status -> check(status, SHOWN_WITHIN));
        }
    }

    private void check(ProtectedClusterStatus status, int seconds) {
        for (TrueCluster cluster : run.withShards()) {
            int lasted = run.story.now() - downSince.getOrDefault(cluster.name, run.story.now());
            if (lasted < seconds || !cluster.isSubjectOf(status)) {
                continue;
            }
            run.findings.reach(CoverageGoal.VERDICT_DURING_OUTAGE, true);
            List<String> healthy = status.conditions().stream()
                    .filter(condition -> condition.status() == ConditionStatus.True)
                    .map(ProtectedClusterStatus.ClusterCondition::type)
                    .filter(type -> !type.equals("Protected"))
                    .toList();
            if (!healthy.isEmpty()) {
                run.findings.violated(
                        Rule.OUTAGE_IS_SHOWN,
                        cluster.name + " has not served for " + lasted + " s, and has " + healthy + " True");
            }
        }
    }
}
