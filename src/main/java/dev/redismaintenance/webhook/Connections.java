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
 * Limits and ends the connections of the server, so that no call fails by that. Those that have not shown the token have a limit of their
 * own, and the oldest of them makes room, so that idle strangers cannot lock the API server out. No timer ends them early, because Go's
 * HTTP client keeps connections that it has opened and then not needed. Only the event loop of the server uses an instance.
 */
final class Connections {
    /** A drain evicts all pods of a worker at once, 110 by default, with up to two calls each. This is enough for four workers. */
    static final int UNVERIFIED_LIMIT = 1024;

    /** The API server keeps 25 idle connections for each webhook. Further ones end with their answer, which harms no call. */
    private static final int IDLE_LIMIT = 256;

    /** The time in which the last bytes cross the network. */
    private static final long LINGER_MILLIS = 1000;

    private final Vertx vertx;
    private final int unverifiedLimit;
    private final Set<HttpConnection> unverified = new LinkedHashSet<>();
    private final Set<HttpConnection> busy = new HashSet<>();
    private final Set<HttpConnection> idle = new HashSet<>();
    private final Set<HttpConnection> closing = new HashSet<>();
    private Optional<Promise<Void>> allClosed = Optional.empty();

    Connections(Vertx vertx, int unverifiedLimit) {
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

    /** Returns whether the connection has had its last answer, which also answers a request that arrives now. */
    boolean isClosing(HttpConnection connection) {
        return closing.contains(connection);
    }

    /** Notes that a call with the token is under way, whose connection nothing here may end. */
    void callBegan(HttpConnection connection) {
        unverified.remove(connection);
        idle.remove(connection);
        busy.add(connection);
    }

    /** Returns whether the connection may stay open after its answer, and then counts it as idle. */
    boolean keep(HttpConnection connection) {
        return idle.size() < IDLE_LIMIT && busy.remove(connection) && idle.add(connection);
    }

    /** Ends the unused connections. The result completes when the others have ended too, with their answers. */
    Future<Void> closeAll() {
        allClosed = Optional.of(Promise.promise());
        List<HttpConnection> unused =
                Stream.concat(unverified.stream(), idle.stream()).toList();
        unused.forEach(this::closeIfUnused);
        completeIfAllClosed();
        return allClosed.orElseThrow().future();
    }

    /**
     * A request may be on its way, and Go does not repeat a POST whose connection has ended. So the connection gets an answer in advance:
     * an idle client drops the connection, and client-go repeats a request after 503 with Retry-After ({@code rest/with_retry.go}).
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
        // A request that meets a closed socket resets the connection, which can discard the answer.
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
