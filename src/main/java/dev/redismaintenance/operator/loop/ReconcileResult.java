package dev.redismaintenance.operator.loop;

import dev.redismaintenance.operator.idle.ReadyMonitor;
import java.time.Duration;
import java.util.Optional;

/**
 * What follows for one resource after a pass.
 *
 * @param again the longest time until its next pass
 * @param released the maintenance has ended and nothing is left to undo, so a deleted resource may go
 * @param monitored what its {@code Ready} depends on
 */
record ReconcileResult(Duration again, boolean released, Optional<ReadyMonitor.Scope> monitored) {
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
