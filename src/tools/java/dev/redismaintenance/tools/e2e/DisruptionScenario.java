package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Runs one {@link DisruptionCase} under client traffic on a new cluster, with the operator and its webhook installed.
 */
final class DisruptionScenario {
    private final KubernetesClient client;
    private final Options options;
    private final Installation installation;
    private final DisruptionCase disruption;
    private final Protection protection;
    private final List<String> workers;
    private final SampleCluster cluster;
    private final Instant began = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    DisruptionScenario(
            KubernetesClient client,
            Options options,
            Installation installation,
            DisruptionCase disruption,
            Protection protection) {
        this.client = client;
        this.options = options;
        this.installation = installation;
        this.disruption = disruption;
        this.protection = protection;
        this.workers = RollingScenario.machines(client);
        this.cluster = new SampleCluster(client, disruption.variations(), workers);
    }

    DisruptionResult run() {
        Cli.say("# %s, protected by: %s", disruption.text(), protection.text());
        installation.use(disruption.chartValues());
        OperatorPods operator = new OperatorPods(client, workers);
        try {
            operator.spread();
            cluster.create(protection);
            DisruptionResult result = measure(operator);
            Cli.say("# %s", result.line());
            result.client().errors().forEach(error -> Cli.say("#   %s", error));
            if (!result.violations().isEmpty()) {
                result.violations().forEach(violation -> Cli.say("# failed: %s", violation));
                explain();
            }
            return result;
        } catch (RuntimeException e) {
            explain();
            throw e;
        } finally {
            if (!options.keep()) {
                cluster.delete();
            }
        }
    }

    private DisruptionResult measure(OperatorPods operator) {
        ServerPods servers = cluster.servers();
        int megabytes = megabytesOfTheClient();
        long keys = cluster.loadLargeShards() + LiveTraffic.keys(megabytes);
        Placement before = servers.settled();
        long epoch = cluster.epoch();
        TrafficPod traffic = TrafficPod.start(options, RollingCluster.client(servers, workers), megabytes);
        try (ClusterWatch watch = new ClusterWatch(client, servers)) {
            DisruptionSteps steps = new DisruptionSteps(cluster, watch, operator, installation, options.power());
            // The picture begins with a few seconds of undisturbed writes, so the case waits for these writes.
            traffic.awaitWrites((long) WritesChart.SECONDS_BEFORE * options.operations() / 2);
            Instant disrupted = Instant.now();
            disruption.run(steps);
            watch.awaitNoMaintenance();
            servers.awaitContainers();
            Placement after = servers.settled();
            Duration untilRest = Duration.between(disrupted, Instant.now());
            Waiting.untilNothing(
                    "pods without a request or a release",
                    Duration.ofMinutes(1),
                    () -> Optional.of(watch.markedPods())
                            .filter(pods -> !pods.isEmpty())
                            .map(String::valueOf));
            if (protection.annotated() && !after.equals(before)) {
                Cli.say("# roles before:%s# roles after:%s", before, after);
            }
            traffic.awaitWrites(500);
            Told told = traffic.stop();
            return new DisruptionResult(
                    disruption,
                    protection,
                    steps.timed(),
                    untilRest,
                    told,
                    keys - cluster.loadedKeys(),
                    watch.restarts(),
                    watch.maintenancesSeen(),
                    before.equals(after),
                    cluster.epoch() != epoch,
                    traffic.history().rates(disrupted));
        }
    }

    /** The client loads its keys one by one, which is too slow for large shards. */
    private int megabytesOfTheClient() {
        if (disruption.variations().contains(Variation.LARGE_SHARDS)) {
            return 0;
        }
        return disruption.variations().contains(Variation.LITTLE_DATA) ? 1 : options.megabytes();
    }

    /** Prints the state before the cluster is deleted. */
    private void explain() {
        print("get", "nodes");
        print("--namespace", Kube.NAMESPACE, "get", "pods,poddisruptionbudgets", "-o", "wide");
        print("--namespace", Kube.NAMESPACE, "describe", Installation.DEFINITION);
        print(
                "--namespace",
                Kube.NAMESPACE,
                "get",
                "events",
                "--sort-by=.metadata.creationTimestamp",
                "--field-selector=reason!=Pulled,reason!=Created,reason!=Started,involvedObject.kind!=PersistentVolumeClaim");
        print("--namespace", Installation.NAMESPACE, "get", "pods", "-o", "wide");
        print(
                "--namespace",
                Installation.NAMESPACE,
                "logs",
                "--selector",
                "app.kubernetes.io/name=" + Chart.NAME,
                "--prefix",
                "--since-time=" + began,
                "--tail=200");
        print(line -> line.startsWith("apiserver_admission_webhook_fail_open_count"), "get", "--raw", "/metrics");
    }

    private static void print(String... arguments) {
        print(line -> true, arguments);
    }

    /** An error here must not hide the failure that is being explained. */
    private static void print(Predicate<String> shown, String... arguments) {
        try {
            Kube.typed(arguments).lines().filter(shown).forEach(line -> System.out.println("           " + line));
        } catch (IllegalStateException e) {
            Cli.say("# %s", e.getMessage());
        }
    }
}
