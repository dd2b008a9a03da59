package dev.redismaintenance.plan;

/** Where a pod is for its maintenance. That of a worker concerns only the pods that run there. */
public enum Presence {
    /** The maintenance keeps the pod closed. One with {@code podName} always does. */
    HERE,
    /** The pod has left the worker, and is an ordinary node. Only its way home is remembered. */
    AWAY,
    /** The pod has left the worker, and is to be evicted once more so that it can return. */
    GOING_HOME
}
