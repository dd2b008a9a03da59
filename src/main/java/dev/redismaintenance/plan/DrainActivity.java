package dev.redismaintenance.plan;

import java.time.Duration;
import java.util.Map;

/**
 * Holds which workers and pods of a namespace somebody is trying to drain, and where the affected pods are now. These
 * facts come from Kubernetes alone, without asking a Redis server.
 *
 * @param demands how actively a program, such as {@code kubectl drain}, is trying to stop each worker or pod
 * @param whereabouts where each pod is, by the UID of the pod's automatic maintenance
 */
public record DrainActivity(Map<DrainTarget, Demand> demands, Map<String, Whereabouts> whereabouts) {
    public static final DrainActivity NONE = new DrainActivity(Map.of(), Map.of());

    /** How the operator knows that somebody wants to stop the pods. */
    public enum Signal {
        /** Nobody has tried to evict a pod yet. At most a taint on the worker announces the drain. */
        ANNOUNCEMENT,
        /**
         * The draining tool has uncordoned the worker, but may try again later. The maintenance has copied no data and
         * is cheap to repeat, so it lets another drain go first.
         */
        PAUSE,
        /** Single pods are evicted while their worker stays in service. */
        EVICTION,
        /**
         * A drain or an update is trying to stop the pods. Without the webhook, a cordon or a taint counts as such a
         * request.
         */
        REQUEST;

        public boolean asks() {
            return this == EVICTION || this == REQUEST;
        }
    }

    /**
     * Describes how actively a program is trying to drain a worker or to stop a pod.
     *
     * @param quiet how long no pod of the maintenance has made progress
     * @param silence the time since the program's last request
     * @param fruitless how many automatic maintenances of this worker or pod have ended without an eviction
     */
    public record Demand(Signal signal, Duration quiet, Duration silence, int fruitless) {}

    /** The location of the pods of an automatic maintenance. */
    public enum Pods {
        /** At least one pod is still on the worker. */
        HERE,
        /** All pods have left the worker, and some are not scheduled yet. */
        UNPLACED,
        /** A scale-down has removed all pods that are still in maintenance, so waiting for them is useless. */
        SCALED_AWAY,
        /** The pods that are still in maintenance do not exist, and neither does their StatefulSet. */
        DELETED,
        /** All pods are on other workers, and some are not ready yet. */
        ARRIVING,
        /** All pods are on other workers. They are ready, except for pods that were down before. */
        ELSEWHERE
    }

    /**
     * Tells where the pod of an automatic maintenance is.
     *
     * @param away the time since the pod left its worker
     * @param fails whether waiting will not make the pod a copy of its shard again, because the pod was down before or
     *     does not start on its new worker
     */
    public record Whereabouts(Pods place, Duration away, boolean fails) {
        public static final Whereabouts HERE = new Whereabouts(Pods.HERE, Duration.ZERO, false);
    }

    public DrainActivity {
        demands = Map.copyOf(demands);
        whereabouts = Map.copyOf(whereabouts);
    }

    public Whereabouts of(String uid) {
        return whereabouts.getOrDefault(uid, Whereabouts.HERE);
    }
}
