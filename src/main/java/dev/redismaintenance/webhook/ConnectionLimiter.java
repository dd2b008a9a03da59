package dev.redismaintenance.webhook;

import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Limits and closes the connections of the webhook's server, without making a call of the API server fail.
 *
 * <p>A connection is "unverified" until a request on it has shown the webhook's token. Unverified connections have
 * their own limit, at which the oldest is closed, so that idle connections of other clients cannot lock the API server
 * out. They have no short timeout, because Go's HTTP client keeps spare connections that it has not used yet.
 *
 * <p>Only the event loop of the server may use an instance.
 */
final class ConnectionLimiter {
    /** A drain evicts all pods of a worker at once, 110 by default, with up to two calls each. This is enough for four workers. */
    static final int UNVERIFIED_LIMIT = 1024;

    /**
     * The API server keeps 25 idle connections for each webhook. A connection above this limit is closed after its
     * response, which makes no call fail.
     */
    private static final int IDLE_LIMIT = 256;

    /** The delay before a connection is closed, in which bytes that are under way can still arrive. */
    private static final long LINGER_MILLIS = 1000;

    private final Vertx vertx;
    private final int unverifiedLimit;
    private final Set<HttpConnection> unverified = new LinkedHashSet<>();
    private final Set<HttpConnection> busy = new HashSet<>();
    private final Set<HttpConnection> idle = new HashSet<>();
    private final Set<HttpConnection> closing = new HashSet<>();
    private Optional<Promise<Void>> allClosed = Optional.empty();

    ConnectionLimiter(Vertx vertx, int unverifiedLimit) {
        this.vertx = vertx;
        this.unverifiedLimit = unverifiedLimit;
    }

    void opened(HttpConnection connection) {
        if (unverified.size() >= unverifiedLimit) {
            closeIfUnused(unverified.iterator().next());
        }
        unverified.add(connection);
        connection.closeHandler(closed -> forget(connection));
        if (allClosed.isPresent()) {
            vertx.setTimer(LINGER_MILLIS, timer -> closeIfUnused(connection));
        }
    }

    /**
     * Returns whether {@link #closeIfUnused} has already sent a 503 on the connection. The client takes that 503 as the
     * response to its next request, so such a request must not be answered again.
     */
    boolean isClosing(HttpConnection connection) {
        return closing.contains(connection);
    }

    /**
     * Notes that a call with a valid token is under way on the connection. This class does not close such a connection.
     */
    void callBegan(HttpConnection connection) {
        unverified.remove(connection);
        idle.remove(connection);
        busy.add(connection);
    }

    /** Returns whether the connection may stay open after its answer, and then counts it as idle. */
    boolean keep(HttpConnection connection) {
        return idle.size() < IDLE_LIMIT && busy.remove(connection) && idle.add(connection);
    }

    /**
     * Closes the unused connections. The future completes when all connections are closed, including those that first
     * have to finish a call.
     */
    Future<Void> closeAll() {
        allClosed = Optional.of(Promise.promise());
        List<HttpConnection> unused =
                Stream.concat(unverified.stream(), idle.stream()).toList();
        unused.forEach(this::closeIfUnused);
        completeIfAllClosed();
        return allClosed.orElseThrow().future();
    }

    /**
     * Closes a connection that has no call under way, after sending an unrequested 503 with Retry-After. A request may
     * already be on its way, and Go does not repeat a POST whose connection was closed. With the 503, client-go repeats
     * such a request ({@code rest/with_retry.go}). A client that has sent nothing just drops the connection.
     */
    private void closeIfUnused(HttpConnection connection) {
        if (!unverified.remove(connection) && !idle.remove(connection)) {
            return;
        }
        closing.add(connection);
        FullHttpResponse retry =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SERVICE_UNAVAILABLE);
        retry.headers()
                .set(HttpHeaderNames.RETRY_AFTER, "0")
                .set(HttpHeaderNames.CONTENT_LENGTH, "0")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        // Vert.x has no interface for a response without a request.
        ((ConnectionBase) connection).channel().writeAndFlush(retry);
        // The socket is closed later, because a request that arrives at a closed socket resets the connection, and the
        // reset can discard the 503.
        vertx.setTimer(LINGER_MILLIS, timer -> connection.close());
    }

    private void forget(HttpConnection connection) {
        Stream.of(unverified, busy, idle, closing).forEach(connections -> connections.remove(connection));
        completeIfAllClosed();
    }

    private void completeIfAllClosed() {
        if (Stream.of(unverified, busy, idle, closing).allMatch(Set::isEmpty)) {
            allClosed.ifPresent(Promise::tryComplete);
        }
    }
}
