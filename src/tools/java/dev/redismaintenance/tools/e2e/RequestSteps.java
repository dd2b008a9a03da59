package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import redis.clients.jedis.args.ClientPauseMode;

/**
 * End-to-end cases with unusual pods, such as a pod that has not joined the cluster. The operator must treat such a pod
 * the same, whichever kind of NodeMaintenance covers it.
 */
final class RequestSteps {

    private static final Duration SILENCE = Duration.ofSeconds(25);
    private static final String SERVES = "valkey-cli info replication | grep -q master_link_status:up"
            + " || valkey-cli cluster nodes | grep myself | grep -q 'connected [0-9]'";

    private final RestraintRun run;
    private final RestraintCluster cluster;

    RequestSteps(RestraintRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void unjoinedPod() {
        cluster.create();
        run.protect();
        cluster.apply(7);
        cluster.awaitPods();
        String unjoined = cluster.name + "-6";
        String worker = cluster.workerOf(unjoined);

        Maintenance maintenance = new Maintenance(run.client(), "service", worker);
        maintenance.apply(Optional.empty());
        maintenance.awaitReady();
        run.drain(worker, RestraintRun.AT_ONCE);

        Kube.in("delete", Installation.DEFINITION, maintenance.name(), "--wait=false");
        run.finish(unjoined);
    }

    void silentPrimary() {
        withEmptyDir().create();
        run.protect();
        Shard shard = cluster.shard(0);
        String primary = cluster.id(shard.primary());

        cluster.ask(cluster.shard(1).primary(), server -> server.clientPause(SILENCE.toMillis(), ClientPauseMode.ALL));
        new Evictions(run.client()).untilGone(List.of(cluster.pod(shard.replica())), SILENCE);

        run.finish();
        boolean replicates = cluster.nodes(shard.replica())
                .lines()
                .anyMatch(line -> line.contains("myself") && line.contains(primary));
        require(replicates, shard.replica() + " is no replica of " + shard.primary());
    }

    void readinessProbe() {
        withEmptyDir().create();
        run.protect();

        cluster.with("PROBE", "exec: { command: [sh, -c, \"" + SERVES + "\"] }").apply(6);
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "status", "statefulset/" + cluster.name, "--timeout=300s");

        run.finish();
        cluster.requireNoMigration();
    }

    private RestraintCluster withEmptyDir() {
        return cluster.with("CLAIMS", "").with("VOLUMES", "{name: data, emptyDir: {}}");
    }
}
