package dev.redismaintenance.server;

import java.util.List;

/** Selects client connections of a Redis server. Replication links are never selected. */
public sealed interface ClientFilter {
    record All() implements ClientFilter {}

    /** Selects the Pub/Sub connections. This filter is cheap, because the server lists only those connections. */
    record Subscribers() implements ClientFilter {}

    /**
     * Selects the connections whose last command has {@code rejected_calls} in {@code INFO commandstats}. The server
     * counts every redirection there, so the result includes the clients that are being redirected.
     */
    record RejectedCommand() implements ClientFilter {}

    record ById(List<Long> ids) implements ClientFilter {
        public ById {
            ids = List.copyOf(ids);
        }
    }
}
