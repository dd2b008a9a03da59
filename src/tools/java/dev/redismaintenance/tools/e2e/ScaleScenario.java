package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the trials of the selected {@link ScaleCase}s, each {@code E2E_RUNS} times. A trial reuses the servers of the
 * previous trial if these still have their first roles and workers.
 */
final class ScaleScenario {
    /** The operator runs beside the control plane, so that no drain restarts it or has to wait for it. */
    private static final String VALUES = """
            automatic: { enabled: true, webhook: { enabled: true } }
            tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule }]
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: NotIn, values: [%s] }] }]
            """;

    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(3);

    /** The running Redis clusters of one trial, with their initial roles and slots. The next trial can reuse them. */
    private record Formed(ScaleLayout layout, ScaleServers servers, ScaleServers.State state) {}

    private final KubernetesClient client;
    private final Options options;
    private final Installation installation;
    private Optional<Formed> reusable = Optional.empty();

    ScaleScenario(KubernetesClient client, Options options, Installation installation) {
        this.client = client;
        this.options = options;
        this.installation = installation;
    }

    static String values(List<String> workers) {
        return VALUES.formatted(String.join(", ", workers));
    }

    List<ScaleReport> run() {
        Map<ScaleTrial, List<ScaleResult>> results = new EnumMap<>(ScaleTrial.class);
        try (WorkerPool pool = new WorkerPool(client, options.power())) {
            installation.use(values(pool.all()));
            for (ScaleTrial trial : ScaleTrial.schedule(trials(), options.runs())) {
                Cli.say(
                        "# %s, protected by: %s",
                        trial.text(), trial.protection().text());
                ScaleResult result = attempt(trial, pool);
                results.computeIfAbsent(trial, _ -> new ArrayList<>()).add(result);
                Cli.say("# %s", ScaleReport.line(trial, List.of(result)));
            }
            tryToDeleteServers(pool);
        }
        List<OperatorUsage> operator = OperatorUsage.read(client);
        return options.scaleCases().stream()
                .map(scaleCase -> new ScaleReport(scaleCase, results, operator))
                .toList();
    }

    private List<ScaleTrial> trials() {
        return options.scaleCases().stream()
                .flatMap(scaleCase -> scaleCase.trials().stream())
                .filter(trial -> options.protections().contains(trial.protection()))
                .toList();
    }

    private ScaleResult attempt(ScaleTrial trial, WorkerPool pool) {
        try {
            Formed formed = reusable.filter(old -> old.layout() == trial.layout()
                            && old.servers().settled().equals(old.state()))
                    .orElseGet(() -> form(trial.layout(), pool));
            reusable = Optional.of(formed);
            return new ScaleMeasurement(options, formed.servers(), trial, DRAIN_TIMEOUT)
                    .run(formed.state(), pool.all());
        } catch (RuntimeException e) {
            reusable = Optional.empty();
            Cli.say("# failed: %s", e.getMessage());
            explain();
            return new ScaleResult.Failed(
                    String.valueOf(e.getMessage()).lines().findFirst().orElse(e.toString()));
        }
    }

    private Formed form(ScaleLayout layout, WorkerPool pool) {
        deleteServers(pool);
        ScaleServers servers = new ScaleServers(client, layout, pool.take(layout.workers()));
        return new Formed(layout, servers, servers.create(options.storageClass()));
    }

    /** An error during this clean-up is only printed, because the results would be lost if it were thrown. */
    private void tryToDeleteServers(WorkerPool pool) {
        try {
            deleteServers(pool);
        } catch (IllegalStateException | KubernetesClientException e) {
            Cli.say("# the servers were not deleted: %s", e.getMessage());
        }
    }

    private void deleteServers(WorkerPool pool) {
        new SampleCluster(client, Set.of(), pool.all()).delete();
    }

    /** An error here must not hide the failure that is being explained. */
    private void explain() {
        try {
            System.out.println(Kube.in("get", "pods,poddisruptionbudgets," + Installation.DEFINITION, "-o", "wide"));
            installation.explain();
        } catch (IllegalStateException e) {
            Cli.say("# %s", e.getMessage());
        }
    }
}
