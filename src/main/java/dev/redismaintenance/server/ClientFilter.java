package dev.redismaintenance.server;

import java.util.List;

/** Selects client connections of a Redis server. Replication links are never selected. */
public sealed interface ClientFilter {
    record All() implements ClientFilter {}

    /** Selects the Pub/Sub connections. This filter is cheap, because the server lists only those connections. */
    record Subscribers() implements ClientFilter {}

    /**
     * Selects the clients that may be getting MOVED or ASK redirections. Redis counts redirections only per command, as
     * {@code rejected_calls} in {@code INFO commandstats}. So this filter selects each connection whose last command
     * has such rejections.
     */
    record RejectedCommand() implements ClientFilter {}

    record ById(List<Long> ids) implements ClientFilter {
        public ById {
            ids = List.copyOf(ids);
        }
    }
}
