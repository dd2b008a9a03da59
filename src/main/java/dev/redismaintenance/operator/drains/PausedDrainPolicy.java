package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.machine.StopRequests;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Finds the drains whose tool has given up for now, but may try again. Their maintenances are kept for a while, so that
 * the next attempt finds the pods ready to stop, and slots do not move out and back each time. A drain that has evicted
 * all its pods does not count as paused, because the recorded requests disappear with the pods.
 */
record PausedDrainPolicy(StopRequests requests, AutomaticMaintenanceProgress running) {
    /**
     * How long a maintenance that has copied data is kept. With its defaults, cluster-autoscaler pauses for 3 minutes
     * after a failure, and may then need 10 minutes to choose the worker again.
     */
    static final Duration AFTER_COPY = Duration.ofMinutes(15);

    /** Returns whether the maintenance of a worker is kept for the next attempt. */
    boolean keeps(MaintenanceRequest m) {
        if (!m.isOfWorker() || !m.wants()) {
            return false;
        }
        Duration time =
                Collections.max(List.of(requests.requestFor(), running.copiesData(m) ? AFTER_COPY : Duration.ZERO));
        boolean asked = requests.pods().stream()
                .filter(pod -> isHeldOn(pod, m))
                .anyMatch(pod ->
                        Duration.between(pod.leave().request().orElseThrow().at(), requests.now())
                                        .abs()
                                        .compareTo(time)
                                < 0);
        boolean prepares = running.hasBegun(m) || !m.stage().held();
        return asked && prepares && !movesPod(m) && !blocksManualMaintenance(m);
    }

    static boolean isHeldOn(PodFacts pod, MaintenanceRequest worker) {
        return !pod.terminating()
                && pod.isOn(worker.spec().getNodeName())
                && pod.leave()
                        .request()
                        .filter(request -> request.kind() == StopRequest.Kind.Drain)
                        .isPresent();
    }

    /**
     * Returns whether the operator itself would have to evict a pod to move it to another worker. Such a maintenance
     * ends when the drain pauses, because the scheduler could put the evicted pod back on the same worker.
     */
    private boolean movesPod(MaintenanceRequest m) {
        return m.parts(running.all()).stream().anyMatch(own -> own.scope() == MaintenanceScope.MOVE);
    }

    /**
     * Returns whether a manual maintenance of the same cluster is waiting or under way. A manual maintenance has
     * priority over a paused drain. Other automatic maintenances do not count here, because they take turns with the
     * paused drain.
     */
    private boolean blocksManualMaintenance(MaintenanceRequest m) {
        Set<ClusterId> clusters = running.clustersOf(m.target());
        return running.all().stream()
                .filter(other ->
                        !other.automatic() && other.holds() && !other.stage().servesNothing())
                .anyMatch(other -> !Collections.disjoint(clusters, running.clustersOf(other.target())));
    }
}
