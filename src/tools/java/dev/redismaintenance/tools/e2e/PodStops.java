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
 * Finds the pods that have stopped while they were held. A pod counts as held if it was running, had no release, and
 * was not evicted by the operator itself.
 */
final class PodStops implements ResourceEventHandler<Pod> {
    private static final String EVICTED = "redis-maintenance.dev/evicted";

    private final Map<String, String> unreleasedByUid = new ConcurrentHashMap<>();
    private final Set<String> expected = ConcurrentHashMap.newKeySet();
    private final Set<String> evictionNotes = ConcurrentHashMap.newKeySet();

    /** A maintenance names the UID of a pod in an annotation before it evicts that pod. */
    void noteEvictionsOf(HasMetadata maintenance) {
        Optional.ofNullable(maintenance.getMetadata().getAnnotations())
                .map(all -> all.get(EVICTED))
                .ifPresent(evictionNotes::add);
    }

    /** The test is about to stop this pod in a way that needs no release. */
    void expect(Pod pod) {
        expected.add(pod.getMetadata().getUid());
    }

    /**
     * Returns the held pods that have stopped. The operator's own evictions are filtered out only now, because pods and
     * maintenances have separate watches, whose events arrive in any order.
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
