package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends bursts of evictions for held pods while the operator's pods are updated. No call of the webhook may fail. */
record EvictionBursts(ReleaseRun run) {
    private static final int EVICTIONS = 30;
    private static final int BURSTS_PER_RESTART = 10;

    /**
     * Sends the bursts while the test holds the Lease {@code redis-maintenance}, the lock that the operator needs to
     * change the servers. No handover can begin, so the webhook must refuse every eviction of a primary.
     */
    void send() {
        ReleaseCluster cluster = run.cluster();
        cluster.create();
        cluster.protect();
        List<Pod> primaries = cluster.shards().stream()
                .map(shard -> cluster.pod(shard.primary()))
                .toList();
        FailedCalls before = FailedCalls.now();
        PodStops stops = new PodStops();
        try (ClusterWatch watch = new ClusterWatch(run.client(), cluster.servers())) {
            watch.notifyOf(stops);
            PersonalLease.during(() -> sendAll(primaries, stops));
        }
        FailedCalls failed = FailedCalls.now().since(before);
        Cli.say("# %s", failed.text());
        require(stops.whileHeld().isEmpty(), String.join(", ", stops.whileHeld()) + "; " + failed.text());
        require(failed.total() == 0, failed.text());
        run.evictions().untilGone(primaries, Drain.LONG);
        run.finish();
    }

    private void sendAll(List<Pod> pods, PodStops stops) {
        Evictions evictions = run.evictions();
        ExecutorService threads = Executors.newCachedThreadPool();
        CompletableFuture<Void> restart = CompletableFuture.completedFuture(null);
        Instant first = Instant.now();
        try {
            for (int burst = 1;
                    burst <= run.options().bursts() && stops.whileHeld().isEmpty();
                    burst++) {
                Instant began = Instant.now();
                Map<Evictions.Outcome, Long> outcomes = sendOne(evictions, pods, threads);
                Cli.say("# burst %d: %s in %s", burst, outcomes, Table.text(Duration.between(began, Instant.now())));
                require(
                        !outcomes.containsKey(Evictions.Outcome.EVICTED),
                        "burst " + burst + " has evicted a held pod: " + outcomes);
                // The operator is not restarted during the first bursts, so that the test also covers connections that
                // have been idle for ten seconds.
                if (burst % BURSTS_PER_RESTART == 4 && restart.isDone()) {
                    restart.join();
                    restart = CompletableFuture.runAsync(OperatorPods::restart, threads);
                }
                // The bursts start exactly five seconds apart, so that a later burst arrives just when a timeout
                // expires that an earlier burst has started in the webhook.
                Polling.pause(Duration.between(Instant.now(), first.plus(Evictions.RETRY.multipliedBy(burst))));
            }
            restart.join();
        } finally {
            threads.shutdown();
        }
    }

    private static Map<Evictions.Outcome, Long> sendOne(Evictions evictions, List<Pod> pods, ExecutorService threads) {
        List<CompletableFuture<Evictions.Answer>> answers = IntStream.range(0, EVICTIONS)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> evictions.ask(pods.get(i % pods.size())), threads))
                .toList();
        return answers.stream()
                .map(CompletableFuture::join)
                .collect(Collectors.groupingBy(Evictions.Answer::outcome, Collectors.counting()));
    }
}
