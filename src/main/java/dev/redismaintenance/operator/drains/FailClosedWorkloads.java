package dev.redismaintenance.operator.drains;

import java.util.Set;

/**
 * Tells the webhook which workloads fail closed, so that their pods cannot be stopped when a call of the webhook fails.
 */
public interface FailClosedWorkloads {
    /** Stands for {@link FailClosedMode#Never}. */
    FailClosedWorkloads NONE = new FailClosedWorkloads() {
        @Override
        public Set<FailClosedWorkload> urgent() {
            return Set.of();
        }

        @Override
        public Set<FailClosedWorkload> next(Set<FailClosedWorkload> present) {
            return Set.of();
        }
    };

    /**
     * Returns the workloads with a pod that was asked to stop or is in maintenance. The method reads only caches, so it
     * may be called often.
     */
    Set<FailClosedWorkload> urgent();

    /**
     * Returns all workloads whose pods must not be stopped while the webhook is down. A workload from the last result,
     * {@code present}, is dropped only after a read from the API server has confirmed that it no longer needs this.
     */
    Set<FailClosedWorkload> next(Set<FailClosedWorkload> present);
}
