package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;

/**
 * Makes the maintenance of a Kubernetes Node end in the same way with every propagation policy of its deletion.
 *
 * <p>With {@code Foreground}, the garbage collector deletes the NodeMaintenances of all pods at once. With {@code Orphan}, it removes their
 * owner references. The operator reads them as if neither had happened. The owner's finalizers cannot tell the policy, because the
 * collector removes its own within moments. So an owner that is being deleted gives a pod its turn by setting {@code mode: Off}.
 */
public final class CascadingDeletion {
    private CascadingDeletion() {}

    /** Returns the NodeMaintenances of a namespace without the changes of the garbage collector. The given objects stay unchanged. */
    public static List<NodeMaintenance> ignoredIn(List<NodeMaintenance> all) {
        List<NodeMaintenance> owners = all.stream()
                .filter(m -> Intent.hasNodeName(m) && m.isMarkedForDeletion())
                .toList();
        return all.stream()
                .map(m -> owners.stream()
                        .filter(owner -> Children.ownedBy(m, owner) || Children.orphanOf(m, owner))
                        .findFirst()
                        .map(owner -> asBefore(m, owner))
                        .orElse(m))
                .toList();
    }

    /** Returns the change that has to precede the deletion of a pod's NodeMaintenance, if deleting it would not end it. */
    public static Optional<NodeMaintenance> turnOf(NodeMaintenance child, NodeMaintenance owner) {
        if (!owner.isMarkedForDeletion() || hasTurn(child)) {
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
        if (!hasTurn(child)) {
            copy.getMetadata().setDeletionTimestamp(null);
        }
        return copy;
    }

    /** A pod that began to return before its owner was deleted goes on. */
    private static boolean hasTurn(NodeMaintenance child) {
        return !child.getSpec().getMode().enters()
                || (child.isMarkedForDeletion()
                        && ProgressReader.record(child).stage().returns());
    }
}
