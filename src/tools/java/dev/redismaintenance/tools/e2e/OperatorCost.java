package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.awaitility.Awaitility;

/**
 * What the operator has used since it started, or between two readings.
 *
 * @param cpu the CPU time of all operator pods
 * @param lists the list requests for NodeMaintenances, by any client
 * @param writes the write requests for NodeMaintenances, without dry runs
 */
record OperatorCost(Duration cpu, long lists, long writes, long failedCalls) {
    private static final Set<String> WRITES = Set.of("POST", "PUT", "PATCH", "APPLY", "DELETE");
    private static final String CPU = "container_cpu_usage_seconds_total{container=\"operator\"";

    static OperatorCost now(KubernetesClient client) {
        Instant asked = Instant.now();
        String metrics = Kube.ctl("get", "--raw", "/metrics");
        Duration cpu = OperatorUsage.pods(client).stream()
                .map(pod -> cpuAfter(asked, pod))
                .reduce(Duration.ZERO, Duration::plus);
        return new OperatorCost(
                cpu,
                requests(metrics, Set.of("LIST")),
                requests(metrics, WRITES),
                FailedCalls.parse(metrics).total());
    }

    OperatorCost since(OperatorCost before) {
        return new OperatorCost(
                cpu.minus(before.cpu), lists - before.lists, writes - before.writes, failedCalls - before.failedCalls);
    }

    /** @param metrics what the API server serves as {@code /metrics} */
    static long requests(String metrics, Set<String> verbs) {
        return metrics.lines()
                .filter(line ->
                        line.startsWith("apiserver_request_total{") && line.contains("resource=\"nodemaintenances\""))
                .filter(line -> line.contains("dry_run=\"\"")
                        && verbs.stream().anyMatch(verb -> line.contains("verb=\"" + verb + "\"")))
                .mapToLong(line -> Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))))
                .sum();
    }

    /**
     * Waits for a sample of the pod's CPU time that is newer than the given time. The kubelet takes a sample about
     * every ten seconds.
     */
    private static Duration cpuAfter(Instant time, Pod pod) {
        String path = "/api/v1/nodes/" + pod.getSpec().getNodeName() + "/proxy/metrics/cadvisor";
        return Awaitility.await("a new sample of the CPU time")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .atMost(Drain.SHORT)
                .until(
                        () -> cpuAfter(time, pod.getMetadata().getName(), Kube.ctl("get", "--raw", path)),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** @param metrics what the kubelet serves as {@code /metrics/cadvisor}: each sample has its value and its time */
    static Optional<Duration> cpuAfter(Instant time, String pod, String metrics) {
        return metrics.lines()
                .filter(line -> line.startsWith(CPU) && line.contains("pod=\"" + pod + "\""))
                .map(line -> List.of(line.substring(line.lastIndexOf('}') + 2).split(" ")))
                .filter(sample -> Long.parseLong(sample.get(1)) >= time.toEpochMilli())
                .map(sample -> Duration.ofMillis(Math.round(Double.parseDouble(sample.get(0)) * 1000)))
                .findFirst();
    }
}
