package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;

/**
 * Makes the maintenance of a worker end in the same way, whichever propagation policy its deletion has.
 *
 * <p>With {@code Foreground}, the garbage collector deletes the NodeMaintenances of all the worker's pods at once. With
 * {@code Orphan}, the collector removes their owner references. The operator reads the pods' NodeMaintenances as if the
 * collector had done neither. The finalizers of the worker's NodeMaintenance do not reveal the policy, because the
 * collector removes its own finalizer within moments.
 *
 * <p>A deletion timestamp on a pod's NodeMaintenance may therefore come from the collector. While the worker's
 * NodeMaintenance is being deleted, the operator starts each pod's return to service by setting {@code mode: Off}.
 */
public final class CascadingDeletion {
    private CascadingDeletion() {}

    /**
     * Returns the NodeMaintenances of a namespace as they were before the garbage collector deleted or orphaned any of
     * them. The given objects are not modified.
     */
    public static List<NodeMaintenance> ignoredIn(List<NodeMaintenance> all) {
        List<NodeMaintenance> owners = all.stream()
                .filter(m -> MaintenanceIntent.hasNodeName(m) && m.isMarkedForDeletion())
                .toList();
        return all.stream()
                .map(m -> owners.stream()
                        .filter(owner -> Children.ownedBy(m, owner) || Children.orphanOf(m, owner))
                        .findFirst()
                        .map(owner -> asBefore(m, owner))
                        .orElse(m))
                .toList();
    }

    /**
     * Returns a copy of the pod's NodeMaintenance with {@code mode: Off}, which the caller has to store before it
     * deletes that resource. Returns empty if the deletion alone ends the pod's maintenance.
     */
    public static Optional<NodeMaintenance> turnOf(NodeMaintenance child, NodeMaintenance owner) {
        if (!owner.isMarkedForDeletion() || mayReturnToService(child)) {
            return Optional.empty();
        }
        NodeMaintenance off = Serialization.clone(child);
        off.getSpec().setMode(Mode.Off);
        return Optional.of(off);
    }

    private static NodeMaintenance asBefore(NodeMaintenance child, NodeMaintenance owner) {
        NodeMaintenance copy = StatusQuote.copy(child);
        if (!Children.ownedBy(child, owner)) {
            copy.getMetadata().setOwnerReferences(List.of(Children.referenceTo(owner)));
        }
        if (!mayReturnToService(child)) {
            copy.getMetadata().setDeletionTimestamp(null);
        }
        return copy;
    }

    /**
     * Returns whether the pod may return to service now. A pod whose return began before the worker's NodeMaintenance
     * was deleted continues its return.
     */
    private static boolean mayReturnToService(NodeMaintenance child) {
        return !child.getSpec().getMode().enters()
                || (child.isMarkedForDeletion()
                        && ProgressReader.record(child).stage().returns());
    }
}
