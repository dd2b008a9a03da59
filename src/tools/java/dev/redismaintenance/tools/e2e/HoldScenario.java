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

/** Runs the {@link HoldCase}s, several at a time in one namespace, under two operator pods with the webhook. */
final class HoldScenario {
    private static final int AT_ONCE = 3;

    private final KubernetesClient client;

    /** @param failure empty if the case has passed */
    record Result(HoldCase holdCase, Duration took, Optional<String> failure) {}

    HoldScenario(KubernetesClient client) {
        this.client = client;
    }

    List<Result> run(List<HoldCase> cases, Installation installation) {
        installation.use(Installation.DEFAULTS);
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try (MaintenanceHistory history = new MaintenanceHistory(client)) {
            List<CompletableFuture<Result>> running = cases.stream()
                    .filter(one -> !one.runsAlone())
                    .map(one -> CompletableFuture.supplyAsync(() -> run(one, history), threads))
                    .toList();
            List<Result> results = new ArrayList<>(
                    running.stream().map(CompletableFuture::join).toList());
            cases.stream().filter(HoldCase::runsAlone).forEach(one -> results.add(run(one, history)));
            return results;
        } finally {
            threads.shutdown();
        }
    }

    private Result run(HoldCase holdCase, MaintenanceHistory history) {
        Instant began = Instant.now();
        HoldCluster cluster = new HoldCluster(client, holdCase.text());
        Optional<String> failure = Optional.empty();
        try {
            holdCase.run(new HoldSteps(cluster, history));
        } catch (RuntimeException e) {
            failure = Optional.of(holdCase.text() + ": " + e.getMessage());
        }
        Cli.say("# %s", failure.map(text -> "failed: " + text).orElse(holdCase.text() + " has passed"));
        Result result = new Result(holdCase, Duration.between(began, Instant.now()), failure);
        cluster.delete();
        return result;
    }

    static String table(List<Result> results) {
        return results.isEmpty()
                ? ""
                : results.stream()
                        .map(r -> Table.cells(
                                r.holdCase().text(), Table.yes(r.failure().isEmpty()), Table.text(r.took())))
                        .collect(Collectors.joining(
                                "\n", "\n| case | passed | time with its setup |\n|---|---|---|\n", "\n"));
    }
}
