package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.NodeMaintenance;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Runs the {@link RestraintCase}s under two operator pods with the webhook. They run in turn, because most of them
 * cordon a worker.
 */
record RestraintScenario(KubernetesClient client, Installation installation) {
    /** @param failure empty if the case has passed */
    record Result(RestraintCase restraintCase, Duration took, Optional<String> failure) {}

    List<Result> run(List<RestraintCase> cases) {
        List<String> workers = RollingScenario.machines(client);
        return cases.stream().map(one -> run(one, workers)).toList();
    }

    static String table(List<Result> results) {
        return results.isEmpty()
                ? ""
                : results.stream()
                        .map(r -> Table.cells(
                                r.restraintCase().text(), Table.yes(r.failure().isEmpty()), Table.text(r.took())))
                        .collect(Collectors.joining(
                                "\n", "\n| case | passed | time with its setup |\n|---|---|---|\n", "\n"));
    }

    private Result run(RestraintCase restraintCase, List<String> workers) {
        installation.use(Installation.DEFAULTS);
        Instant began = Instant.now();
        RestraintCluster cluster = new RestraintCluster(client, restraintCase.text());
        Optional<String> failure;
        Cli.say("# case %s", cluster.name);
        try (MaintenanceHistory history = new MaintenanceHistory(client)) {
            failure = attempt(cluster.name, () -> restraintCase.run(new RestraintRun(client, history, cluster)));
        }
        if (failure.isPresent()) {
            attempt("the report of " + cluster.name, () -> explain(cluster));
        } else {
            Cli.say("# %s has passed", cluster.name);
        }
        Optional<String> leftover = attempt("the removal of " + cluster.name, () -> remove(cluster, workers));
        return new Result(restraintCase, Duration.between(began, Instant.now()), failure.or(() -> leftover));
    }

    private static Optional<String> attempt(String what, Runnable steps) {
        try {
            steps.run();
            return Optional.empty();
        } catch (RuntimeException e) {
            Cli.say("# failed: %s: %s", what, e.getMessage());
            return Optional.of(what + ": " + e.getMessage());
        }
    }

    private void explain(RestraintCluster cluster) {
        Cli.say(
                "%n%s",
                Kube.in("get", "pods,poddisruptionbudgets,protectedclusters," + Installation.DEFINITION, "-o", "wide"));
        installation.explain();
        cluster.running().stream().limit(1).forEach(pod -> Cli.say("%s:%n%s", pod, cluster.nodes(pod)));
    }

    private void remove(RestraintCluster cluster, List<String> workers) {
        cluster.delete();
        for (String worker : workers) {
            SpotNotice.withdraw(client, worker);
            Kube.ctl("uncordon", worker);
        }
        OperatorPods.scale(2);
        Installation.awaitReady();
        try {
            Maintenance.endAll(client);
        } finally {
            // A maintenance that does not end would make the later cases fail too.
            for (NodeMaintenance left : client.resources(NodeMaintenance.class)
                    .inNamespace(Kube.NAMESPACE)
                    .list()
                    .getItems()) {
                Kube.in(
                        "patch",
                        Installation.DEFINITION,
                        left.getMetadata().getName(),
                        "--type=merge",
                        "-p",
                        "{\"metadata\":{\"finalizers\":null}}");
            }
            Kube.in("delete", "configmaps", "--selector", RestraintRun.SNAPSHOT);
        }
    }
}
