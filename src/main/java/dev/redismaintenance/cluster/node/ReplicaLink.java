package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.Address;

/**
 * A replica as its primary lists it in {@code INFO replication}.
 *
 * @param online whether the stream flows (the initial copy is over)
 */
public record ReplicaLink(Address address, boolean online) {
}
