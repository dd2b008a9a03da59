package dev.redismaintenance.webhook;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the connections of the server. Those that have not shown the token have a limit of their own, and the oldest of them makes
 * room, so that idle strangers cannot lock the API server out. Only the event loop of the server uses an instance.
 */
final class Connections {
    /** A drain evicts all pods of a worker at once, 110 by default, and each call takes a connection. */
    static final int LIMIT = 256;

    private static final long UNVERIFIED_MILLIS = 10_000;

    private final Vertx vertx;
    private final Map<HttpConnection, Long> unverifiedTimers = new LinkedHashMap<>();
    private final Set<HttpConnection> verified = new HashSet<>();

    Connections(Vertx vertx) {
        this.vertx = vertx;
    }

    void opened(HttpConnection connection) {
        if (unverifiedTimers.size() >= LIMIT) {
            HttpConnection oldest = unverifiedTimers.keySet().iterator().next();
            forget(oldest);
            oldest.close();
        }
        unverifiedTimers.put(connection, vertx.setTimer(UNVERIFIED_MILLIS, timer -> connection.close()));
        connection.closeHandler(closed -> forget(connection));
    }

    /** Notes that the connection has shown the token, and returns whether it may stay open after the answer. */
    boolean keep(HttpConnection connection) {
        if (verified.size() < LIMIT && !verified.contains(connection)) {
            forget(connection);
            verified.add(connection);
        }
        return verified.contains(connection);
    }

    private void forget(HttpConnection connection) {
        Optional.ofNullable(unverifiedTimers.remove(connection)).ifPresent(vertx::cancelTimer);
        verified.remove(connection);
    }
}
