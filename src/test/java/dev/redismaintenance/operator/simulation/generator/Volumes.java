package dev.redismaintenance.operator.simulation.generator;

/** Where the pods of a cluster keep their files. */
enum Volumes {
    /** An emptyDir, so each new pod is a new node. */
    NONE,
    /** A claim that follows its pod to any worker. */
    MOVABLE,
    /** A claim that binds its pod to one worker. */
    LOCAL,
    /** A claim on a hostPath without node affinity, so a pod has other files on each worker. */
    HOST_PATH;

    boolean keepsNodeId() {
        return this == MOVABLE || this == LOCAL;
    }
}
