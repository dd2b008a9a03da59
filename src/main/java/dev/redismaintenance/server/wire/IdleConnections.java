package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.Connection;

/**
 * Keeps one connection to each server between observations that follow each other closely. With TLS, a new one costs more than the
 * questions on it. A maintenance at rest keeps none.
 */
final class IdleConnections {
    /** A server that refuses new logins still serves old ones, so each connection is replaced after this time. */
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    private final Duration idle;
    private final Map<Endpoint, Idle> connections = new ConcurrentHashMap<>();

    /** @param opened a value of {@link System#nanoTime} */
    record Session(Transport transport, Connection connection, long opened) {}

    /** Each pause has an object of its own, so that the timer of an earlier pause does not close the connection. */
    private record Idle(Session session, Object pause) {}

    /** @param idle how long an unused connection stays open; with zero, none does */
    IdleConnections(Duration idle) {
        this.idle = idle;
    }

    /** Returns the connection to a server. Nobody else uses it until it is given back. */
    Optional<Session> take(Endpoint server) {
        return Optional.ofNullable(connections.remove(server)).map(Idle::session);
    }

    /**
     * Closes the connections with the password that this server has refused. They would hide a change of that password, because a server
     * does not end them.
     */
    void closeAllLike(Endpoint refused) {
        connections.keySet().stream()
                .filter(server ->
                        server.settings().password().equals(refused.settings().password()))
                .forEach(server ->
                        take(server).ifPresent(session -> session.transport().abort()));
    }

    /** Keeps the connection, or closes it. */
    void giveBack(Endpoint server, Session session) {
        Idle entry = new Idle(session, new Object());
        boolean old = System.nanoTime() - session.opened() >= LIFETIME.toNanos();
        if (idle.isZero() || old || connections.putIfAbsent(server, entry) != null) {
            session.transport().close();
            return;
        }
        CompletableFuture.delayedExecutor(idle.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {
                    if (connections.remove(server, entry)) {
                        session.transport().abort();
                    }
                });
    }
}
