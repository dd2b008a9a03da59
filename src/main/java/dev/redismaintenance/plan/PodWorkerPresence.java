package dev.redismaintenance.plan;

/**
 * Tells whether a pod is still on the worker of its maintenance. The maintenance of a worker restricts only the pods
 * that run on that worker.
 */
public enum PodWorkerPresence {
    /**
     * The pod stays out of service, normally because it is still on the worker in maintenance. A pod whose slots were
     * migrated keeps this value on another worker too. So does the pod of a NodeMaintenance that a person has created
     * with {@code podName}.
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
