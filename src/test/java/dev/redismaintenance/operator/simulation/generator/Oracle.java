package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.Call;

/**
 * Checks a run of a generated case from outside the operator. An oracle sees the servers' true state, the commands that
 * reach the servers, and what Kubernetes shows to a user.
 */
interface Oracle {

    /**
     * Runs after each step of a simulated second: after the simulated tools and people have acted, after each
     * reconciliation by the operator, and after the servers have advanced.
     */
    default void afterStep() {}

    default void afterSecond() {}

    /** Runs when the operator sends a command to the server of this pod, before the command takes effect. */
    default void beforeCommand(TrueCluster cluster, String pod, Call call) {}

    /** Runs in place of {@link #beforeCommand} if the command belongs to a repair of the placement. */
    default void beforeRepair(TrueCluster cluster, String pod, Call call) {}

    /**
     * Runs when the webhook has allowed this pod to stop, or when the operator evicts the pod. The pod still exists.
     */
    default void beforeStop(TrueCluster cluster, String pod) {}

    /** Runs when the test case is stuck: nothing has happened for longer than the operator ever waits. */
    default void atStandstill() {}

    /** Runs after all faults have been repaired and all maintenances have ended. */
    default void atEnd() {}
}
