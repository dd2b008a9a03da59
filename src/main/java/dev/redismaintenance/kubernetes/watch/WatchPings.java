package dev.redismaintenance.kubernetes.watch;

import io.fabric8.kubernetes.client.vertx.VertxHttpClientFactory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.WebSocket;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pings the WebSocket of every watch, and closes a WebSocket that does not answer. The client then continues the watch
 * on a new connection, without a new list. A ping is not an API request, and it keeps a load balancer from dropping an
 * idle connection.
 *
 * <p>The Vert.x client of fabric8 7.5.2 ignores {@code websocketPingInterval}, and never calls
 * {@code additionalConfig}. The only public way to reach its sockets is the {@link Vertx} instance that it is given. So
 * this class gives the client a proxy that forwards every call and intercepts new WebSockets.
 */
public final class WatchPings {
    /**
     * The time between pings. A dead connection is closed after at most two intervals. That must be far below one
     * minute, which is the time that each operator pod has to see a renewed webhook certificate through its watch of
     * the Secret.
     */
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(WatchPings.class);
    /**
     * How long Vert.x waits for the API server to confirm the closing of a WebSocket. The Kubernetes client reconnects
     * only after this wait, for which the default is ten seconds.
     */
    private static final int CLOSING_SECONDS = 1;

    private final Vertx vertx;
    private final Duration interval;

    public WatchPings(Vertx vertx, Duration interval) {
        this.vertx = vertx;
        this.interval = interval;
    }

    /** Returns the factory for a Kubernetes client whose watches are pinged. */
    public VertxHttpClientFactory factory() {
        return new VertxHttpClientFactory(proxy(Vertx.class, (self, method, arguments) -> {
            if (method.getName().equals("createHttpClient") && arguments[0] instanceof HttpClientOptions options) {
                return pinging(vertx.createHttpClient(options.setWebSocketClosingTimeout(CLOSING_SECONDS)));
            }
            return call(vertx, method, arguments);
        }));
    }

    private HttpClient pinging(HttpClient client) {
        return proxy(HttpClient.class, (self, method, arguments) -> {
            Object result = call(client, method, arguments);
            if (method.getName().equals("webSocket") && result instanceof Future<?> opening) {
                opening.onSuccess(socket -> ping((WebSocket) socket));
            }
            return result;
        });
    }

    private void ping(WebSocket socket) {
        AtomicBoolean answered = new AtomicBoolean(true);
        socket.pongHandler(pong -> answered.set(true));
        vertx.setPeriodic(interval.toMillis(), timer -> {
            if (socket.isClosed()) {
                vertx.cancelTimer(timer);
            } else if (answered.getAndSet(false)) {
                socket.writePing(Buffer.buffer());
            } else {
                LOG.warn(
                        "the API server has not answered on a watch for {} ms; the operator connects again",
                        interval.toMillis());
                vertx.cancelTimer(timer);
                socket.close();
            }
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
