package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.NodeId;
import java.util.Map;

/** The files that a server has left on a worker: its {@code nodes.conf} and its keys. */
record Disk(Claim own, Map<NodeId, Claim> known, Map<Integer, Long> data, long offset) {

    static Disk of(MemoryNode node) {
        return new Disk(node.claim(), Map.copyOf(node.known), Map.copyOf(node.data), node.offset);
    }

    /**
     * Loads the stored role, slots, peers and keys into the node. The node ID is not loaded here, because the simulated
     * cluster bus manages the IDs.
     */
    void loadInto(MemoryNode node, long now) {
        node.forgetAll();
        known.values().forEach(other -> node.hear(other, -1));
        node.data.clear();
        node.data.putAll(data);
        node.offset = offset;
        node.become(own.role(), own.primary(), own.slots(), own.epoch(), now);
    }
}
