package dev.redismaintenance.operator.loop;

import java.time.Duration;

/**
 * What a turn left behind.
 *
 * @param again    when to come again
 * @param released the resource is being deleted, and nothing of it is left to undo
 */
public record ReconcileResult(Duration again, boolean released) {}
