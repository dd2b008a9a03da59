package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Provides as many workers as a layout needs. Additional workers run only until the pool is closed, because idle
 * workers cost processor time.
 */
final class WorkerPool implements AutoCloseable {
    private final KubernetesClient client;
    private final Optional<String> power;
    private final List<String> added = new ArrayList<>();
    private final List<String> removed = new ArrayList<>();

    WorkerPool(KubernetesClient client, Optional<String> power) {
        this.client = client;
        this.power = power;
    }

    /** Returns the Nodes without the control plane's taint. */
    List<String> all() {
        return client.nodes().list().getItems().stream()
                .filter(node -> node.getSpec().getTaints().stream()
                        .noneMatch(taint -> taint.getKey().endsWith("/control-plane")))
                .map(node -> node.getMetadata().getName())
                .sorted()
                .toList();
    }

    /** Deletes a worker as the replacement of a node pool does. The worker is started again when the pool is closed. */
    void remove(String worker) {
        removed.add(worker);
        Cli.shown(power.orElseThrow(), "stop", worker);
        Kube.typed("delete", "node", worker);
    }

    List<String> take(int count) {
        List<String> missing = IntStream.rangeClosed(all().size() + 1, count)
                .mapToObj(number -> "worker-" + number)
                .toList();
        for (String worker : missing) {
            String program = power.orElseThrow(
                    () -> new IllegalStateException("this case needs " + count + " workers, or E2E_POWER"));
            added.add(worker);
            Cli.shown(program, "start", worker);
        }
        missing.forEach(worker -> Cli.quiet(power.orElseThrow(), "ready", worker));
        List<String> workers = all().subList(0, count);
        // A new worker keeps a taint for a moment after it is ready, and would get too few pods.
        Polling.untilNothing(
                "workers without taints",
                Duration.ofMinutes(1),
                () -> workers.stream()
                        .filter(worker -> !client.nodes()
                                .withName(worker)
                                .get()
                                .getSpec()
                                .getTaints()
                                .isEmpty())
                        .findFirst());
        return workers;
    }

    @Override
    public void close() {
        removed.forEach(worker -> Cli.shown(power.orElseThrow(), "start", worker));
        removed.forEach(worker -> Cli.quiet(power.orElseThrow(), "ready", worker));
        for (String worker : added) {
            Cli.shown(power.orElseThrow(), "stop", worker);
            Kube.ctl("delete", "node", worker, "--ignore-not-found");
        }
    }
}
