package dev.redismaintenance.operator.loop;

import java.time.Duration;

/**
 * @param again the delay of the next reconciliation
 * @param released the maintenance has ended and nothing is left to undo, so a deleted resource may go
 */
public record ReconcileResult(Duration again, boolean released) {
    static ReconcileResult after(Duration delay) {
        return new ReconcileResult(delay, false);
    }
}
