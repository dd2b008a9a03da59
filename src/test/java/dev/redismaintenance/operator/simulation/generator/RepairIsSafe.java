package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.snapshot.RepairRecordText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that the operator does no harm when it spreads primaries and replicas over the workers. When the operator
 * moves a replica for that purpose, this class records the new shard in the {@link TrueCluster}, so that other checks
 * accept the move.
 */
final class RepairIsSafe implements Oracle {
    private final CaseRun run;
    private Optional<ProtectionReports> reports = Optional.empty();

    /**
     * Maps the name of a cluster to the shard whose only replica the operator has moved away to repair the placement.
     */
    private final Map<String, Integer> withoutReplica = new HashMap<>();

    RepairIsSafe(CaseRun run) {
        this.run = run;
    }

    void annotate(ProtectionReports all, Map<String, String> placements) {
        reports = Optional.of(all.inEachProcess());
        all.placement.putAll(placements);
        run.story.tell("placement: " + placements);
    }

    /** Returns whether the operator still plans a step to repair the placement of primaries and replicas. */
    boolean hasWork() {
        return reports.stream()
                .anyMatch(all -> all.names().stream()
                        .anyMatch(name -> all.record(name).change().isPresent() || proceeds(all, name)));
    }

    private static boolean proceeds(ProtectionReports all, String name) {
        return all.reports(InMemoryKubernetes.NAMESPACE).stream()
                .filter(report -> report.name().equals(name))
                .flatMap(report -> report.status().map(ProtectedClusterStatus::repair).stream())
                .anyMatch(repair ->
                        repair.reason().equals("Repairing") || repair.message().contains("has rested for"));
    }

    @Override
    public void afterSecond() {
        reports.ifPresent(all -> all.names()
                .forEach(name -> run.story.tellChange("repair of " + name, RepairRecordText.write(all.record(name)))));
    }

    @Override
    public void beforeRepair(TrueCluster cluster, String pod, Call call) {
        run.story.tell("the repair sends " + call + " to " + pod);
        String mode = reports.orElseThrow().placement.getOrDefault(cluster.name, "keep");
        if (mode.equals("keep") || (mode.equals("failover") && call.what().equals("replicate"))) {
            violated(call + " although the placement is " + mode);
        }
        if (call.what().equals("failover")) {
            failsOver(cluster, pod);
        } else if (call.what().equals("replicate")) {
            cluster.pods().stream()
                    .filter(primary -> cluster.servers
                            .id(primary)
                            .value()
                            .equals(call.arguments().getFirst()))
                    .forEach(primary -> attaches(cluster, pod, primary));
        }
    }

    private void failsOver(TrueCluster cluster, String pod) {
        run.findings.reach(CoverageGoal.REPAIR_FAILS_OVER, true);
        cluster.primaryFor(pod).ifPresent(primary -> cluster.chosenPrimaries.remove(cluster.servedBy(primary)));
        if (cluster.isResilient()) {
            violated("a failover to " + pod + " in a resilient cluster");
        }
    }

    private void attaches(TrueCluster cluster, String pod, String primary) {
        run.findings.reach(CoverageGoal.REPAIR_COPIES, true);
        int shard = cluster.servedBy(primary);
        boolean endsSwap = withoutReplica.remove(cluster.name, shard);
        if (!endsSwap && cluster.isResilient()) {
            violated(pod + " is moved in a resilient cluster");
        }
        Optional<String> former = cluster.primaryFor(pod);
        List<String> staying = cluster.isCopy(pod) ? cluster.otherCopies(pod) : List.of();
        if (cluster.isCopy(pod)
                && cluster.places(cluster.otherCopies(pod), pod) > 1
                && cluster.places(staying, staying.stream().findFirst().orElse(pod)) < 2) {
            violated(pod + " leaves a safe shard with only " + staying);
        }
        if (!endsSwap && cluster.pods().stream().anyMatch(other -> !other.equals(pod) && isCopying(cluster, other))) {
            violated(pod + " begins a copy beside another one");
        }
        former.filter(own -> staying.equals(List.of(own)))
                .ifPresent(own -> withoutReplica.put(cluster.name, cluster.servedBy(own)));
        cluster.shardOf.put(pod, shard);
    }

    private static boolean isCopying(TrueCluster cluster, String pod) {
        return cluster.servers.up(pod) && cluster.primaryFor(pod).isPresent() && !cluster.isCopy(pod);
    }

    @Override
    public void atEnd() {
        if (hasWork()) {
            run.findings.violated(Rule.EVERYTHING_ENDS, "the repair does not come to rest");
        }
        for (TrueCluster cluster : run.withShards()) {
            Optional.ofNullable(withoutReplica.get(cluster.name))
                    .filter(shard -> cluster.members(shard).size() < 2)
                    .ifPresent(
                            shard -> violated("shard " + shard + " of " + cluster.name + " is left without a replica"));
        }
    }

    private void violated(String how) {
        run.findings.violated(Rule.REPAIR_IS_SAFE, how);
    }
}
