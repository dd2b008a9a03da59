package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.Text;
import dev.redismaintenance.tools.image.OperatorRun;
import dev.redismaintenance.webhook.InstalledWebhook;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;

/**
 * Measures what the operator's periodic checks cost for many protected Redis clusters without a maintenance. The
 * baseline is the same operator without the CRD ProtectedCluster, in which it reports these checks.
 */
final class ProtectionBench {
    static final int CLUSTERS = 50;

    /** Every cluster is checked at least once in this time. */
    private static final Duration WINDOW = Duration.ofMinutes(5);

    private static final Duration CONTROL_WINDOW = Duration.ofMinutes(1);
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int NAMESPACES = 5;
    private static final Pattern CHANGES =
            Pattern.compile("cmdstat_(config\\|set|cluster\\|(failover|replicate|setslot|meet)|migrate):calls=\\d+");
    private static final String PAGE = """

            - Date: %s; commit: %s
            - Command: `BENCH_PARTS=protection BENCH_PROTECTED=%d make bench-operator`
            - Measured: %s
            - Machine: %s; %s; load %.1f

            Each cluster has six servers on three workers, and there are five namespaces. The operator has the webhook. It runs first without
            the CRD of [ProtectedClusters](../protection.md), for one minute, and then with it, for five. Each window begins %d seconds after
            the start or the last verdict. The run fails if a server gets a command that changes it, or if a maintenance starts.
            The five minutes hold one check of each cluster. Checks come every 3.5 to 4.25 minutes, so over
            hours there should be about 30 %% more. That figure is computed, not measured.

            | ProtectedClusters | CPU, %% of a core | peak resident, MiB | requests a minute | of these, status writes |
            |---|---|---|---|---|
            %s
            %s

            All verdicts were True %.0f seconds after the operator was ready. The other requests are reads and dry runs: %s.
            """;

    private final int clusters;
    private final int port = InstalledWebhook.freePort();
    private final String values = WebhookBench.values(port);

    /** This benchmark's summary line and its section for {@code docs/benchmarks/operator.md}. */
    record Texts(String result, String section) {}

    private record Window(double cpu, long resident, Requests requests, double minutes) {
        double perMinute(Predicate<Requests.Request> which) {
            return requests.all().stream().filter(which).count() / minutes;
        }

        String row(int reports) {
            return Text.of(
                    "| %d | %.1f | %d | %.0f | %.0f |",
                    reports,
                    cpu,
                    resident,
                    perMinute(any -> true),
                    perMinute(request -> request.resource().equals("protectedclusters/status")));
        }
    }

    ProtectionBench(int clusters) {
        if (clusters < 1) {
            throw new IllegalArgumentException("BENCH_PROTECTED must be at least 1");
        }
        this.clusters = clusters;
    }

    Texts run() throws Exception {
        try (KubernetesCluster cluster =
                KubernetesCluster.start(OperatorUnderTest.image(), Path.of("target/image/bench-protection"), values)) {
            List<RedisCluster> servers = new ArrayList<>(List.of(cluster.servers()));
            IntStream.range(1, clusters).forEach(i -> servers.add(create(cluster, i)));
            List<HasMetadata> chart = Chart.objects(OperatorUnderTest.HOME, values);
            InstalledWebhook.onLoopback(chart, port)
                    .forEach(object -> cluster.client().resource(object).serverSideApply());
            List<String> changes = changes(servers);
            Window control;
            try (OperatorRun operator = cluster.operator().start()) {
                operator.awaitReady(PATIENCE);
                control = measure(cluster, operator, CONTROL_WINDOW);
            }
            chart.stream()
                    .filter(object -> object.getMetadata().getName().startsWith("protectedclusters."))
                    .forEach(object -> cluster.client().resource(object).create());
            try (OperatorRun operator = cluster.operator().start()) {
                operator.awaitReady(PATIENCE);
                Instant ready = Instant.now();
                Waiting.untilNothing("all verdicts", PATIENCE, () -> missingVerdicts(cluster));
                Duration first = Duration.between(ready, Instant.now());
                Window checked = measure(cluster, operator, WINDOW);
                boolean maintained = !cluster.client()
                        .resources(NodeMaintenance.class)
                        .inAnyNamespace()
                        .list()
                        .getItems()
                        .isEmpty();
                if (maintained
                        || !changes.equals(changes(servers))
                        || missingVerdicts(cluster).isPresent()) {
                    throw new IllegalStateException(
                            "the checks have changed something, or a verdict has changed:\n" + operator.log());
                }
                return texts(cluster, control, checked, first);
            }
        }
    }

    private static RedisCluster create(KubernetesCluster cluster, int number) {
        return RedisCluster.on(cluster.client(), cluster.kubelet())
                .namespace(KubernetesCluster.NAMESPACE + (number % NAMESPACES == 0 ? "" : "-" + number % NAMESPACES))
                .name("cache" + number)
                .image(Population.IMAGE)
                .primaries(3)
                .replicasPerPrimary(1)
                .args("--save", "", "--cluster-node-timeout", "15000", "--repl-diskless-sync-delay", "0")
                .pods(pod -> pod.edit()
                        .editMetadata()
                        .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                        .and()
                        .build())
                .create();
    }

    private Optional<String> missingVerdicts(KubernetesCluster cluster) {
        LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
        List<String> reasons =
                cluster.client().resources(ProtectedCluster.class).inAnyNamespace().list().getItems().stream()
                        .flatMap(report -> Optional.ofNullable(report.getStatus()).stream())
                        .map(status -> Objects.requireNonNullElse(status.reason(), "good"))
                        .toList();
        return Optional.of(reasons.toString()).filter(text -> Collections.frequency(reasons, "good") != clusters);
    }

    private static List<String> changes(List<RedisCluster> servers) {
        return servers.stream()
                .flatMap(cluster -> cluster.pods().stream().map(pod -> {
                    try (Jedis jedis = cluster.jedis(pod)) {
                        return CHANGES.matcher(jedis.info("commandstats"))
                                .results()
                                .map(MatchResult::group)
                                .sorted()
                                .toList()
                                .toString();
                    }
                }))
                .toList();
    }

    private static Window measure(KubernetesCluster cluster, OperatorRun operator, Duration window) throws Exception {
        TimeUnit.SECONDS.sleep(OperatorBench.SETTLE_SECONDS);
        Instant begin = Instant.now();
        Usage before = Usage.of(operator.pid());
        TimeUnit.SECONDS.sleep(window.toSeconds());
        double cpu = 100 * (Usage.of(operator.pid()).cpuSeconds() - before.cpuSeconds()) / window.toSeconds();
        operator.requireLive();
        return new Window(
                cpu,
                operator.peakResident(),
                cluster.operator().requests(begin, Instant.now()),
                window.toSeconds() / 60.0);
    }

    private Texts texts(KubernetesCluster cluster, Window control, Window checked, Duration first) throws IOException {
        String kinds = checked.requests().counted().entrySet().stream()
                .filter(kind ->
                        !kind.getKey().endsWith("protectedclusters/status") && kind.getValue() >= checked.minutes())
                .map(kind -> Text.of("%.0f `%s`", kind.getValue() / checked.minutes(), kind.getKey()))
                .collect(Collectors.joining(", "));
        return new Texts(
                Text.of(
                        "With %d of them at rest, it uses %.1f %% of a core and %d MiB, and makes %.0f requests a minute.",
                        clusters, checked.cpu(), checked.resident(), checked.perMinute(any -> true)),
                Text.of(
                        PAGE,
                        LocalDate.now(ZoneOffset.UTC),
                        Machine.commit(),
                        clusters,
                        cluster.operator().description(),
                        Machine.description(),
                        cluster.api().description(),
                        Machine.load(),
                        OperatorBench.SETTLE_SECONDS,
                        control.row(0),
                        checked.row(clusters),
                        first.toMillis() / 1000.0,
                        kinds));
    }
}
