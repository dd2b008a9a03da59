package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.PendingDeletion.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Records that somebody wants to delete, resize or scale away a pod. The record is kept in annotations of the
 * NodeMaintenance, not of the pod. Changing the pod would raise its resourceVersion, and a deletion or update that
 * names the old version would fail with a conflict ({@code Store.Update} and {@code Store.Delete} in the API server).
 *
 * @param at when the webhook received the request
 * @param started when the server's container started, which distinguishes the server from a later restart in the same
 *     pod
 */
public record DeletionRequest(String podUid, Instant at, Instant started) {

    /**
     * The request expires if the server is still running after this time. The kubelet restarts a container within
     * seconds of its resize, unless the worker lacks room for the new size.
     */
    public static final Duration LIFETIME = Duration.ofSeconds(60);

    private static final String AT = "redis-maintenance.dev/requested-at";
    private static final String STARTED = "redis-maintenance.dev/server-started";

    public static DeletionRequest of(PodFacts pod, Instant now) {
        return new DeletionRequest(pod.uid(), now, pod.reach().started().orElse(Instant.EPOCH));
    }

    /**
     * Reads the request from the annotations. An unreadable time is read as long ago, so that the request expires and
     * the maintenance ends.
     */
    static DeletionRequest read(NodeMaintenance m) {
        return new DeletionRequest(AutomaticMaintenance.podUid(m).orElse(""), time(m, AT), time(m, STARTED));
    }

    private static Instant time(NodeMaintenance m, String annotation) {
        return MaintenanceIntent.annotation(m, annotation)
                .filter(TimeText::isTime)
                .map(Instant::parse)
                .orElse(Instant.EPOCH);
    }

    public Map<String, String> annotations() {
        return Map.of(AutomaticMaintenance.POD_UID, podUid, AT, at.toString(), STARTED, started.toString());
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
        return Duration.between(at, now).abs().compareTo(LIFETIME) < 0 ? Phase.WAITING : Phase.EXPIRED;
    }
}
