package dev.redismaintenance.operator.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** The network between an operator and the API server: bytes go through as they are, until it is cut. */
public final class Wire implements AutoCloseable {
    private final ServerSocket door;
    private final int target;
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private final List<Socket> silent = new CopyOnWriteArrayList<>();
    private volatile boolean down;

    /** @param target port of the API server on this machine */
    public Wire(int target) throws IOException {
        this.target = target;
        door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    public int port() {
        return door.getLocalPort();
    }

    /** All connections end, watches as well; new ones are possible. */
    public void cut() {
        open.forEach(Wire::close);
        open.clear();
    }

    /** Nothing gets through any more. */
    public void down() {
        down = true;
        cut();
    }

    /** The open connections carry nothing any more, and neither end is told. New ones work. */
    public void silence() {
        silent.addAll(open);
    }

    public void up() {
        down = false;
    }

    private void accept() {
        while (!door.isClosed()) {
            try {
                Socket here = door.accept();
                if (down) {
                    close(here);
                    continue;
                }
                Socket there = new Socket(InetAddress.getLoopbackAddress(), target);
                open.addAll(List.of(here, there));
                start(() -> carry(here, there));
                start(() -> carry(there, here));
                if (down) {
                    cut();
                }
            } catch (IOException e) {
                if (!door.isClosed()) {
                    throw new java.io.UncheckedIOException(e);
                }
            }
        }
    }

    private void carry(Socket from, Socket to) {
        try (from; to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] some = new byte[16384];
            for (int n = in.read(some); n >= 0; n = in.read(some)) {
                if (!silent.contains(from)) {
                    out.write(some, 0, n);
                }
            }
            while (silent.contains(from) && !door.isClosed()) {
                LockSupport.parkNanos(100_000_000); // the other end must not learn of the close either
            }
        } catch (IOException e) {
            // one end is gone, and so is the other now
        }
        open.removeAll(List.of(from, to));
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "wire");
        thread.setDaemon(true);
        thread.start();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        door.close();
        cut();
    }
}
