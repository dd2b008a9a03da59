package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.List;

/**
 * One step in the dry-run plan for a whole worker.
 *
 * @param target the name of the worker or the pod
 * @param within the resulting steps of the pod's own maintenance, as far as they can be predicted
 */
public record WorkerStep(Step step, String target, String message, List<Rehearsal.Foreseen> within) {}
