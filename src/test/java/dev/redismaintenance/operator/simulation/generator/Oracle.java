package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.Call;

/** Watches a run from outside: the servers' true state, the commands that reach them, and what Kubernetes shows to a user. */
interface Oracle {

    /** Runs after the activities of a second, after each pass of the operator, and after the servers have advanced. */
    default void afterStep() {}

    default void afterSecond() {}

    /** The operator sends this command to the server of this pod. It has not had its effect yet. */
    default void beforeCommand(TrueCluster cluster, String pod, Call call) {}

    /** The same for a command of the repair of a placement. */
    default void beforeRepair(TrueCluster cluster, String pod, Call call) {}

    /** The webhook has let this pod go, or the operator evicts it. It still runs. */
    default void beforeStop(TrueCluster cluster, String pod) {}

    /** Nothing has happened for longer than any wait of the operator. */
    default void atStandstill() {}

    /** All faults are repaired, and all maintenances have ended. */
    default void atEnd() {}
}
