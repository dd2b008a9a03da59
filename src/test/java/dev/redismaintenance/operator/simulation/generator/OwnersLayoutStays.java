package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.Call;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that each node and slot ends in the shard where the cluster's owner has put it. The roles within a shard may
 * differ, because the operator adapts them when pods have moved to other workers.
 */
final class OwnersLayoutStays implements Oracle {
    private final CaseRun run;

    /**
     * The pods that have been in maintenance since a person's failover in their shard. The operator is allowed to undo
     * that failover.
     */
    private final Set<String> maintained = new HashSet<>();

    /** The replicas that the owner has moved, and that lost their files before the other nodes learned of the move. */
    private final Set<String> unheard = new HashSet<>();

    OwnersLayoutStays(CaseRun run) {
        this.run = run;
    }

    @Override
    public void afterStep() {
        run.cordoned.stream()
                .filter(worker -> !run.namespace.pods.cordoned(worker))
                .forEach(worker -> violated("the cordon of " + worker + " is lifted"));
    }

    @Override
    public void afterSecond() {
        for (TrueCluster cluster : run.withShards()) {
            cluster.chosenPrimaries.keySet().stream()
                    .flatMap(shard -> cluster.members(shard).stream())
                    .filter(pod -> run.maintenances().stream().anyMatch(m -> run.names(m.getSpec(), pod)))
                    .forEach(maintained::add);
            cluster.pods().stream()
                    .filter(pod -> !cluster.shardOf.containsKey(pod)
                            && cluster.servers.up(pod)
                            && cluster.servers.isMember(pod))
                    .forEach(pod -> violated(pod + " is a member, although the owner has removed it or not added it"));
        }
    }

    @Override
    public void beforeCommand(TrueCluster cluster, String pod, Call call) {
        if (!call.what().equals("failover")) {
            return;
        }
        run.findings.reach(CoverageGoal.HANDOVER, true);
        cluster.servers
                .primaryOf(pod)
                .filter(cluster.chosenPrimaries::containsValue)
                .ifPresent(chosen -> {
                    int shard = cluster.servedBy(chosen);
                    cluster.chosenPrimaries.remove(shard);
                    boolean named = cluster.members(shard).stream().anyMatch(maintained::contains);
                    if (!run.findings.exempts(Exemption.FAILOVER_IN_MAINTAINED_SHARD, named)
                            && !run.findings.exempts(Exemption.PRIMARIES_SHARE_WORKER, isCrowded(cluster))) {
                        violated("a person's failover to " + chosen + " is undone");
                    }
                });
    }

    @Override
    public void beforeStop(TrueCluster cluster, String pod) {
        if (cluster.movedByOwner.contains(pod)
                && !cluster.volumes.keepsNodeId()
                && !cluster.servers.othersKnowPrimaryOf(pod)) {
            unheard.add(pod);
        }
    }

    private boolean isCrowded(TrueCluster cluster) {
        List<String> places = cluster.pods().stream()
                .filter(cluster::ownsSlots)
                .map(run.namespace.pods::machineOf)
                .toList();
        return places.stream().anyMatch(worker -> 2 * Collections.frequency(places, worker) >= places.size());
    }

    @Override
    public void atEnd() {
        for (TrueCluster cluster : run.withShards()) {
            cluster.shardOf.forEach((pod, shard) -> {
                if (!isInPlace(cluster, pod, shard) && !isExempt(cluster, pod)) {
                    violated(pod + " is not where the owner has put it: " + cluster.roles());
                }
            });
        }
    }

    private static boolean isInPlace(TrueCluster cluster, String pod, int shard) {
        if (shard == TrueCluster.SPARE) {
            return cluster.servers.isMember(pod) && cluster.primaryFor(pod).isEmpty();
        }
        return cluster.isCopy(pod) && cluster.primaryFor(pod).equals(cluster.primaryOf(shard));
    }

    private boolean isExempt(TrueCluster cluster, String pod) {
        return run.findings.exempts(
                        Exemption.SERVERS_MIGRATED_REPLICA, cluster.servers.hasMigrated(pod) && cluster.isCopy(pod))
                || run.findings.exempts(Exemption.FILES_LOST_WITHOUT_RELEASE, cluster.lostFiles.contains(pod))
                || run.findings.exempts(Exemption.RESTORE_SKIPPED, cluster.restoreSkipped)
                || run.findings.exempts(Exemption.CHANGE_LOST_WITH_FILES, unheard.contains(pod) && cluster.isCopy(pod))
                || run.findings.exempts(
                        Exemption.BORROWED_NODE_IS_LAST_COPY,
                        cluster.ownsSlots(pod)
                                && cluster.members(cluster.servedBy(pod)).isEmpty());
    }

    private void violated(String how) {
        run.findings.violated(Rule.OWNERS_LAYOUT_STAYS, how);
    }
}
