package dev.redismaintenance.plan;

import java.time.Duration;
import java.util.Map;

/**
 * What the last check of the automatic drains has observed in a namespace. It asks no server.
 *
 * @param demands for each worker or pod that is to leave
 * @param whereabouts by the UID of the automatic maintenance of a pod
 */
public record DrainActivity(Map<DrainTarget, Demand> demands, Map<String, Whereabouts> whereabouts) {
    public static final DrainActivity NONE = new DrainActivity(Map.of(), Map.of());

    /** What shows that pods are to leave. */
    public enum Signal {
        /** The webhook has seen no eviction, so at most a taint announces the drain. */
        ANNOUNCEMENT,
        /** The tool has given up and opened the worker again. Its preparation has copied no data, so it is quickly repeated. */
        PAUSE,
        /** Single pods are evicted while their worker stays in service. */
        EVICTION,
        /** A drain or an update asks for the pods. Without the webhook, a cordon or a taint has to be taken for that. */
        REQUEST;

        public boolean asks() {
            return this == EVICTION || this == REQUEST;
        }
    }

    /**
     * How a program asks for a worker or a pod.
     *
     * @param quiet how long no pod of its maintenance has made progress
     * @param silence the time since its last request
     * @param fruitless how many of its earlier turns have ended without an eviction
     */
    public record Demand(Signal signal, Duration quiet, Duration silence, int fruitless) {}

    /** The location of the pods of an automatic maintenance. */
    public enum Pods {
        /** At least one pod is still on the worker. */
        HERE,
        /** All pods have left the worker, and some are not scheduled yet. */
        UNPLACED,
        /** A scale-down has removed all pods that are still in maintenance, and the maintenance would wait for them. */
        SCALED_AWAY,
        /** The pods that are still in maintenance do not exist, and neither does their StatefulSet. */
        DELETED,
        /** All are on other workers, and not all are ready. */
        ARRIVING,
        /** All are on other workers, and ready unless they were down before. */
        ELSEWHERE
    }

    /**
     * @param away the time since the pod left
     * @param fails no wait makes the pod a copy again: it was down before, or it does not start on its new worker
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
