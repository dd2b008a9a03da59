package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.List;

/**
 * One step of what a dry run foresees for the whole Kubernetes Node.
 *
 * @param target the Kubernetes Node or the pod
 * @param within what comes of it at the pod, as far as that is foreseen
 */
public record MachineStep(Step step, String target, String message, List<Rehearsal.Foreseen> within) {}
