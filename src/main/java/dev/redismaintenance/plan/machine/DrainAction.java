package dev.redismaintenance.plan.machine;

/** What is to be done for the automatic maintenances of one namespace: one change, then another look. */
public sealed interface DrainAction {

    /** A NodeMaintenance is made for the Kubernetes Node. */
    record Begin(String machine, String why) implements DrainAction {}

    /**
     * The automatic NodeMaintenance is deleted, which restores all.
     *
     * @param stay pods that run on other machines by now stay there
     */
    record End(String maintenance, String why, boolean stay) implements DrainAction {}

    /** The cordon is over, and with it that a person did not want the maintenance. */
    record Forget(String machine) implements DrainAction {}
}
