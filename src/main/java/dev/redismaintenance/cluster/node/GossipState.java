package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import java.util.Optional;

/** How a node stands in its cluster: what other nodes say of it. */
public interface GossipState {
    NodeId id();

    Address address();

    Role role();

    Optional<NodeId> primary();

    SlotRanges slots();

    long configEpoch();
}
