package dev.redismaintenance.plan;

/** Tells what else goes out of service together with the node of a pod. */
public enum MaintenanceScope {
    /** The pod's worker goes out of service too. It may be shut down as soon as this node is in maintenance. */
    MACHINE,
    /**
     * The pod is one part of the maintenance of a whole worker. The worker may be shut down when all its nodes are in
     * maintenance.
     */
    PART,
    /** Nothing else goes out of service. The pod is recreated on the same or another worker, and serves there. */
    MOVE
}
