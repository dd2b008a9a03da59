package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import java.util.Optional;

/** The state of a node as other nodes report it in {@code CLUSTER NODES}. */
public interface GossipState {
    NodeId id();

    Address address();

    Role role();

    Optional<NodeId> primary();

    SlotRanges slots();

    long configEpoch();
}
