package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Starts a drain while no operator pod runs. Evictions must wait, and continue when the operator is back. */
final class OperatorOutage {
    private static final Duration DURATION = Duration.ofSeconds(15);

    private OperatorOutage() {}

    static <T> T during(ServerPods servers, String machine, Supplier<T> drain) {
        OperatorPods.stop();
        List<String> before = podUids(servers, machine);
        CompletableFuture<T> drained = CompletableFuture.supplyAsync(drain);
        LockSupport.parkNanos(DURATION.toNanos());
        List<String> after = podUids(servers, machine);
        OperatorPods.scale(2);
        T result = drained.join();
        if (!before.equals(after)) {
            throw new IllegalStateException(
                    "while no operator ran, pods left " + machine + ": " + before + " and then " + after);
        }
        return result;
    }

    private static List<String> podUids(ServerPods servers, String machine) {
        return servers.on(machine).stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .map((Pod pod) -> pod.getMetadata().getUid())
                .toList();
    }
}
