package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.DrainTarget;

/** One change to the automatic maintenances of a namespace. */
public sealed interface DrainAction {

    /** Returns what is done, for the log. */
    String text();

    /**
     * Creates a NodeMaintenance for the worker or the pod.
     *
     * @param deadline whether the program that removes the worker waits only for minutes
     */
    record Begin(DrainTarget target, String why, boolean deadline) implements DrainAction {
        @Override
        public String text() {
            return "an automatic maintenance starts, because " + why;
        }
    }

    /**
     * Deletes an automatic NodeMaintenance, which restores the cluster.
     *
     * @param stay whether pods that have moved to other workers stay there
     * @param fruitless whether the maintenance ends because no pod was evicted during its turn
     */
    record End(String maintenance, String why, boolean stay, boolean fruitless) implements DrainAction {
        public End(String maintenance, String why, boolean stay) {
            this(maintenance, why, stay, false);
        }

        @Override
        public String text() {
            return "the automatic maintenance " + maintenance + " ends: " + why;
        }
    }

    /** Deletes an automatic NodeMaintenance, and leaves roles and slots where they are. */
    record EndWithoutRestore(String maintenance, String why) implements DrainAction {

        @Override
        public String text() {
            return "the automatic maintenance " + maintenance + " ends without restoring: " + why;
        }
    }

    /** Removes the stop request that is recorded on the pod, because the request no longer counts. */
    record Withdraw(String pod) implements DrainAction {

        @Override
        public String text() {
            return "the request that pod " + pod + " should leave no longer counts";
        }
    }

    /** Removes the note that a person has declined the maintenance, because the cordon has ended. */
    record Forget(String machine) implements DrainAction {

        @Override
        public String text() {
            return "the cordon of worker " + machine + " has ended, so its next drain starts a maintenance again";
        }
    }
}
