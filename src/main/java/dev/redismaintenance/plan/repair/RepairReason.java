package dev.redismaintenance.plan.repair;

import java.util.Optional;

/** What the repair of a placement does or waits for. */
public enum RepairReason {
    OnlyReported(
            "The annotation does not allow these steps.",
            "Set redis-maintenance.dev/placement=repair, or run the commands of the condition Resilient."),
    InvalidPlacement(
            "The annotation redis-maintenance.dev/placement has a wrong value, or the StatefulSets of the cluster disagree.",
            "Give all of them the same value: keep, failover or repair."),
    WaitingForRest(
            "The next step follows when no maintenance or update runs, and all nodes have been healthy and in sync for a while.",
            ""),
    Repairing("The operator takes the steps, one at a time.", ""),
    StepRefused("A safety check refuses the next step.", "Fix the cause that the message names."),
    StepUndone(
            "The same step was undone or has failed twice, so the operator has stopped for a day.",
            "Find the cause. To try again earlier, set the annotation to keep for a minute."),
    NoStepHelps("No failover and no change of a replica improves the placement.", "See the condition Resilient."),
    NotNeeded("The placement needs no repair.", "");

    private final String sentence;
    private final String fix;

    RepairReason(String sentence, String fix) {
        this.sentence = sentence;
        this.fix = fix;
    }

    public String sentence() {
        return sentence;
    }

    public Optional<String> fix() {
        return Optional.of(fix).filter(text -> !text.isEmpty());
    }
}
