package dev.redismaintenance.ground;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * On which port can a program listen that must be told one before it starts? Never on one that the kernel gives to outgoing
 * connections (from 32768 on, {@code ip_local_port_range}): any connection of this machine could take it before the program does.
 */
public final class FreePort {

    private static final int FIRST = 20_000;
    private static final int END = 32_000;

    private FreePort() {}

    /** @param address one of this machine */
    public static int at(String address) {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END);
            if (isFree(address, port)) {
                return port;
            }
        }
    }

    /** Does nobody listen there? */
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
