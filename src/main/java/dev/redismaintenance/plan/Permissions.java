package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.gate.Overrides;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds what the operator's Redis user and the NodeMaintenance allow the operator to do.
 *
 * @param denied for each node, the commands that the Redis user may not run
 * @param slotsDenied for each node, the denied commands that only slot migrations need
 * @param overrides the safety checks that a person has told the operator to ignore
 * @param keyLoss which keys a person is willing to lose if a server that takes over has too little memory
 * @param automatic the facts of an automatic maintenance; empty for a manual maintenance
 */
public record Permissions(
        Map<NodeId, List<String>> denied,
        Map<NodeId, List<String>> slotsDenied,
        Overrides overrides,
        KeyLoss keyLoss,
        Optional<AutomaticRequest> automatic) {
    public static final Permissions ALL = new Permissions(Map.of(), Map.of(), Overrides.NONE, KeyLoss.NONE);

    public Permissions {
        denied = Map.copyOf(denied);
        slotsDenied = Map.copyOf(slotsDenied);
    }

    public Permissions(
            Map<NodeId, List<String>> denied,
            Map<NodeId, List<String>> slotsDenied,
            Overrides overrides,
            KeyLoss keyLoss) {
        this(denied, slotsDenied, overrides, keyLoss, Optional.empty());
    }
}
