package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Drains a worker on which servers are down, under client traffic. The client starts after the fault, so that it counts
 * only what the drain costs.
 */
final class SickScenario {
    private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

    private final KubernetesClient client;
    private final Options options;
    private final SickTrial trial;
    private final List<String> machines;
    private final String machine;
    private final RollingCluster cache;

    private record Course(boolean drained, String text) {}

    SickScenario(KubernetesClient client, Options options, SickTrial trial) {
        this.client = client;
        this.options = options;
        this.trial = trial;
        this.machines = RollingScenario.machines(client);
        this.machine = machines.get(0);
        this.cache = new RollingCluster(client, PodLayout.SAMPLE, machines);
    }

    SickResult run() {
        Cli.say("# %s", trial);
        try {
            cache.create();
            if (trial.way() == Way.AUTOMATIC) {
                cache.enableAutomaticMaintenance();
            }
            SickResult result = trial.fault() == SickTrial.Fault.NO_POWER ? withoutPower() : withCrashingReplica();
            Cli.say("# %s", result.line());
            return result;
        } finally {
            if (!options.keep()) {
                Maintenance.endAll(client);
                machines.forEach(worker -> Kube.ctl("uncordon", worker));
                cache.delete();
            }
        }
    }

    /**
     * Drains the crashing replica twice. At the second drain, its pod has an address that the cluster has never
     * learned. The replica is still down at the end.
     */
    private SickResult withCrashingReplica() {
        String replica = cache.servers().on(machine).stream()
                .map(SickScenario::name)
                .filter(pod -> shell(pod, "valkey-cli role").startsWith("slave"))
                .findFirst()
                .orElseThrow();
        Cli.say("# the AOF manifest of %s is damaged, and its server stops", replica);
        shell(
                replica,
                "echo damaged > /data/appendonlydir/appendonly.aof.manifest; (sleep 1; kill 1) >/dev/null 2>&1 &");
        awaitFailed(1);
        Set<String> before = primaries();
        TrafficPod traffic = TrafficPod.start(options, cache.client());
        traffic.awaitWrites(500);
        Drain first = drainAndUncordon(machine);
        Waiting.untilNothing(
                "a worker for " + replica,
                Drain.LONG,
                () -> workerOf(replica).isPresent() ? Optional.empty() : Optional.of("none"));
        Drain second = drainAndUncordon(workerOf(replica).orElseThrow());
        traffic.awaitWrites(500);
        return new SickResult(
                trial,
                first.finished() && second.finished(),
                text(first) + "; again with the recreated pod: " + text(second),
                before.equals(primaries()),
                traffic.stop());
    }

    private Drain drainAndUncordon(String worker) {
        Drain drain = Drain.of(worker, trial.way() == Way.AUTOMATIC ? Drain.LONG : Drain.SHORT);
        uncordon(worker);
        return drain;
    }

    private SickResult withoutPower() {
        String power = options.power().orElseThrow();
        int pods = cache.servers().on(machine).size();
        Cli.say("# %s loses its power", machine);
        Cli.quiet(power, "stop", machine);
        Set<String> before;
        TrafficPod traffic;
        Course course;
        try {
            awaitFailed(pods);
            before = primaries();
            traffic = TrafficPod.start(options, cache.client());
            traffic.awaitWrites(500);
            course = drainWithoutKubelet();
        } finally {
            Cli.say("# %s has power again", machine);
            List.of("start", "ready").forEach(command -> Cli.quiet(power, command, machine));
            client.nodes().withName(machine).edit(node -> {
                node.getSpec().getTaints().removeIf(taint -> taint.getKey().equals(OUT_OF_SERVICE));
                node.getMetadata().setResourceVersion(null);
                return node;
            });
        }
        uncordon(machine);
        cache.servers().awaitContainers();
        cache.servers().settled();
        Installation.awaitReady();
        traffic.awaitWrites(500);
        return new SickResult(trial, course.drained(), course.text(), before.equals(primaries()), traffic.stop());
    }

    /**
     * Only a kubelet confirms that a pod has stopped. On a worker without a kubelet, the drain waits until Kubernetes
     * is told that the Node is off.
     */
    private Course drainWithoutKubelet() {
        CompletableFuture<Drain> drain = CompletableFuture.supplyAsync(() -> Drain.of(machine, Drain.LONG));
        Waiting.untilNothing(
                "the evictions",
                Drain.LONG,
                () -> cache.servers().on(machine).stream()
                        .filter(pod -> !evicted(pod))
                        .findFirst()
                        .map(pod -> name(pod) + " is not evicted: " + maintenances()));
        Kube.typedWithErrors(
                "drain",
                machine,
                "--ignore-daemonsets",
                "--delete-emptydir-data",
                "--skip-wait-for-delete-timeout=1",
                "--timeout=120s");
        boolean waited = !drain.isDone();
        Kube.typed("taint", "node", machine, OUT_OF_SERVICE + "=nodeshutdown:NoExecute");
        Drain result = drain.join();
        return new Course(
                result.finished(),
                (waited ? "evicts all pods, and waits for the taint `out-of-service`; then " : "") + text(result));
    }

    /**
     * Whether the drain has evicted the pod. Kubernetes also deletes the pods of an unreachable Node by itself after
     * five minutes, and such a deletion does not count.
     */
    private static boolean evicted(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() != null
                && pod.getStatus().getConditions().stream()
                        .anyMatch(c -> "EvictionByEvictionAPI".equals(c.getReason()));
    }

    private void uncordon(String worker) {
        maintenances().ifPresent(status -> Cli.say("# %s", status));
        Kube.typed("uncordon", worker);
        Waiting.untilNothing("the end of the automatic maintenance", Drain.LONG, this::maintenances);
    }

    private Optional<String> maintenances() {
        return client.resources(NodeMaintenance.class).inNamespace(Kube.NAMESPACE).list().getItems().stream()
                .map(m -> m.getMetadata().getName() + ": "
                        + Optional.ofNullable(m.getStatus()).stream()
                                .flatMap(status -> status.getConditions().stream())
                                .filter(c -> c.getType().equals("Ready"))
                                .map(c -> c.getReason() + ", " + c.getMessage())
                                .collect(Collectors.joining()))
                .reduce((first, next) -> first + " | " + next);
    }

    private void awaitFailed(int servers) {
        Waiting.untilNothing("the failure of " + servers + " servers, and any failover", Duration.ofMinutes(2), () -> {
            List<String[]> failed = nodes().stream()
                    .filter(fields -> fields[2].endsWith(",fail"))
                    .toList();
            return failed.size() == servers && failed.stream().noneMatch(SickScenario::ownsSlots)
                    ? Optional.empty()
                    : Optional.of(failed.size() + " have failed");
        });
    }

    /** Returns the IDs of the nodes that own slots. */
    private Set<String> primaries() {
        return nodes().stream()
                .filter(SickScenario::ownsSlots)
                .map(fields -> fields[0])
                .collect(Collectors.toSet());
    }

    private static boolean ownsSlots(String[] fields) {
        return fields.length > 8;
    }

    /** Returns the fields of {@code CLUSTER NODES}, from a ready server on another worker. */
    private List<String[]> nodes() {
        Pod witness = cache.servers().pods().stream()
                .filter(pod -> !machine.equals(pod.getSpec().getNodeName())
                        && pod.getMetadata().getDeletionTimestamp() == null)
                .filter(pod -> pod.getStatus().getContainerStatuses().stream()
                        .anyMatch(c -> Boolean.TRUE.equals(c.getReady())))
                .findFirst()
                .orElseThrow();
        return shell(name(witness), "valkey-cli cluster nodes")
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.strip().split(" "))
                .toList();
    }

    private Optional<String> workerOf(String pod) {
        return cache.servers().pods().stream()
                .filter(p -> name(p).equals(pod) && p.getStatus().getPodIP() != null)
                .findFirst()
                .map(p -> p.getSpec().getNodeName());
    }

    private static String text(Drain drain) {
        return (drain.finished() ? "ends" : "times out") + " at attempt " + drain.attempts();
    }

    private static String name(Pod pod) {
        return pod.getMetadata().getName();
    }

    private static String shell(String pod, String command) {
        return Kube.in("exec", pod, "-c", "server", "--", "sh", "-c", command);
    }
}
