package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link ReleaseCase}s in which a pod still has the label {@code drainable} although it is no longer safe to stop.
 */
record StaleReleaseSteps(ReleaseRun run) {

    void failback() {
        ReleaseCluster cluster = run.cluster();
        cluster.create();
        cluster.protect();
        String worker = cluster.workerOf(cluster.primary());
        Kube.typed("cordon", worker);
        cancelDrainAfterHandover(cluster);
        failBackAndEvict(cluster, cluster.primary());
        Kube.typed("uncordon", worker);
        run.finish();
    }

    /**
     * Upgrades the operator after the earlier version has handed over a primary in each of two clusters, and has marked
     * both pods as safe to stop. The first pod must be drained. The second is promoted again, and must be held.
     */
    void upgrade() {
        ReleaseCluster drained = run.cluster();
        ReleaseCluster cancelled = new ReleaseCluster(run.client(), "cancelled");
        try {
            CompletableFuture<Void> created = CompletableFuture.runAsync(cancelled::create);
            drained.create();
            created.join();
            List.of(drained, cancelled).forEach(ReleaseCluster::protect);
            String worker = drained.workerOf(drained.primary());
            String other = primaryOn(cancelled, worker);
            Kube.typed("cordon", worker);
            cancelDrainAfterHandover(drained);
            awaitRelease(cancelled, other);
            run.installation().upgrade(ReleaseScenario.VALUES);
            Drain.untilFinished(worker, ReleaseRun.TIMEOUT, "--pod-selector=app=" + drained.name);
            failBackAndEvict(cancelled, other);
            Kube.typed("uncordon", worker);
            run.finish();
            run.on(cancelled).finish();
        } finally {
            cancelled.delete();
        }
    }

    /**
     * The earlier operator version records a pod's original role a second time if the pod is evicted again after a
     * drain. After the upgrade, the operator must keep only one record, and restore the role.
     */
    void upgradeWithTwoSnapshots() {
        ReleaseCluster cluster = run.cluster();
        cluster.create();
        cluster.protect();
        String pod = cluster.primary();
        String worker = cluster.workerOf(pod);
        Drain.untilFinished(worker, ReleaseRun.TIMEOUT, "--pod-selector=app=" + cluster.name);
        cluster.awaitHealthy();
        Polling.untilNothing(
                "the return of " + pod + " to service",
                ReleaseRun.TIMEOUT,
                () -> Eviction.PROBE.refusal(pod).isPresent() ? Optional.empty() : Optional.of("it is released"));
        cancelDrainAfterHandover(cluster);
        require(snapshotsOf(pod) == 2, "the earlier version has " + snapshotsOf(pod) + " snapshots of " + pod);

        run.installation().upgrade(ReleaseScenario.VALUES);

        awaitSnapshots(pod, 1);
        run.evictions().untilGone(List.of(cluster.pod(pod)), ReleaseRun.TIMEOUT);
        cluster.awaitHealthy();
        Kube.typed("uncordon", worker);
        run.finish();
        awaitSnapshots(pod, 0);
        require(cluster.isPrimary(pod), pod + " has not got its role back");
    }

    private void awaitSnapshots(String pod, int count) {
        Polling.untilNothing(
                count + " snapshots of " + pod,
                ReleaseRun.TIMEOUT,
                () -> Optional.of(snapshotsOf(pod))
                        .filter(found -> found != count)
                        .map(found -> found + " exist"));
    }

    private int snapshotsOf(String pod) {
        return run.client()
                .configMaps()
                .inNamespace(Kube.NAMESPACE)
                .withLabel(SnapshotMap.POD_LABEL, pod)
                .list()
                .getItems()
                .size();
    }

    private static String primaryOn(ReleaseCluster cluster, String worker) {
        return cluster.shards().stream()
                .map(Shard::primary)
                .filter(pod -> cluster.workerOf(pod).equals(worker))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Sends one eviction of the primary, and waits until the operator has handed over and marked the pod as safe to
     * stop. On a cordoned worker, this looks like a drain that was cancelled after its first attempt.
     */
    private void cancelDrainAfterHandover(ReleaseCluster cluster) {
        require(run.evictions().askAndShow(cluster.pod(cluster.primary())).stays(), "the primary was evicted at once");
        awaitRelease(cluster, cluster.primary());
    }

    private static void awaitRelease(ReleaseCluster cluster, String primary) {
        Polling.untilNothing(
                "the release of " + primary,
                ReleaseRun.TIMEOUT,
                () -> PodStops.released(cluster.pod(primary)) ? Optional.empty() : Optional.of("no label"));
    }

    /**
     * Promotes a pod that is still marked as safe to stop, and evicts it before a periodic check can notice the new
     * role. The webhook must refuse, and the operator must remove the mark.
     */
    private void failBackAndEvict(ReleaseCluster cluster, String primary) {
        Evictions evictions = run.evictions();
        Pod pod = cluster.pod(primary);
        cluster.awaitInfo(primary, "master_link_status:up");
        PersonalLease.during(() -> {
            cluster.promote(primary);
            evictions.requireHeld(pod, Duration.ofSeconds(8), "it is a primary again");
            Polling.untilNothing(
                    "the withdrawal of the release of " + primary,
                    Duration.ofSeconds(30),
                    () -> PodStops.released(cluster.pod(primary)) ? Optional.of("it has the label") : Optional.empty());
        });
    }
}
