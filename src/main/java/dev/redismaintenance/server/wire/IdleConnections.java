package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Keeps one idle connection to each Redis server for a short time, so that reads in quick succession can share it. With
 * TLS, opening a connection costs more than the commands that are sent on it. While a maintenance only waits to be
 * ended, the operator reads so rarely that no connection stays open.
 */
final class IdleConnections {
    /**
     * Each connection is replaced after this time. A server that refuses new logins still serves existing connections,
     * so a connection that is kept for ever would hide that problem.
     */
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    private final Duration idle;
    private final Map<Endpoint, Idle> connections = new ConcurrentHashMap<>();
    private long refusals;

    /** @param opened a value of {@link System#nanoTime} */
    record Session(Transport transport, LimitedConnection connection, long opened) {}

    /**
     * An idle connection that a timer will close.
     *
     * @param pause a new object for each idle period, so that the timer of an earlier period does not match this entry
     */
    private record Idle(Session session, Object pause) {}

    /** @param idle how long an unused connection stays open; with zero, no connection is kept */
    IdleConnections(Duration idle) {
        this.idle = idle;
    }

    /**
     * Returns how often opening a new connection has failed. A caller reads this number before it takes or opens a
     * connection, and passes the number to {@link #giveBack}.
     */
    synchronized long refusals() {
        return refusals;
    }

    /** Removes and returns the idle connection to the server. The caller uses it alone until {@link #giveBack}. */
    Optional<Session> take(Endpoint server) {
        return Optional.ofNullable(connections.remove(server)).map(Idle::session);
    }

    /**
     * Closes all idle connections that use the password which this server has refused. A server keeps existing
     * connections open when its password changes, so those connections would hide the change.
     */
    void closeAllLike(Endpoint refused) {
        closeAll(
                server -> server.settings().password().equals(refused.settings().password()));
    }

    /** Closes the idle connection to a server, after an attempt to open a new connection to that server has failed. */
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
     * Keeps the connection for the next read, or closes it. It is closed if any attempt to connect has failed while it
     * was in use. For example, after a password change, the old connection would still work and hide that new logins
     * fail.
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
