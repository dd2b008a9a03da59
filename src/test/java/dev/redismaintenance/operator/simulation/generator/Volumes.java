package dev.redismaintenance.operator.simulation.generator;

/** Where the pods of a cluster keep their files. */
enum Volumes {
    /** The pod has only an emptyDir, so each recreated pod starts empty with a new node ID. */
    NONE,
    /** A claim that follows its pod to any worker. */
    MOVABLE,
    /** A claim that binds its pod to one worker. */
    LOCAL,
    /** A claim on a hostPath without node affinity, so the pod finds different files on each worker. */
    HOST_PATH;

    boolean keepsNodeId() {
        return this == MOVABLE || this == LOCAL;
    }
}
