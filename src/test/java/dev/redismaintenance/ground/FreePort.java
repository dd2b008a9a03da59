package dev.redismaintenance.ground;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds a free port for a program that needs one before it starts. It avoids the ports of outgoing connections (from 32768, {@code
 * ip_local_port_range}), because any connection could take such a port before the program does.
 */
public final class FreePort {

    private static final int FIRST = 20_000;
    private static final int END = 32_000;

    private FreePort() {}

    /**
     * Returns a port that is free at the address.
     *
     * @param address a local address
     * @param chosen ports to avoid: earlier results of this method look free until their programs listen
     */
    public static int at(String address, int... chosen) {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END);
            if (IntStream.of(chosen).noneMatch(taken -> taken == port) && isFree(address, port)) {
                return port;
            }
        }
    }

    public static boolean isFree(String address, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address, port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
