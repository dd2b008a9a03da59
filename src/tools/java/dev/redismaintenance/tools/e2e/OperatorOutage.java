package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** No process of the operator runs when a drain begins: evictions have to wait, and to go on when the operator is back. */
final class OperatorOutage {
    private static final Duration LASTS = Duration.ofSeconds(15);
    private static final String OPERATOR = "deployment/" + Chart.NAME;

    private OperatorOutage() {}

    static <T> T during(ServerPods members, String machine, Supplier<T> drain) {
        operator(0);
        Kube.ctl(
                "--namespace",
                Installation.NAMESPACE,
                "wait",
                "--for=delete",
                "pod",
                "--selector",
                "app.kubernetes.io/name=" + Chart.NAME,
                "--timeout=60s");
        List<String> before = pods(members, machine);
        CompletableFuture<T> drained = CompletableFuture.supplyAsync(drain);
        LockSupport.parkNanos(LASTS.toNanos());
        List<String> after = pods(members, machine);
        operator(2);
        T result = drained.join();
        if (!before.equals(after)) {
            throw new IllegalStateException(
                    "while no operator ran, pods left " + machine + ": " + before + " and then " + after);
        }
        return result;
    }

    private static void operator(int processes) {
        Kube.typed("--namespace", Installation.NAMESPACE, "scale", OPERATOR, "--replicas=" + processes);
    }

    private static List<String> pods(ServerPods members, String machine) {
        return members.on(machine).stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .map((Pod pod) -> pod.getMetadata().getUid())
                .toList();
    }
}
