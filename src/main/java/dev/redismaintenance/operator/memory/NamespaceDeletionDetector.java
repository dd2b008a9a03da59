package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Ends a maintenance whose namespace is being deleted, because the maintenance's finalizer blocks that deletion. The
 * operator first tries a normal restore for the time {@link #EVERY}. Then it treats the resource as if it had
 * {@code skipShardsRestore}, which needs neither a safety check nor a snapshot and always ends ({@link SkipRestoreDeadline}).
 * The namespace is read from the API server only after that time, so a maintenance that ends sooner costs no extra
 * call.
 */
public final class NamespaceDeletionDetector {
    public static final Duration EVERY = Duration.ofSeconds(5);

    private Optional<Instant> asked = Optional.empty();
    private boolean ending;

    /** Returns a copy with {@code skipShardsRestore} if the namespace is being deleted, and otherwise the resource. */
    public NodeMaintenance skipRestoreIfEnding(NodeMaintenance resource) {
        if (!ending || resource.getSpec().isSkipShardsRestore()) {
            return resource;
        }
        NodeMaintenance copy = Serialization.clone(resource);
        MaintenanceIntent.skipRestoreForNamespaceDeletion(copy);
        return copy;
    }

    /**
     * Checks every few seconds whether the namespace of a deleted NodeMaintenance is being deleted too. Returns true
     * only for the call that first finds this out.
     */
    public boolean detect(Kubernetes kubernetes, NodeMaintenance resource, Instant now) throws KubernetesException {
        if (!resource.isMarkedForDeletion() || ending) {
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
