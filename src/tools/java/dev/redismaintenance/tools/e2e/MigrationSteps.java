package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * End-to-end cases in which the last copy of a shard is to be evicted. The operator must hold that pod, and should
 * migrate its slots only if waiting for a replica cannot help.
 */
final class MigrationSteps {
    /**
     * How long the test confirms that no slots move. It exceeds the two minutes after which the operator gives up on a
     * broken replica and migrates its primary's slots.
     */
    private static final Duration LONG_WAIT = Duration.ofSeconds(140);

    private final RestraintRun run;
    private final RestraintCluster cluster;

    MigrationSteps(RestraintRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void operatorDown() {
        cluster.withLocalVolumes().create();
        run.protect();
        Maintenance maintenance = new Maintenance(
                run.client(), "service", cluster.workerOf(cluster.shard(0).primary()));
        maintenance.apply(Optional.empty());
        maintenance.awaitReady();
        run.drain(maintenance.node());
        Pod lastCopy = cluster.pod(cluster.shard(0).replica());
        OperatorPods.stop();
        new Evictions(run.client()).requireHeld(lastCopy, Duration.ofSeconds(5), "it has the last copy of its shard");
        cluster.requireRunning(List.of(lastCopy), "has stopped");
        cluster.requireAllKeys();
        OperatorPods.scale(2);
        Installation.awaitReady();
        Kube.in("delete", Installation.DEFINITION, maintenance.name(), "--wait=false");
        run.finish();
    }

    void secondDrain() {
        cluster.withLocalVolumes().create();
        cluster.budget(2);
        run.protect();
        String first = cluster.workerOf(cluster.shard(0).primary());
        String second = cluster.workerOf(cluster.shard(0).replica());
        run.drain(first);
        List<Pod> waiting = cluster.servers().on(second);
        HeldDrain drain = run.beginDrain(second);
        RestraintRun.during(LONG_WAIT, () -> {
            drain.attempt();
            cluster.requireRunning(waiting, "was evicted while the first worker was out");
            cluster.requireNeverSent("cluster|setslot", "cluster|migrateslots");
        });
        cluster.requireNoMigration();
        List<String> voters = cluster.running().stream()
                .filter(pod -> !cluster.slots(pod).isEmpty())
                .map(cluster::workerOf)
                .toList();
        require(voters.contains(second), "all primaries run on " + voters.get(0));
        Kube.typed("uncordon", first);
        run.drain(second);
        Kube.typed("uncordon", second);
        run.finish();
        cluster.requireNoMigration();
    }

    /**
     * Drains a primary whose replica crashes at every start. Waiting for that replica would never end, so the operator
     * has to migrate the slots.
     */
    void deadReplica() {
        cluster.create();
        run.protect();
        Shard shard = cluster.shard(0);
        cluster.shell(shard.replica(), "touch /data/broken; (sleep 1; valkey-cli shutdown now) >/dev/null 2>&1 &");
        RestraintRun.awaitMessage(
                "the nodes",
                RestraintRun.AT_ONCE,
                () -> cluster.nodes(shard.primary()).lines(),
                "slave,fail ");
        String worker = cluster.workerOf(shard.primary());
        run.drain(worker, Duration.ofMinutes(5));
        awaitAllKeys();
        Kube.typed("uncordon", worker);
        run.awaitNoMaintenance();
        awaitAllKeys();
    }

    void spotNotice() {
        cluster.createWithoutReplicas(3);
        run.protect();
        String worker = cluster.workerOf(cluster.name + "-0");
        loseAfterNotice(worker);
        SpotNotice.withdraw(run.client(), worker);
        run.finish();
    }

    /**
     * A primary's spot instance is about to be terminated, while its replica is pending because its local volume is on
     * a drained worker. The replica cannot return in time, so the operator has to migrate the slots.
     */
    void spotNoticeInDrain() {
        cluster.withLocalVolumes().create();
        run.protect();
        String drained = cluster.workerOf(cluster.shard(0).primary());
        String spot = cluster.workerOf(cluster.shard(0).replica());
        run.drain(drained);
        loseAfterNotice(spot);
        SpotNotice.withdraw(run.client(), spot);
        Kube.typed("uncordon", drained);
        run.finish();
    }

    /**
     * Gives the worker a spot notice, and waits until its pods have no slots. Then it deletes the pods, as the end of
     * the spot instance would.
     */
    private void loseAfterNotice(String worker) {
        List<String> pods = cluster.servers().on(worker).stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
        SpotNotice.give(worker);
        Polling.untilNothing(
                "a worker without slots",
                SpotNotice.TIME,
                () -> pods.stream()
                        .filter(pod -> !cluster.slots(pod).isEmpty())
                        .findFirst()
                        .map(pod -> pod + " has slots"));
        pods.forEach(pod -> Kube.typed("--namespace", Kube.NAMESPACE, "delete", "pod", pod));
        awaitAllKeys();
    }

    /**
     * Waits until the cluster has all its keys. Counting is retried, because it fails while a server starts or crashes.
     */
    private void awaitAllKeys() {
        Polling.untilNothing("all keys", RestraintRun.AT_ONCE, () -> {
            cluster.requireAllKeys();
            return Optional.empty();
        });
    }
}
