package dev.redismaintenance.cluster.client;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A behaviour of a client connection that makes its application notice a maintenance. */
public enum ClientTrait {
    READS_FROM_REPLICAS,
    BLOCKS,
    SUBSCRIBES,
    SUBSCRIBES_TO_SHARD,
    /**
     * The client is the Java library Lettuce 6. By default it does not refresh its map of slots to servers, so it keeps
     * using the old primary after a failover (measured, 6.6.0).
     */
    LETTUCE_6;

    /**
     * The commands that block while they wait for data. They are recognised by name, because a client that calls BLPOP
     * in a loop lacks the "blocked" flag of {@code CLIENT LIST} between two calls.
     */
    private static final Set<String> BLOCKING =
            Set.of("blpop", "brpop", "blmove", "blmpop", "brpoplpush", "bzpopmin", "bzpopmax", "bzmpop");

    /** Returns the traits that at least one of the connections has. */
    public static Set<ClientTrait> of(List<ClientConnection> connections) {
        return Stream.of(values())
                .filter(trait -> connections.stream().anyMatch(trait::describes))
                .collect(Collectors.toUnmodifiableSet());
    }

    private boolean describes(ClientConnection connection) {
        return switch (this) {
            case READS_FROM_REPLICAS -> connection.readsFromReplicas();
            case BLOCKS ->
                BLOCKING.contains(connection.command())
                        || (connection.isBlocked() && connection.command().startsWith("xread"));
            case SUBSCRIBES -> connection.channels() > 0;
            case SUBSCRIBES_TO_SHARD -> connection.shardChannels() > 0;
            case LETTUCE_6 -> connection.isLettuce() && connection.version().startsWith("6.");
        };
    }
}
