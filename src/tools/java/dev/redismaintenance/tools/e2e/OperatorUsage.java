package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The memory and the restarts of one pod of the operator.
 *
 * @param memory empty if the kubelet has no figures, as for a container that does not run
 */
record OperatorUsage(Optional<Memory> memory, int restarts) {
    private static final String PEAK = "container_memory_max_usage_bytes";
    private static final String LIMIT = "container_spec_memory_limit_bytes";
    private static final double MIB = 1 << 20;

    /** The highest usage and the limit of the container's cgroup, in bytes. */
    record Memory(double peak, double limit) {}

    static List<OperatorUsage> read(KubernetesClient client) {
        return pods(client).stream()
                .map(pod -> new OperatorUsage(
                        memoryOf(pod),
                        pod.getStatus().getContainerStatuses().stream()
                                .mapToInt(ContainerStatus::getRestartCount)
                                .sum()))
                .toList();
    }

    static List<Pod> pods(KubernetesClient client) {
        return client.pods()
                .inNamespace(Installation.NAMESPACE)
                .withLabel("app.kubernetes.io/name", Chart.NAME)
                .list()
                .getItems();
    }

    private static Optional<Memory> memoryOf(Pod pod) {
        String path = "/api/v1/nodes/" + pod.getSpec().getNodeName() + "/proxy/metrics/cadvisor";
        try {
            return parse(Kube.ctl("get", "--raw", path), pod.getMetadata().getName());
        } catch (IllegalStateException e) {
            Cli.say("# %s", e.getMessage());
            return Optional.empty();
        }
    }

    /** @param metrics what the kubelet serves as {@code /metrics/cadvisor} */
    static Optional<Memory> parse(String metrics, String pod) {
        return highest(metrics, PEAK, pod)
                .flatMap(peak -> highest(metrics, LIMIT, pod).map(limit -> new Memory(peak, limit)));
    }

    private static Optional<Double> highest(String metrics, String name, String pod) {
        return metrics.lines()
                .filter(line ->
                        line.startsWith(name + "{container=\"operator\"") && line.contains("pod=\"" + pod + "\""))
                .map(line ->
                        Double.valueOf(line.substring(line.lastIndexOf('}') + 2).split(" ")[0]))
                .max(Comparator.naturalOrder());
    }

    String text() {
        return memory.map(bytes ->
                        String.format(Locale.ROOT, "%.0f of %.0f MiB", bytes.peak() / MIB, bytes.limit() / MIB))
                .orElse("unknown");
    }
}
