package dev.redismaintenance.rest;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.util.OptionalLong;

/**
 * Closes a connection to the REST API whose next request is not complete in time, so that slow clients cannot occupy
 * all connections. The server's idle timeout is not enough, because every byte resets it. This class is thread-safe.
 */
final class RequestDeadline {
    private static final long MILLIS = 10_000;

    private final Vertx vertx;
    private final HttpConnection connection;
    private OptionalLong timer = OptionalLong.empty();
    /**
     * The number of completely received requests, minus the number of responses. It can be negative, because the server
     * may respond before the request is complete, for example if the Host header is missing.
     */
    private int unanswered;

    private boolean closed;

    RequestDeadline(Vertx vertx, HttpConnection connection) {
        this.vertx = vertx;
        this.connection = connection;
    }

    /** Starts the timer that closes the connection, unless the timer is already running. */
    synchronized void start() {
        if (timer.isEmpty() && !closed) {
            timer = OptionalLong.of(vertx.setTimer(MILLIS, id -> connection.close()));
        }
    }

    synchronized void received() {
        if (++unanswered > 0) {
            stop();
        }
    }

    /**
     * Notes that a response was sent. The deadline for the next request starts now, unless the client is authenticated.
     *
     * @param loggedIn whether the Kubernetes API server has accepted the client's token
     */
    synchronized void answered(boolean loggedIn) {
        if (--unanswered <= 0 && !loggedIn) {
            start();
        } else if (unanswered < 0) {
            // The response was sent before the request was complete, so received() will not stop the timer.
            stop();
        }
    }

    synchronized void closed() {
        closed = true;
        stop();
    }

    private void stop() {
        timer.ifPresent(vertx::cancelTimer);
        timer = OptionalLong.empty();
    }
}
