package dev.redismaintenance.server.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.FakeServer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Reply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.exceptions.JedisDataException;

/** Whatever listens in a pod can answer anything. Its replies must not use up the operator's heap or stack. */
class ReplyLimitsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final List<Command> PING = List.of(Command.of("PING"));
    private static final int MIB = 1 << 20;

    private final Exchange exchange = new Exchange(LONG, LONG, LONG);

    static Stream<Named<String>> excessiveReplies() {
        return Stream.of(
                Named.of("a string of 2 GB", "$2000000000\r\n"),
                Named.of("an array of 2 billion items", "*2000000000\r\n"),
                Named.of("a text of 1 GB in an array", "*1\r\n$1000000000\r\n"),
                Named.of("a length beyond an int", "$4294967297\r\n"),
                Named.of("100,000 nested arrays", "*1\r\n".repeat(100_000)),
                Named.of("a status without an end", "+" + "x".repeat(MIB)),
                Named.of("an error without an end", "-" + "x".repeat(MIB)));
    }

    @ParameterizedTest
    @MethodSource("excessiveReplies")
    void an_excessive_reply_is_refused_with_the_limit(String reply) throws Exception {
        ConnectionSettings login = new ConnectionSettings(Optional.empty(), Optional.of("made-up"), Optional.empty());
        try (FakeServer server = FakeServer.answering(command -> reply);
                Line line = exchange.open(server.endpoint(ConnectionSettings.PLAIN))) {
            assertOverLimit(() -> exchange.with(server.endpoint(ConnectionSettings.PLAIN), PING));
            assertOverLimit(() -> exchange.read(server.endpoint(login), PING, first -> List.of()));
            assertOverLimit(() -> exchange.open(server.endpoint(login)));
            assertOverLimit(() -> line.ask("PING"));
        }
    }

    @Test
    void the_replies_of_one_exchange_share_the_limit() throws Exception {
        String reply = bulk("x".repeat(MIB));
        try (FakeServer server = FakeServer.answering(command -> reply)) {
            assertOverLimit(() -> exchange.with(
                    server.endpoint(ConnectionSettings.PLAIN), Collections.nCopies(100, Command.of("PING"))));
        }
    }

    @Test
    void a_kept_connection_has_the_whole_limit_for_each_exchange() throws Exception {
        String text = "x".repeat(2 * MIB);
        try (FakeServer server = FakeServer.answering(command -> bulk(text));
                Line line = exchange.open(server.endpoint(ConnectionSettings.PLAIN))) {
            for (int i = 0; i < 130; i++) {
                assertEquals(
                        List.of(new Reply.Text(text)),
                        exchange.read(server.endpoint(ConnectionSettings.PLAIN), PING, first -> List.of()));
                assertEquals(text.length(), ((byte[]) line.ask("PING")).length);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"%2000000000\r\n", "~2000000000\r\n", ">2000000000\r\n", "=2000000000\r\n", "$-5\r\n", "*-5\r\n"
            })
    void a_reply_that_is_not_resp2_shows_that_the_program_is_no_server(String reply) throws Exception {
        try (FakeServer server = FakeServer.answering(command -> reply)) {
            ServerException e = assertThrows(
                    ServerException.class, () -> exchange.with(server.endpoint(ConnectionSettings.PLAIN), PING));
            assertEquals(ServerException.Kind.NotRedis, e.kind());
        }
    }

    @Test
    void a_garbled_redirection_is_an_error_like_any_other() throws Exception {
        try (FakeServer server = FakeServer.answering(command -> "-MOVED x\r\n")) {
            assertEquals(
                    List.of(new Reply.Failure("MOVED x")),
                    exchange.with(server.endpoint(ConnectionSettings.PLAIN), PING));
        }
    }

    @Test
    void an_array_can_hold_every_type() throws Exception {
        try (FakeServer server = FakeServer.answering(
                        command -> "*7\r\n:-12\r\n$-1\r\n*-1\r\n-ERR no\r\n+OK\r\n$0\r\n\r\n*1\r\n$2\r\n\r\n\r\n");
                Line line = exchange.open(server.endpoint(ConnectionSettings.PLAIN))) {
            List<?> items = (List<?>) line.ask("EXEC");
            assertEquals(-12L, items.get(0));
            assertNull(items.get(1));
            assertNull(items.get(2));
            assertEquals("ERR no", ((JedisDataException) items.get(3)).getMessage());
            assertEquals(
                    List.of(new Reply.Text("OK"), new Reply.Text(""), new Reply.Items(List.of("\r\n"))),
                    items.stream().skip(4).map(Reply::of).toList());
        }
    }

    @Test
    void a_list_of_100000_clients_and_a_hundred_long_keys_are_read() throws Exception {
        String clients = bulk(("x".repeat(449) + "\n").repeat(100_000));
        String key = bulk("k".repeat(MIB / 4));
        try (FakeServer server = FakeServer.answering(
                        command -> command.contains("LIST") ? clients : "*100\r\n" + key.repeat(100));
                Line line = exchange.open(server.endpoint(ConnectionSettings.PLAIN))) {
            assertEquals(45_000_000, ((byte[]) line.ask("CLIENT", "LIST")).length);
            assertEquals(100, ((List<?>) line.ask("CLUSTER", "GETKEYSINSLOT", "1", "100")).size());
        }
    }

    private static void assertOverLimit(Executable call) {
        ServerException e = assertThrows(ServerException.class, call);
        assertEquals(ServerException.Kind.Refused, e.kind(), e.getMessage());
        assertTrue(e.getMessage().contains("the operator reads at most"), e.getMessage());
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
