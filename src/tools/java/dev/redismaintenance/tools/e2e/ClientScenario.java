package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.ClusterClient;
import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;

/**
 * Runs real client libraries through one {@link ClientCase} on a new sample cluster. The libraries run on this machine,
 * and connect to the addresses of the pods.
 */
final class ClientScenario {
    private static final String NAME = "clients";
    private static final Path LOGS = Path.of("target", "clients");
    /**
     * The time that the libraries get to recover from the deletion of the pod. At least a quarter of this time passes
     * after the end of the maintenance.
     */
    private static final Duration WATCHED = Duration.ofSeconds(60);

    private final KubernetesClient client;
    private final ClientCase tried;
    private final List<String> workers;
    private final SampleCluster cluster;
    private final List<ClientProgram> programs = new ArrayList<>();

    ClientScenario(KubernetesClient client, ClientCase tried) {
        this.client = client;
        this.tried = tried;
        this.workers = RollingScenario.machines(client);
        this.cluster = new SampleCluster(client, Set.of(), workers);
    }

    ClientResult run() {
        Cli.say("# client libraries: %s", tried.text());
        ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
        try {
            cluster.create(Protection.PLAIN);
            String pod = cluster.primaryOn(workers.get(0));
            List<String> seeds = cluster.servers().pods().stream()
                    .filter(p -> !p.getMetadata().getName().equals(pod))
                    .map(p -> p.getStatus().getPodIP())
                    .toList();
            String channel = channelOf(pod);
            try (ClusterClient servers = connect(seeds);
                    ClusterClient publishing = connect(seeds)) {
                publisher.scheduleWithFixedDelay(() -> publish(publishing, channel), 0, 100, TimeUnit.MILLISECONDS);
                start(Map.of("SEEDS", String.join(",", seeds), "CHANNEL", channel), channel);
                return measure(pod, servers);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            publisher.shutdownNow();
            programs.forEach(program -> program.process().destroyForcibly());
            cluster.delete();
        }
    }

    private static void publish(ClusterClient servers, String channel) {
        // A replica accepts SPUBLISH too, so the old primary sends no redirection. The client learns of the new primary
        // only when a call fails.
        if (servers.call(Protocol.Command.SPUBLISH, channel, "1").isEmpty()) {
            servers.refresh();
        }
    }

    private static ClusterClient connect(List<String> seeds) {
        return new ClusterClient(
                seeds.stream().map(ip -> new HostAndPort(ip, 6379)).toList(),
                DefaultJedisClientConfig.builder().build());
    }

    /** Returns a hash tag in one of the pod's slots. */
    private String channelOf(String pod) {
        String ip = client.pods()
                .inNamespace(Kube.NAMESPACE)
                .withName(pod)
                .get()
                .getStatus()
                .getPodIP();
        try (ClusterClient servers = connect(List.of(ip))) {
            return IntStream.range(0, 100)
                    .mapToObj(n -> "{" + n + "}")
                    .filter(tag -> servers.call(Protocol.Command.EXISTS, tag)
                            .filter(answer -> answer.server().getHost().equals(ip))
                            .isPresent())
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void start(Map<String, String> settings, String tag) throws IOException {
        String libraries = Optional.ofNullable(System.getenv("CLIENT_LIBRARIES"))
                .orElseThrow(
                        () -> new IllegalStateException("the client libraries are not installed: run make clients"));
        Files.createDirectories(LOGS);
        for (String line : Files.readAllLines(Path.of(libraries))) {
            for (boolean recommended : List.of(false, true)) {
                Path log = LOGS.resolve(tried.text() + "-" + programs.size() + ".log");
                programs.add(ClientProgram.start(line, recommended, tag + programs.size(), settings, log));
            }
            // The programs start in turn, because their timeouts would expire if all competed for the processors.
            Waiting.untilNothing(
                    "the client programs",
                    Duration.ofMinutes(1),
                    () -> programs.stream()
                            .flatMap(program -> program.missing().stream())
                            .findFirst());
        }
    }

    private ClientResult measure(String pod, ClusterClient servers) {
        Instant from = Instant.now();
        Optional<Maintenance> maintenance = tried.fields().map(fields -> enter(pod, fields));
        Optional<String> stale = maintenance
                .flatMap(m -> m.trueCondition(ConditionType.StaleClients))
                .map(Condition::getMessage);
        Kube.typed("--namespace", Kube.NAMESPACE, "delete", "pod", pod);
        Instant deleted = Instant.now();
        cluster.servers().awaitContainers();
        maintenance.ifPresent(Maintenance::end);
        Instant to =
                Collections.max(List.of(deleted.plus(WATCHED), Instant.now().plus(WATCHED.dividedBy(4))));
        Waiting.untilNothing(
                "the end of the run",
                WATCHED.multipliedBy(2),
                () -> Optional.of("too early").filter(early -> Instant.now().isBefore(to)));
        servers.refresh();
        return new ClientResult(
                tried,
                programs.stream()
                        .map(program -> result(program, servers, from, to))
                        .toList(),
                stale);
    }

    private Maintenance enter(String pod, String fields) {
        Kube.apply("""
                apiVersion: redis-maintenance.dev/v1alpha1
                kind: NodeMaintenance
                metadata: { name: %s }
                spec: { podName: %s%s }
                """.formatted(NAME, pod, fields));
        Kube.typed(
                "--namespace",
                Kube.NAMESPACE,
                "wait",
                Installation.DEFINITION + "/" + NAME,
                "--for=condition=Ready",
                "--timeout=120s");
        return new Maintenance(client, NAME, workers.get(0));
    }

    private static ClientResult.Program result(ClientProgram program, ClusterClient servers, Instant from, Instant to) {
        List<String> lines = program.lines();
        Set<?> stored = Set.copyOf((List<?>) servers.call(Protocol.Command.LRANGE, program.key(), "0", "-1")
                .orElseThrow(() -> new IllegalStateException("the writes cannot be read: " + servers.lastError()))
                .value());
        return new ClientResult.Program(
                program.library(),
                program.recommended(),
                ClientProgram.WORKLOADS.stream()
                        .collect(Collectors.toMap(name -> name, name -> WorkloadResult.of(lines, name, from, to))),
                WorkloadResult.acknowledged(lines).stream()
                        .filter(value -> !stored.contains(value))
                        .count());
    }
}
