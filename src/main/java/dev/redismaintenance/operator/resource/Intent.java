package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.AllowKeyLoss;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.slots.KeyLoss;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What does a NodeMaintenance ask for? Read from its spec and metadata alone; what its status says is read by {@link Reported}. */
public final class Intent {
    /** On the copy that a turn works with; never written. */
    private static final String NAMESPACE_ENDS = "redis-maintenance.dev/namespace-ends";

    private Intent() {}

    /** Maintenance is wanted: its mode is On, and it is not being deleted. */
    public static boolean wants(NodeMaintenance m) {
        return m.getMetadata().getDeletionTimestamp() == null
                && m.getSpec().getMode().enters();
    }

    /** Only the plan is wanted. What is being deleted is let go in truth, whatever it says. */
    public static boolean dryRun(NodeMaintenance m) {
        return m.getSpec().isDryRun() && m.getMetadata().getDeletionTimestamp() == null;
    }

    /** A whole Kubernetes Node is named, and not a pod. */
    public static boolean hasNodeName(NodeMaintenance m) {
        return m.getSpec().getNodeName() != null && !m.getSpec().getNodeName().isEmpty();
    }

    /** The pod's namespace and name, by which work on its slots is called. */
    public static String pod(NodeMaintenance m) {
        return m.getMetadata().getNamespace() + "/" + m.getSpec().getPodName();
    }

    /** Which keys may be lost where slots move and there is no room for them. */
    public static KeyLoss keyLoss(NodeMaintenance m) {
        return switch (Optional.ofNullable(m.getSpec().getAllowKeyLoss()).orElse(AllowKeyLoss.Never)) {
            case Never -> KeyLoss.NONE;
            case Evict -> KeyLoss.EVICTED;
            case Drop -> KeyLoss.DROPPED;
        };
    }

    /** The reason that a person has given, or nothing. */
    public static String why(NodeMaintenance m) {
        return Optional.ofNullable(m.getSpec().getReason()).orElse("");
    }

    /** Asks, on the copy of one turn, for what a person would ask for whose namespace is being deleted. */
    public static void letGoWithNamespace(NodeMaintenance m) {
        m.getSpec().setSkipShardsRestore(true);
        Map<String, String> annotations = new HashMap<>(
                Optional.ofNullable(m.getMetadata().getAnnotations()).orElse(Map.of()));
        annotations.put(NAMESPACE_ENDS, "true");
        m.getMetadata().setAnnotations(annotations);
    }

    /** Nobody asked for skipShardsRestore: the namespace is being deleted. */
    public static boolean endsWithNamespace(NodeMaintenance m) {
        return Optional.ofNullable(m.getMetadata().getAnnotations())
                .filter(a -> a.containsKey(NAMESPACE_ENDS))
                .isPresent();
    }
}
