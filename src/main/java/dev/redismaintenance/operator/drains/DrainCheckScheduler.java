package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodChangeListener;
import dev.redismaintenance.kubernetes.WatchedPodsAndWorkers;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ResourceMemory;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.threads.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the namespaces that may need an automatic maintenance, and runs the {@link AutomaticMaintenanceReconciler} for each of them. Every
 * operator pod does this.
 */
public record DrainCheckScheduler(
        WatchedPodsAndWorkers source,
        AutomaticMaintenanceReconciler loop,
        OperatorMemory memory,
        Consumer<Map<AutomaticMaintenanceReconciler.Place, Duration>> waiting) {
    private static final Logger LOG = LoggerFactory.getLogger(DrainCheckScheduler.class);

    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final String CHECK = "the check for drains";

    /**
     * Starts to check every second, and also at once when the cache shows the first request to stop a pod. Returns the
     * action that stops the checks.
     */
    public Runnable start(Consumer<PodChangeListener> pods) {
        WorkQueue<String> queue = new WorkQueue<>("drains", 1, name -> {
            try {
                check();
            } catch (RuntimeException e) {
                // Do not rethrow. The queue would back off, which would delay the drains of all other namespaces.
                LOG.warn("{} failed and is tried again", name, e);
            }
            return Optional.of(PERIOD);
        });
        pods.accept((namespace, before, after) -> {
            if (before.leave().request().isEmpty()
                    && after.flatMap(pod -> pod.leave().request()).isPresent()) {
                queue.add(CHECK);
            }
        });
        queue.add(CHECK);
        return queue::stop;
    }

    public void check() {
        Set<String> concerned = new TreeSet<>(source.optedInPods().keySet());
        concerned.addAll(source.optedInStatefulSets().keySet());
        concerned.addAll(source.podsAskedToStop().keySet());
        memory.all().stream().filter(DrainCheckScheduler::isUnfinished).forEach(known -> concerned.add(known.name()));
        // Ask which caches are complete before reading them below. In the other order, a cache could become complete in
        // between, and the partial data read earlier would be taken for complete.
        List<String> namespaces = concerned.stream().filter(source::knows).toList();
        Map<String, Set<String>> pods = source.optedInPods();
        Map<String, Set<String>> sets = source.optedInStatefulSets();
        Map<String, Set<String>> requested = source.podsAskedToStop();
        Optional<List<WorkerDrainState>> machines = concerned.isEmpty() ? Optional.of(List.of()) : source.machines();
        if (machines.isEmpty()) {
            return;
        }
        loop.see(machines.get());
        for (String namespace : namespaces) {
            Set<String> asked = requested.getOrDefault(namespace, Set.of());
            AutomaticMaintenanceReconciler.Asking asking = new AutomaticMaintenanceReconciler.Asking(
                    pods.getOrDefault(namespace, Set.of()),
                    sets.getOrDefault(namespace, Set.of()),
                    !asked.isEmpty(),
                    source.updates(namespace, asked),
                    pod -> source.isScaledAway(namespace, pod),
                    pod -> source.lacksStatefulSet(namespace, pod));
            try {
                loop.reconcile(namespace, asking, machines.get());
                if (!asked.isEmpty()) {
                    loop.remindUpdates(
                            namespace,
                            asking,
                            source.pods(namespace).stream()
                                    .filter(pod -> asked.contains(pod.name()))
                                    .toList());
                }
            } catch (KubernetesException e) {
                LOG.warn("automatic maintenance in namespace {} is tried again: {}", namespace, e.getMessage());
            }
        }
        waiting.accept(loop.waiting());
    }

    /**
     * Returns whether the namespace still has automatic work to finish. An automatic maintenance has to end even if no
     * pod opts in any more, and even if an earlier operator process has created it.
     */
    private static boolean isUnfinished(NamespaceMemory namespace) {
        return !namespace.drains().isEmpty()
                || namespace.lease().holdsFor(NamespaceLease.DRAINS)
                || namespace.resources().values().stream().anyMatch(ResourceMemory::automatic);
    }
}
