package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.DrainTarget;

/**
 * One change that the operator makes because a drain or an update has begun or ended, such as creating or deleting a
 * NodeMaintenance.
 */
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
     * @param fruitless whether the maintenance ends because nobody evicted a pod while it was first in the queue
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

    /** Removes the operator's note that somebody wants to stop this pod, because that drain or update is over. */
    record Withdraw(String pod) implements DrainAction {

        @Override
        public String text() {
            return "the request that pod " + pod + " should leave no longer counts";
        }
    }

    /**
     * Forgets that a person has deleted the worker's automatic maintenance. The worker is uncordoned now, so its next
     * drain starts a maintenance again.
     */
    record Forget(String machine) implements DrainAction {

        @Override
        public String text() {
            return "the cordon of worker " + machine + " has ended, so its next drain starts a maintenance again";
        }
    }
}
