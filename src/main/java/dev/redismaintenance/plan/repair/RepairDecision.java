package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.plan.Step;
import java.util.Optional;

/** What the repair of a placement does next. Each message is a sentence without the last full stop. */
public sealed interface RepairDecision {
    RepairReason reason();

    String message();

    /**
     * The operator first stores the repair's progress ({@code record}), and then sends the step's command to a server.
     * Without a step, it only stores the progress.
     */
    record Act(PlacementRepairProgress record, Optional<Step> step, String message) implements RepairDecision {
        Act(PlacementRepairProgress record, Step step, String message) {
            this(record, Optional.of(step), message);
        }

        @Override
        public RepairReason reason() {
            return RepairReason.Repairing;
        }
    }

    /** The repair waits until something changes by itself, or until a person acts. */
    record Wait(RepairReason reason, String message) implements RepairDecision {}

    /** Nothing is to be done until the cluster or its annotation changes. */
    record Done(RepairReason reason, String message) implements RepairDecision {}
}
