package dev.redismaintenance.webhook;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Imitates kube-proxy on the loopback address. Each new connection goes to the next endpoint, and an open connection
 * stays with its endpoint.
 */
final class ServiceProxy implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    final List<Integer> endpoints = new CopyOnWriteArrayList<>();

    private final List<NetSocket> open = new CopyOnWriteArrayList<>();
    private final Vertx vertx = Vertx.vertx();
    private final NetClient client = vertx.createNetClient();
    private final AtomicInteger turn = new AtomicInteger();
    private final NetServer server = vertx.createNetServer()
            .connectHandler(this::forward)
            .listen(0, HOST)
            .toCompletionStage()
            .toCompletableFuture()
            .join();

    int port() {
        return server.actualPort();
    }

    private void forward(NetSocket caller) {
        List<Integer> ports = List.copyOf(endpoints);
        if (ports.isEmpty()) {
            caller.close();
            return;
        }
        caller.pause();
        client.connect(ports.get(turn.getAndIncrement() % ports.size()), HOST)
                .onFailure(refused -> caller.close())
                .onSuccess(endpoint -> {
                    open.add(endpoint);
                    caller.closeHandler(closed -> {
                        open.remove(endpoint);
                        endpoint.close();
                    });
                    caller.handler(bytes -> endpoint.resume().write(bytes)).resume();
                    endpoint.pipeTo(caller);
                });
    }

    /**
     * Delays everything that the endpoints send on the open connections, including the close, until the caller sends
     * its next request. The caller thus sends that request on a connection that the endpoint has already closed.
     */
    void delayUntilNextRequest() {
        open.forEach(NetSocket::pause);
    }

    @Override
    public void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
