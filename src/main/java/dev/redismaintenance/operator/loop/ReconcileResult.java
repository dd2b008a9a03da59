package dev.redismaintenance.operator.loop;

import dev.redismaintenance.operator.idle.ReadyConditionMonitor;
import java.time.Duration;
import java.util.Optional;

/**
 * Says what has to happen with one NodeMaintenance after a reconciliation pass.
 *
 * @param again the longest time until the next pass for the resource
 * @param released whether the maintenance has ended and nothing is left to undo, so that the finalizer of a deleted
 *     resource may be removed
 * @param monitored the servers and pods to watch until the next pass, because {@code Ready} depends on them
 */
record ReconcileResult(Duration again, boolean released, Optional<ReadyConditionMonitor.Scope> monitored) {
    ReconcileResult(Duration again, boolean released) {
        this(again, released, Optional.empty());
    }

    ReconcileResult within(Duration most) {
        return again.compareTo(most) > 0 ? new ReconcileResult(most, released, monitored) : this;
    }

    static ReconcileResult after(Duration delay) {
        return new ReconcileResult(delay, false);
    }
}
