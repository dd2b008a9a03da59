package dev.redismaintenance.server.wire;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.FakeServer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ExchangeTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final List<Command> PING = List.of(Command.of("PING"));
    private static final int PING_BYTES = "*1\r\n$4\r\nPING\r\n".length();
    private static final byte[] PONG = "+PONG\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Exchange exchange = new Exchange(LONG, LONG, LONG);

    /** The fake server has a thread for each connection. */
    private final Set<Thread> connections = ConcurrentHashMap.newKeySet();

    private FakeServer answering(String reply) {
        return FakeServer.answering(command -> {
            connections.add(Thread.currentThread());
            return reply;
        });
    }

    private static List<Reply> read(Exchange with, FakeServer server) throws ServerException {
        return with.read(server.endpoint(ConnectionSettings.PLAIN), PING, first -> List.of());
    }

    @Test
    void reads_share_a_connection_and_a_change_has_its_own() throws Exception {
        try (FakeServer server = answering("+PONG\r\n")) {
            read(exchange, server);
            read(exchange, server);
            assertEquals(1, connections.size());
            exchange.with(server.endpoint(ConnectionSettings.PLAIN), PING);
            assertEquals(2, connections.size());
        }
    }

    @Test
    void a_connection_on_which_the_server_refuses_is_not_kept() throws Exception {
        try (FakeServer server = answering("-NOAUTH Authentication required.\r\n")) {
            read(exchange, server);
            read(exchange, server);
            assertEquals(2, connections.size());
        }
    }

    @Test
    void no_connection_is_used_again_after_a_server_has_refused_a_new_one() throws Exception {
        try (FakeServer server = answering("+PONG\r\n");
                FakeServer locked = FakeServer.answering(command -> "-NOAUTH Authentication required.\r\n")) {
            read(exchange, server);
            exchange.with(locked.endpoint(ConnectionSettings.PLAIN), PING);
            read(exchange, server);
            assertEquals(2, connections.size());
        }
    }

    @Test
    void a_connection_that_is_in_use_when_a_server_refuses_a_new_one_is_not_kept() throws Exception {
        try (FakeServer server = answering("+PONG\r\n");
                FakeServer locked = FakeServer.answering(command -> "-NOAUTH Authentication required.\r\n")) {
            read(exchange, server);
            exchange.read(server.endpoint(ConnectionSettings.PLAIN), PING, first -> {
                assertDoesNotThrow(() -> exchange.with(locked.endpoint(ConnectionSettings.PLAIN), PING));
                return List.of();
            });
            read(exchange, server);
            read(exchange, server);
            assertEquals(2, connections.size());
        }
    }

    @Test
    void a_connection_that_is_in_use_when_a_new_one_gets_no_answer_is_not_kept() throws Exception {
        AtomicBoolean serving = new AtomicBoolean(true);
        try (FakeServer server = new FakeServer(connection -> {
            while (connection.getInputStream().readNBytes(PING_BYTES).length == PING_BYTES && serving.get()) {
                connections.add(Thread.currentThread());
                connection.getOutputStream().write(PONG);
            }
            connection.close();
        })) {
            Endpoint endpoint = server.endpoint(ConnectionSettings.PLAIN);
            exchange.read(endpoint, PING, first -> {
                serving.set(false);
                ServerException e = assertThrows(ServerException.class, () -> exchange.with(endpoint, PING));
                assertEquals(ServerException.Kind.Unreachable, e.kind());
                serving.set(true);
                return List.of();
            });
            read(exchange, server);
            assertEquals(2, connections.size());
        }
    }

    @Test
    void a_refused_password_closes_no_connection_of_a_cluster_with_another_login() throws Exception {
        ConnectionSettings wrong = new ConnectionSettings(Optional.empty(), Optional.of("wrong"), Optional.empty());
        try (FakeServer server = answering("+PONG\r\n");
                FakeServer locked = FakeServer.answering(command -> "-WRONGPASS invalid username-password pair\r\n")) {
            read(exchange, server);
            assertThrows(ServerException.class, () -> exchange.with(locked.endpoint(wrong), PING));
            read(exchange, server);
            assertEquals(1, connections.size());
        }
    }

    @Test
    void a_read_is_repeated_if_the_server_has_closed_the_kept_connection() throws Exception {
        try (FakeServer server = new FakeServer(connection -> {
            connection.getInputStream().readNBytes(PING_BYTES);
            connection.getOutputStream().write(PONG);
            connection.close();
        })) {
            assertEquals(read(exchange, server), read(exchange, server));
        }
    }

    @Test
    void an_unused_connection_is_closed() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        try (FakeServer server = new FakeServer(connection -> {
            connection.getInputStream().readNBytes(PING_BYTES);
            connection.getOutputStream().write(PONG);
            try {
                connection.getInputStream().readAllBytes();
            } finally {
                closed.countDown();
            }
        })) {
            read(new Exchange(LONG, LONG, Duration.ofMillis(50)), server);
            assertTrue(closed.await(30, TimeUnit.SECONDS));
        }
    }
}
