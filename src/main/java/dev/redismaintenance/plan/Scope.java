package dev.redismaintenance.plan;

/** What else is taken out of service with the node of a pod. */
public enum Scope {
    /** The pod's worker, which may be serviced as soon as the node is in maintenance. */
    MACHINE,
    /** The other nodes of the pod's worker. The worker may be serviced when all are in maintenance. */
    PART,
    /** Nothing: the pod is recreated, on this machine or another one, and serves there. */
    MOVE
}
