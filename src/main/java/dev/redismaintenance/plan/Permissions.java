package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.gate.Overrides;
import java.util.List;
import java.util.Map;

/**
 * What may be done.
 *
 * @param denied      by node, commands that the account may not run
 * @param slotsDenied by node, commands that the account may not run and that only moving slots needs
 * @param overrides   gates that are to be passed over
 * @param keyLoss     which keys may be lost for want of room
 */
public record Permissions(
        Map<NodeId, List<String>> denied, Map<NodeId, List<String>> slotsDenied, Overrides overrides, KeyLoss keyLoss) {
    public static final Permissions ALL = new Permissions(Map.of(), Map.of(), Overrides.NONE, KeyLoss.NONE);

    public Permissions {
        denied = Map.copyOf(denied);
        slotsDenied = Map.copyOf(slotsDenied);
    }
}
