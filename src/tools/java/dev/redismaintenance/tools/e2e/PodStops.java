package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects pods that stopped without the operator's consent. It reports a running pod that stops without the label
 * {@code drainable=true}, unless the operator evicted it or the test has announced the stop.
 */
final class PodStops implements ResourceEventHandler<Pod> {
    private static final String EVICTED = "redis-maintenance.dev/evicted";

    private final Map<String, String> unreleasedByUid = new ConcurrentHashMap<>();
    private final Set<String> expected = ConcurrentHashMap.newKeySet();
    private final Set<String> evictionNotes = ConcurrentHashMap.newKeySet();

    /**
     * Remembers the pods that the operator evicts itself. It writes their UIDs into an annotation of the
     * NodeMaintenance before each eviction.
     */
    void noteEvictionsOf(HasMetadata maintenance) {
        Optional.ofNullable(maintenance.getMetadata().getAnnotations())
                .map(all -> all.get(EVICTED))
                .ifPresent(evictionNotes::add);
    }

    /**
     * Announces that the test will stop this pod in a way that the operator never refuses, such as a deletion, so that
     * the stop is not reported.
     */
    void expect(Pod pod) {
        expected.add(pod.getMetadata().getUid());
    }

    /**
     * Describes each pod that stopped without the operator's consent. The operator's own evictions are filtered out
     * only here, because the watch event that announces an eviction can arrive after the pod has stopped.
     */
    List<String> whileHeld() {
        return unreleasedByUid.entrySet().stream()
                .filter(stop -> evictionNotes.stream().noneMatch(notes -> notes.contains("/" + stop.getKey() + "/")))
                .map(stop -> "the held pod " + stop.getValue() + " has stopped")
                .sorted()
                .toList();
    }

    @Override
    public void onAdd(Pod pod) {
        // A new pod has not stopped.
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
        boolean replaced =
                !before.getMetadata().getUid().equals(pod.getMetadata().getUid());
        if (replaced || (terminating(pod) && !released(pod))) {
            stopped(before);
        }
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        stopped(pod);
    }

    static boolean running(Pod pod) {
        return !terminating(pod)
                && pod.getStatus().getContainerStatuses().stream()
                        .anyMatch(container -> container.getState().getRunning() != null);
    }

    static boolean released(Pod pod) {
        return "true".equals(pod.getMetadata().getLabels().get(ClusterWatch.DRAINABLE));
    }

    private void stopped(Pod before) {
        if (running(before)
                && !released(before)
                && !expected.contains(before.getMetadata().getUid())) {
            unreleasedByUid.put(
                    before.getMetadata().getUid(), before.getMetadata().getName());
            Cli.say("    Pod %s: stops without a release", before.getMetadata().getName());
        }
    }

    private static boolean terminating(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }
}
