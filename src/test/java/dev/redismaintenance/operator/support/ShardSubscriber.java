package dev.redismaintenance.operator.support;

import dev.redismaintenance.ground.ClusterClient;
import dev.redismaintenance.ground.RedisCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;

/** Subscribes to a shard channel as go-redis does: it ignores {@code sunsubscribe}, pings, and subscribes only when it connects. */
public final class ShardSubscriber implements AutoCloseable {
    private final RedisCluster cluster;
    private final String channel;
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connections = new AtomicInteger();
    private final Thread thread = new Thread(this::run, "shard-subscriber");
    private volatile boolean open = true;

    public ShardSubscriber(RedisCluster cluster, String channel) {
        this.cluster = cluster;
        this.channel = channel;
        thread.setDaemon(true);
        thread.start();
        awaitMessage();
    }

    /** Returns how many subscriptions the servers have accepted. */
    public int connections() {
        return connections.get();
    }

    /** Publishes until a new message arrives. */
    public void awaitMessage() {
        String message = UUID.randomUUID().toString();
        try (ClusterClient publisher =
                new ClusterClient(cluster.pods().stream().map(cluster::address).toList(), cluster.access())) {
            Awaitility.await("a message on " + channel)
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> {
                        publisher.call(Protocol.Command.SPUBLISH, channel, message);
                        return received.contains(message);
                    });
        }
    }

    private void run() {
        for (int attempt = 0; open; attempt++) {
            HostAndPort server =
                    cluster.address(cluster.pods().get(attempt % cluster.pods().size()));
            try (Socket socket = new Socket(server.getHost(), server.getPort())) {
                listen(socket);
            } catch (IOException e) {
                // The connection has failed. The next attempt asks another server, as a client library would.
                received.add(e.toString());
            }
        }
    }

    /**
     * Subscribes and receives messages. The method returns if the server closes the connection, is a replica, or does
     * not own the channel.
     */
    private void listen(Socket socket) throws IOException {
        socket.setSoTimeout(100);
        socket.getOutputStream()
                .write(("INFO replication\r\nSSUBSCRIBE " + channel + "\r\n").getBytes(StandardCharsets.UTF_8));
        BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        for (String line = next(socket, in);
                open && line != null && !line.startsWith("-") && !line.equals("role:slave");
                line = next(socket, in)) {
            if (line.equals("ssubscribe")) {
                connections.incrementAndGet();
            }
            received.add(line);
        }
    }

    private static String next(Socket socket, BufferedReader in) throws IOException {
        try {
            return in.readLine();
        } catch (SocketTimeoutException e) {
            socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.UTF_8));
            return "";
        }
    }

    @Override
    public void close() {
        open = false;
        Awaitility.await().until(() -> !thread.isAlive());
    }
}
