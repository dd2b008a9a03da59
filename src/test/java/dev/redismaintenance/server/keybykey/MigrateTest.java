package dev.redismaintenance.server.keybykey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.FakeServer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No key is migrated here. The tests read the port in the command that the source would get. */
class MigrateTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final NodeId TARGET = new NodeId("2".repeat(40));
    private static final String CLAIMED_PORT = "7001";

    private final FakeServer server = FakeServer.answering(words -> switch (words.getFirst()) {
        case "AUTH" -> "+OK\r\n";
        case "CONFIG" -> "*2\r\n" + bulk("port") + bulk(CLAIMED_PORT);
        default -> bulk(TARGET.value() + " 127.0.0.1:7001@17001 myself,master - 0 0 1 connected\n");
    });

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void a_password_that_was_found_in_a_pod_goes_to_the_port_at_which_the_operator_has_logged_in()
            throws ServerException {
        ConnectionSettings found = new ConnectionSettings(
                Optional.empty(),
                Optional.of("made-up"),
                Optional.empty(),
                Optional.empty(),
                Optional.of(host -> Optional.empty()));
        assertEquals(String.valueOf(server.port()), portWith(found));
    }

    @Test
    void a_configured_password_goes_to_the_port_that_the_target_names() throws ServerException {
        assertEquals(
                CLAIMED_PORT,
                portWith(new ConnectionSettings(Optional.empty(), Optional.of("made-up"), Optional.empty())));
    }

    private String portWith(ConnectionSettings settings) throws ServerException {
        try (Line line = new Exchange(PATIENCE, PATIENCE).open(server.endpoint(settings))) {
            return new String(
                    Migrate.between(line, line, TARGET).words(0, List.of(), Duration.ZERO)[2], StandardCharsets.UTF_8);
        }
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
