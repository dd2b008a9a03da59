package dev.redismaintenance.operator.drains;

import java.util.Set;

/** Tells the webhook which workloads fail closed. */
public interface FailClosedWorkloads {
    /** Stands for {@link FailClosed#Never}. */
    FailClosedWorkloads NONE = new FailClosedWorkloads() {
        @Override
        public Set<Workload> urgent() {
            return Set.of();
        }

        @Override
        public Set<Workload> next(Set<Workload> present) {
            return Set.of();
        }
    };

    /** Returns those with a pod that was asked to leave or is in maintenance. It sends no request, so it may be called often. */
    Set<Workload> urgent();

    /** Returns all that have to fail closed. One of the present ones is left out only if the API server confirms that. */
    Set<Workload> next(Set<Workload> present);
}
