package dev.redismaintenance.plan.repair;

import java.util.List;

/**
 * The changes that improve a placement, in their order.
 *
 * @param complete whether the cluster then survives the loss of any one worker, or of any one zone if the plan was made
 *     for zones
 */
public record RepairPlan(List<PlacementChange> changes, boolean complete) {
    public RepairPlan {
        changes = List.copyOf(changes);
    }

    public List<String> steps() {
        return changes.stream().flatMap(change -> change.steps().stream()).toList();
    }

    List<PlacementChange.Attachment> attachments() {
        return changes.stream()
                .filter(PlacementChange.Copies.class::isInstance)
                .flatMap(change -> ((PlacementChange.Copies) change).all().stream())
                .toList();
    }
}
