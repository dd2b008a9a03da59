package dev.redismaintenance.operator.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Forwards each connection from one loopback address to the same port of another. */
public final class TcpProxy implements AutoCloseable {
    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    public TcpProxy(String address, String target, int port) throws IOException {
        listener = new ServerSocket(port, 50, InetAddress.getByName(address));
        threads.execute(() -> serve(target, port));
    }

    private void serve(String target, int port) {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(target, port);
                threads.execute(() -> copy(client, server));
                threads.execute(() -> copy(server, client));
            }
        } catch (IOException e) {
            // the listener was closed, or the server has ended with the test
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // the other direction has closed both sockets
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
