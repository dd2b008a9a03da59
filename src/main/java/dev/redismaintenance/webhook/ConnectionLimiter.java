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
 * <p>A connection is "unverified" until a request on it has shown the secret token that identifies the API server. When
 * there are too many unverified connections, the oldest is closed, so that other clients cannot lock the API server
 * out. A short timeout is not used instead, because the API server's Go client opens connections before it needs them.
 *
 * <p>Only the event loop of the server may use an instance.
 */
final class ConnectionLimiter {
    /**
     * The limit of connections that have not yet authenticated. It suffices to drain four workers at once: each has up
     * to 110 pods by default, and each eviction causes up to two calls of the webhook.
     */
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

    /**
     * Moves the connection to the idle connections after a response. Returns false if the caller has to close it
     * instead, for example because too many connections are idle.
     */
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
     * Closes an idle connection, after sending a 503 with Retry-After that no request has asked for. The API server
     * might be sending a request at this very moment. If the connection were only closed, that call would fail, because
     * Go does not repeat a POST. With the 503, client-go repeats it ({@code rest/with_retry.go}). A client that has
     * sent nothing just drops the connection.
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
