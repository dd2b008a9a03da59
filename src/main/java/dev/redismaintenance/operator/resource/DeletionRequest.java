package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.PendingDeletion.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Records that somebody wants to delete, resize or scale away a pod. The record is kept in annotations of the
 * NodeMaintenance, not of the pod. Changing the pod would raise its resourceVersion, and a deletion or update that
 * names the old version would fail with a conflict ({@code Store.Update} and {@code Store.Delete} in the API server).
 *
 * @param at when the webhook received the request, or a recent repetition of it
 * @param started when the server's container started, which distinguishes the server from a later restart in the same
 *     pod
 * @param passesAt when a request of the scheduler or of a taint passes, whatever the cluster needs
 */
public record DeletionRequest(
        StopRequest.Kind kind, String podUid, Instant at, Instant started, Optional<Instant> passesAt) {

    /**
     * The request expires if nobody has repeated it for this long, and the server is still running. The kubelet
     * restarts a container within seconds of its resize, unless the worker lacks room for the new size.
     */
    public static final Duration LIFETIME = Duration.ofSeconds(60);

    /**
     * How long the scheduler and the taint controller wait. Their client sends a request eleven times
     * ({@code with_retry.go} in client-go), which takes about 90 seconds with calls of the webhook that stay open.
     */
    public static final Duration LONGEST_PREEMPTION = Duration.ofSeconds(60);

    private static final Duration RENEWAL = LIFETIME.dividedBy(3);

    private static final String AT = "redis-maintenance.dev/requested-at";
    private static final String STARTED = "redis-maintenance.dev/server-started";
    private static final String PASSES_AT = "redis-maintenance.dev/passes-at";

    /** @param preempts whether the request comes from the scheduler or a taint */
    public static DeletionRequest of(StopRequest.Kind kind, PodFacts pod, boolean preempts, Instant now) {
        return new DeletionRequest(
                kind,
                pod.uid(),
                now,
                pod.reach().started().orElse(Instant.EPOCH),
                Optional.of(now.plus(LONGEST_PREEMPTION)).filter(time -> preempts));
    }

    /**
     * Reads the request from the annotations. An unreadable time is read as long ago, so that the request expires and
     * the maintenance ends.
     */
    static DeletionRequest read(StopRequest.Kind kind, NodeMaintenance m) {
        return new DeletionRequest(
                kind,
                AutomaticMaintenance.podUid(m).orElse(""),
                time(m, AT).orElse(Instant.EPOCH),
                time(m, STARTED).orElse(Instant.EPOCH),
                time(m, PASSES_AT));
    }

    private static Optional<Instant> time(NodeMaintenance m, String annotation) {
        return MaintenanceIntent.annotation(m, annotation)
                .filter(TimeText::isTime)
                .map(Instant::parse);
    }

    public Map<String, String> annotations() {
        Map<String, String> all = new HashMap<>(
                Map.of(AutomaticMaintenance.POD_UID, podUid, AT, at.toString(), STARTED, started.toString()));
        passesAt.ifPresent(time -> all.put(PASSES_AT, time.toString()));
        return all;
    }

    /** Returns the annotations to write if this stored request is repeated. Most repetitions need no write. */
    public Map<String, String> changesFor(DeletionRequest repeated) {
        Map<String, String> changes = new HashMap<>();
        if (Duration.between(at, repeated.at).compareTo(RENEWAL) >= 0) {
            changes.put(AT, repeated.at.toString());
        }
        if (passesAt.isEmpty()) {
            repeated.passesAt.ifPresent(time -> changes.put(PASSES_AT, time.toString()));
        }
        return changes;
    }

    public boolean isOverdue(Instant now) {
        return passesAt.filter(time -> !now.isBefore(time)).isPresent();
    }

    /** Returns whether this is the pod of the request, and its server has not restarted since the request. */
    public boolean means(PodFacts pod) {
        return pod.uid().equals(podUid)
                && pod.reach().started().orElse(Instant.EPOCH).equals(started);
    }

    public Phase phase(Optional<PodFacts> pod, Instant now) {
        if (pod.filter(found -> means(found) && !found.terminating()).isEmpty()) {
            return Phase.STOPPED;
        }
        if (Duration.between(at, now).abs().compareTo(LIFETIME) < 0) {
            return Phase.WAITING;
        }
        boolean deferred =
                kind == StopRequest.Kind.Resize && pod.get().reach().container().resizePending();
        return deferred ? Phase.DEFERRED : Phase.EXPIRED;
    }
}
