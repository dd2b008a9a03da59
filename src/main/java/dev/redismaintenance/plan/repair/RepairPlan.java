package dev.redismaintenance.plan.repair;

import java.util.List;

/**
 * The changes that improve a placement, in their order.
 *
 * @param complete the cluster then survives the loss of any one domain for which the plan was made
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
