package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs one {@link ScaleTrial} under traffic, on servers that are ready for it. */
record ScaleMeasurement(Options options, ScaleServers servers, ScaleTrial trial, Duration drainTimeout) {
    /**
     * One write and one read every 40 ms. Each shard has the same rate in all layouts, so that pauses are comparable.
     */
    private static final int OPERATIONS_PER_SHARD = 50;

    /** The pods of all clusters count, because clusters that restart side by side share the machine's processors. */
    private static final Duration RESTART_TIMEOUT_PER_POD = Duration.ofSeconds(30);

    /**
     * Runs the drains or restarts under client traffic, and times them.
     *
     * @param allWorkers the workers on which the client's pod must not run
     */
    ScaleResult.Measured run(ScaleServers.State before, List<String> allWorkers) {
        servers.protect(trial);
        int operations = OPERATIONS_PER_SHARD * trial.layout().podsPerCluster() / 2;
        TrafficPod traffic = TrafficPod.start(options, servers.trafficClient(allWorkers), 0, operations);
        ShardWatch shards = new ShardWatch(servers.shards());
        try (ClusterWatch watch = servers.watch()) {
            watch.notifyOfPods(shards);
            Duration took = timed(trial.restarts() ? this::restart : this::drain);
            Cli.say("# took %s", Table.text(took));
            if (!trial.restarts()) {
                // Waits until the evicted pods are in sync on other workers, so that the time after the uncordon is
                // measured from the same state in every trial.
                servers.settled();
            }
            Duration back = timed(() -> {
                trial.drainedOf(servers.workers()).forEach(worker -> Kube.typed("uncordon", worker));
                watch.awaitNoMaintenance();
            });
            boolean restored = servers.settled().roles().equals(before.roles());
            Told told = traffic.stop();
            traffic.delete();
            told.errors().forEach(error -> Cli.say("#   %s", error));
            return new ScaleResult.Measured(
                    took,
                    trial.protection().hook() ? Optional.empty() : Optional.of(back),
                    told,
                    restored,
                    shards.shardsGone());
        }
    }

    private void drain() {
        List<CompletableFuture<Drain>> drains = trial.drainedOf(servers.workers()).stream()
                .map(worker -> CompletableFuture.supplyAsync(
                        () -> Drain.of(worker, drainTimeout), task -> new Thread(task).start()))
                .toList();
        if (!drains.stream().map(CompletableFuture::join).toList().stream().allMatch(Drain::finished)) {
            throw new IllegalStateException(
                    "kubectl drain has failed, or has not ended within " + drainTimeout.toSeconds() + " s");
        }
    }

    private void restart() {
        Instant end = Instant.now()
                .plus(RESTART_TIMEOUT_PER_POD.multipliedBy(trial.layout().pods()));
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "restart", "statefulsets");
        for (String cluster : trial.layout().clusterNames()) {
            long seconds = Math.max(1, Duration.between(Instant.now(), end).toSeconds());
            Kube.in("rollout", "status", "statefulset/" + cluster, "--timeout=" + seconds + "s");
        }
    }

    private static Duration timed(Runnable work) {
        long began = System.nanoTime();
        work.run();
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
