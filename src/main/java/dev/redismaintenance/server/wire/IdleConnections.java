package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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
    private long refusals;

    /** @param opened a value of {@link System#nanoTime} */
    record Session(Transport transport, Connection connection, long opened) {}

    /** Each pause has an object of its own, so that the timer of an earlier pause does not close the connection. */
    private record Idle(Session session, Object pause) {}

    /** @param idle how long an unused connection stays open; with zero, none does */
    IdleConnections(Duration idle) {
        this.idle = idle;
    }

    /** Counts the new connections that have failed. A reader asks before it takes or opens its connection. */
    synchronized long refusals() {
        return refusals;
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
        closeAll(
                server -> server.settings().password().equals(refused.settings().password()));
    }

    /** Closes the connection to a server that a new connection has not reached. */
    void close(Endpoint unreachable) {
        closeAll(unreachable::equals);
    }

    private synchronized void closeAll(Predicate<Endpoint> servers) {
        refusals++;
        connections.keySet().stream()
                .filter(servers)
                .forEach(server ->
                        take(server).ifPresent(session -> session.transport().abort()));
    }

    /**
     * Keeps the connection, or closes it. One that was in use during a refusal is closed, because it would hide that refusal from the
     * next observation.
     *
     * @param refusalsBefore the value of {@link #refusals} before the connection was taken or opened
     */
    void giveBack(Endpoint server, Session session, long refusalsBefore) {
        Idle entry = new Idle(session, new Object());
        boolean old = System.nanoTime() - session.opened() >= LIFETIME.toNanos();
        if (idle.isZero() || old || !keep(server, entry, refusalsBefore)) {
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

    private synchronized boolean keep(Endpoint server, Idle entry, long refusalsBefore) {
        return refusals == refusalsBefore && connections.putIfAbsent(server, entry) == null;
    }
}
