package dev.redismaintenance.plan.machine;

/** One change to the automatic maintenances of a namespace. The next one is planned from a new observation. */
public sealed interface DrainAction {

    /** Creates a NodeMaintenance for the Kubernetes Node. */
    record Begin(String machine, String why) implements DrainAction {}

    /**
     * Deletes an automatic NodeMaintenance, which restores the cluster.
     *
     * @param stay whether pods that have moved to other workers stay there
     */
    record End(String maintenance, String why, boolean stay) implements DrainAction {}

    /** Removes the note that a person has declined the maintenance, because the cordon has ended. */
    record Forget(String machine) implements DrainAction {}
}
