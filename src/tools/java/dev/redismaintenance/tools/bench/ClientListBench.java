package dev.redismaintenance.tools.bench;

import dev.redismaintenance.server.ClientFilter;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.tools.e2e.Pages;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.Jedis;

/** Measures how long the operator's checks hold up a server with 10,000 connections, for {@code docs/benchmarks/clients.md}. */
public final class ClientListBench {
    private static final int CONNECTIONS = 10_000;
    private static final int SUBSCRIBERS = 100;
    private static final int ROUNDS = 21;

    private final JedisServers servers = new JedisServers();
    private final LocalServer server;

    private interface Check {
        void run() throws ServerException;
    }

    private ClientListBench(LocalServer server) {
        this.server = server;
    }

    public static void main(String[] args) throws Exception {
        StringBuilder table = new StringBuilder(Text.of(
                "%s, commit %s; %s.%n%n", LocalDate.now(ZoneOffset.UTC), Machine.commit(), Machine.description()));
        table.append(
                "| server | no check | counters | list of subscribers | full list |\n| --- | --- | --- | --- | --- |\n");
        for (Flavour flavour : Flavour.values()) {
            try (LocalServer server = LocalServer.start(flavour, "--maxclients", String.valueOf(CONNECTIONS + 100))) {
                table.append("| " + flavour.product + " " + flavour.version + " | " + new ClientListBench(server).row()
                        + " |\n");
            }
        }
        System.out.println(table);
        Pages.put(Pages.CLIENTS, "<!-- clients cost: written by make bench-clients -->\n", table.toString());
    }

    private String row() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try (Jedis probe = new Jedis(server.address(), LocalServer.PORT)) {
            for (int i = 0; i < CONNECTIONS; i++) {
                sockets.add(new Socket(server.address(), LocalServer.PORT));
                sockets.get(i)
                        .getOutputStream()
                        .write((i < SUBSCRIBERS ? "SUBSCRIBE news\r\n" : "PING\r\n").getBytes(StandardCharsets.UTF_8));
                if (sockets.get(i).getInputStream().read() == '-') {
                    throw new IllegalStateException("the server accepts only " + i + " connections: raise ulimit -Hn");
                }
            }
            return String.join(
                    " | ",
                    List.of(
                            median(
                                    probe,
                                    () -> LockSupport.parkNanos(
                                            Duration.ofMillis(20).toNanos())),
                            median(probe, () -> servers.report(server.endpoint())),
                            median(probe, () -> servers.clients(server.endpoint(), new ClientFilter.Subscribers())),
                            median(
                                    probe,
                                    () -> servers.clients(server.endpoint(), new ClientFilter.RejectedCommand()))));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static String median(Jedis probe, Check check) throws Exception {
        long[] longest = new long[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            longest[round] = longestPing(probe, check);
        }
        Arrays.sort(longest);
        return Text.of("%.1f ms", longest[ROUNDS / 2] / 1e6);
    }

    private static long longestPing(Jedis probe, Check check) throws Exception {
        FutureTask<Boolean> running = new FutureTask<>(() -> {
            check.run();
            return true;
        });
        new Thread(running).start();
        long longest = 0;
        do {
            long began = System.nanoTime();
            probe.ping();
            longest = Math.max(longest, System.nanoTime() - began);
        } while (!running.isDone());
        running.get();
        return longest;
    }
}
