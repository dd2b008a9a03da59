package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.Intent;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Is a maintenance let go because its whole namespace is being deleted?
 *
 * <p>Whoever deletes a namespace wants all in it gone, the pods and the snapshots first of all; what is left of the maintenance is the finalizer
 * that keeps the namespace. Restoring is tried as usual for as long as it takes to come back with {@link #EVERY}; what is not restored by
 * then is opened as if {@code skipShardsRestore} had been asked for: that waits for no gate and no snapshot, puts back what the servers
 * that are still there can be told, and always ends ({@link ForcedOpening}). Asked only of what is being deleted and has not ended
 * by then, so that an ordinary deletion costs nothing.
 */
public final class NamespaceDeletion {
    public static final Duration EVERY = Duration.ofSeconds(5);

    private Optional<Instant> asked = Optional.empty();
    private boolean ending;

    /** Asks for the resource, on the copy of this turn, what a person would ask for. */
    public void letGo(NodeMaintenance resource) {
        if (ending && !resource.getSpec().isSkipShardsRestore()) {
            Intent.letGoWithNamespace(resource);
        }
    }

    /** To be called after a turn that did not release the resource; whether something new was learnt, so that it is looked at again. */
    public boolean learn(Kubernetes kubernetes, NodeMaintenance resource, Instant now) throws KubernetesException {
        if (resource.getMetadata().getDeletionTimestamp() == null || ending) {
            return false;
        }
        asked = asked.or(() -> Optional.of(now));
        if (now.isBefore(asked.get().plus(EVERY))) {
            return false;
        }
        asked = Optional.of(now);
        ending = kubernetes.ends(resource.getMetadata().getNamespace());
        return ending;
    }
}
