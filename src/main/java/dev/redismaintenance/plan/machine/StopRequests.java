package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.plan.DrainTarget;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether somebody still wants to stop a pod. Each attempt to evict, update or scale down a pod is noted on
 * that pod, but nobody tells the operator when a drain is cancelled. Each kind of request therefore has its own rule
 * for when it expires.
 *
 * <ul>
 * <li>An eviction expires when it has not been repeated for a while. The eviction of a drain also expires when the
 *     cordon or the taint is removed, although the maintenance may be kept for the drain's next attempt.</li>
 * <li>An update stays valid while the pod is outdated, because the StatefulSet controller's pauses between attempts
 *     grow to 1,000 seconds. The controller replaces one pod at a time, so only its latest request is valid.</li>
 * <li>A scale-down stays valid while the StatefulSet does not want the pod.</li>
 * </ul>
 *
 * @param pods all pods that have opted in to automatic maintenance
 * @param leaving the workers that are cordoned or marked for removal
 * @param updates the update plan of each StatefulSet, by the name of the StatefulSet
 */
public record StopRequests(
        List<PodFacts> pods, Set<String> leaving, Map<String, UpdatePlan> updates, Duration requestFor, Instant now) {
    /**
     * How long the operator keeps its note that the StatefulSet controller wants to delete a pod, although the
     * StatefulSet shows no update or scale-down. The controller tries to delete a pod before it writes the new revision
     * to the status of the StatefulSet.
     */
    private static final Duration STATUS_LAG = Duration.ofSeconds(5);

    private static final Set<StopRequest.Kind> BY_CONTROLLER =
            Set.of(StopRequest.Kind.Update, StopRequest.Kind.ScaleDown);

    /** A pod that somebody has tried to stop, with the kind and the time of that attempt. */
    public record Asked(PodFacts pod, StopRequest.Kind kind, Instant at) {
        /** Returns the whole worker for a drain, and only the pod for any other request. */
        public DrainTarget target() {
            return kind == StopRequest.Kind.Drain
                    ? new DrainTarget.Worker(pod.kubernetesNode().orElseThrow())
                    : new DrainTarget.Pod(pod.name());
        }
    }

    public List<Asked> counting() {
        return recorded().stream().filter(this::counts).toList();
    }

    /**
     * Returns the pods that nobody is trying to stop any more. The caller removes the note of the old attempt from each
     * pod, so that it is not mistaken for a new attempt at the next cordon or update.
     */
    public List<PodFacts> lapsed() {
        return recorded().stream()
                .filter(asked -> !counts(asked))
                .filter(asked ->
                        !BY_CONTROLLER.contains(asked.kind()) || age(asked).compareTo(STATUS_LAG) >= 0)
                .map(Asked::pod)
                .toList();
    }

    private List<Asked> recorded() {
        return pods.stream()
                .filter(pod -> !pod.terminating())
                .flatMap(pod -> pod.leave().request().map(r -> new Asked(pod, r.kind(), r.at())).stream())
                .toList();
    }

    private boolean counts(Asked asked) {
        // the age is absolute, because a time far in the future (written by hand) would otherwise never expire
        boolean recent = age(asked).abs().compareTo(requestFor) < 0;
        return switch (asked.kind()) {
            case Drain ->
                recent && asked.pod().kubernetesNode().filter(leaving::contains).isPresent();
            case Eviction -> recent;
            case Update -> outdated(asked.pod()) && isLatest(asked);
            case ScaleDown ->
                plan(asked.pod()).filter(plan -> plan.removes(asked.pod())).isPresent();
            case Deletion, Resize -> false;
        };
    }

    private boolean outdated(PodFacts pod) {
        return plan(pod).filter(plan -> plan.outdated(pod)).isPresent();
    }

    private Optional<UpdatePlan> plan(PodFacts pod) {
        return pod.reach().statefulSet().map(updates::get);
    }

    private boolean isLatest(Asked asked) {
        return recorded().stream()
                .filter(other -> other.kind() == StopRequest.Kind.Update && outdated(other.pod()))
                .filter(other -> other.pod()
                        .reach()
                        .statefulSet()
                        .equals(asked.pod().reach().statefulSet()))
                .max(Comparator.comparing(Asked::at)
                        .thenComparing(
                                other -> UpdatePlan.ordinal(other.pod().name()).orElse(0)))
                .equals(Optional.of(asked));
    }

    private Duration age(Asked asked) {
        return Duration.between(asked.at(), now);
    }
}
