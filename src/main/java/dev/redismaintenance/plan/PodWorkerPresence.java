package dev.redismaintenance.plan;

/**
 * Tells whether a pod is still on the worker of its maintenance. The maintenance of a worker restricts only the pods
 * that run on that worker.
 */
public enum PodWorkerPresence {
    /**
     * The pod is kept in maintenance. That also applies on another worker if the pod's slots were migrated. A
     * NodeMaintenance that a person has created with {@code podName} always has this value.
     */
    HERE,
    /**
     * The pod has moved to another worker, and serves as an ordinary node. The maintenance only remembers where the pod
     * has to return.
     */
    AWAY,
    /**
     * The pod has moved to another worker, and is to be evicted once more so that it can return to its former worker.
     */
    GOING_HOME
}
