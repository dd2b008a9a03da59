package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Runs the {@link ReleaseCase}s under two operator pods with the webhook, side by side where they cannot disturb each
 * other.
 */
record ReleaseScenario(KubernetesClient client, Options options, Installation installation) {
    /**
     * The Helm values for the operator. Some cases cancel a drain and wait until the operator gives up on the eviction,
     * so that wait is shortened to 45 seconds.
     */
    static final String VALUES = """
            automatic: { enabled: true, webhook: { enabled: true, requestSeconds: 45 } }
            nodeName: { allowed: true }
            """;

    /** @param failure empty if the case has passed */
    record Result(ReleaseCase releaseCase, Duration took, Optional<String> failure) {}

    List<Result> run() {
        List<String> workers = RollingScenario.machines(client);
        List<Result> results = new ArrayList<>();
        for (List<ReleaseCase> group : groups(options.releaseCases())) {
            if (group.contains(ReleaseCase.UPGRADE) || group.contains(ReleaseCase.UPGRADE_TWO_SNAPSHOTS)) {
                installation.useEarlier(VALUES);
            } else {
                installation.use(VALUES);
                new OperatorPods(client, workers).spread();
            }
            results.addAll(runTogether(group));
            workers.forEach(worker -> Kube.ctl("uncordon", worker));
            OperatorPods.scale(2);
            Maintenance.endAll(client);
        }
        return results;
    }

    static List<List<ReleaseCase>> groups(List<ReleaseCase> cases) {
        List<ReleaseCase> together = cases.stream()
                .filter(ReleaseCase::touchesOnlyItsCluster)
                .distinct()
                .toList();
        return cases.stream()
                .sorted()
                .map(one -> one.touchesOnlyItsCluster() ? together : List.of(one))
                .distinct()
                .toList();
    }

    static String table(List<Result> results) {
        return results.isEmpty()
                ? ""
                : results.stream()
                        .map(r -> Table.cells(
                                r.releaseCase().text(), Table.yes(r.failure().isEmpty()), Table.text(r.took())))
                        .collect(Collectors.joining(
                                "\n", "\n| case | passed | time with its setup |\n|---|---|---|\n", "\n"));
    }

    private List<Result> runTogether(List<ReleaseCase> group) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (MaintenanceHistory history = new MaintenanceHistory(client)) {
            List<CompletableFuture<Result>> running = group.stream()
                    .map(one -> CompletableFuture.supplyAsync(() -> run(one, history), threads))
                    .toList();
            return running.stream().map(CompletableFuture::join).toList();
        } finally {
            threads.shutdown();
        }
    }

    private Result run(ReleaseCase releaseCase, MaintenanceHistory history) {
        Instant began = Instant.now();
        ReleaseCluster cluster = new ReleaseCluster(client, releaseCase.text());
        Optional<String> failure = Optional.empty();
        try {
            releaseCase.run(new ReleaseRun(client, options, installation, history, cluster));
            Cli.say("# %s has passed", releaseCase.text());
        } catch (RuntimeException e) {
            failure = Optional.of(releaseCase.text() + ": " + e.getMessage());
            Cli.say("# failed: %s", failure.get());
            installation.explain();
        }
        Result result = new Result(releaseCase, Duration.between(began, Instant.now()), failure);
        cluster.delete();
        return result;
    }
}
