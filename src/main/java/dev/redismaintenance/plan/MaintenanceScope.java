package dev.redismaintenance.plan;

/** Tells whether a pod's maintenance takes only the pod out of service, or its worker too. */
public enum MaintenanceScope {
    /**
     * The pod's worker goes out of service too. A person is allowed to shut it down as soon as this one Redis node
     * serves nothing.
     */
    MACHINE,
    /**
     * The pod is one of several in the maintenance of a whole worker. A person is allowed to shut the worker down only
     * when none of its Redis nodes serves anything.
     */
    PART,
    /** Only the pod goes out of service. It is recreated on the same or another worker, and serves there. */
    MOVE
}
