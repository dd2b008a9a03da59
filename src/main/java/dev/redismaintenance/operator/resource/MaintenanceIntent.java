package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.AllowKeyLoss;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.slots.KeyLoss;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the spec and the metadata of a NodeMaintenance to tell what the resource requests. */
public final class MaintenanceIntent {
    /**
     * Marks a NodeMaintenance whose restore is skipped because its namespace is being deleted. The annotation is set
     * only on the in-memory copy of one reconciliation, and is never stored.
     */
    private static final String NAMESPACE_ENDS = "redis-maintenance.dev/namespace-ends";

    private MaintenanceIntent() {}

    /** Returns whether maintenance is requested: the mode is On, and the resource is not being deleted. */
    public static boolean wants(NodeMaintenance m) {
        return !m.isMarkedForDeletion() && m.getSpec().getMode().enters();
    }

    /**
     * Returns whether the operator should only list its steps. A deleted resource always ends for real, even with
     * dryRun.
     */
    public static boolean dryRun(NodeMaintenance m) {
        return m.getSpec().isDryRun() && !m.isMarkedForDeletion();
    }

    public static boolean hasNodeName(NodeMaintenance m) {
        return m.getSpec().getNodeName() != null && !m.getSpec().getNodeName().isEmpty();
    }

    /** Returns which keys may be lost if slots move to a node without room for them. */
    public static KeyLoss keyLoss(NodeMaintenanceSpec spec) {
        return switch (Optional.ofNullable(spec.getAllowKeyLoss()).orElse(AllowKeyLoss.Never)) {
            case Never -> KeyLoss.NONE;
            case Evict -> KeyLoss.EVICTED;
            case Drop -> KeyLoss.DROPPED;
        };
    }

    /** Returns {@code spec.reason}, or an empty string. */
    public static String why(NodeMaintenance m) {
        return Optional.ofNullable(m.getSpec().getReason()).orElse("");
    }

    /** Sets skipShardsRestore on the in-memory copy, because the namespace is being deleted. */
    public static void skipRestoreForNamespaceDeletion(NodeMaintenance m) {
        m.getSpec().setSkipShardsRestore(true);
        Map<String, String> annotations = new HashMap<>(
                Optional.ofNullable(m.getMetadata().getAnnotations()).orElse(Map.of()));
        annotations.put(NAMESPACE_ENDS, "true");
        m.getMetadata().setAnnotations(annotations);
    }

    /** Returns whether the operator, not a person, has set skipShardsRestore because the namespace is being deleted. */
    public static boolean endsWithNamespace(NodeMaintenance m) {
        return annotation(m, NAMESPACE_ENDS).isPresent();
    }

    static Optional<String> annotation(NodeMaintenance m, String name) {
        return Optional.ofNullable(m.getMetadata().getAnnotations()).map(annotations -> annotations.get(name));
    }
}
