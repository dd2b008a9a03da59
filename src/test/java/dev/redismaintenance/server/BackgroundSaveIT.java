package dev.redismaintenance.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.node.Persistence;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how the operator starts a background save, and what a server reports about its saves. */
class BackgroundSaveIT {
    private final JedisSlotWork work = new JedisSlotWork();

    private static Persistence disk(LocalServer server) throws ServerException {
        return new JedisServers().report(server.endpoint()).persistence();
    }

    private static void awaitEnded(LocalServer server, long saves) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> disk(server).saves().ended() == saves);
    }

    @ParameterizedTest
    @EnumSource
    void a_save_is_counted_when_it_begins_and_a_busy_server_begins_no_second_one(Flavour flavour) throws Exception {
        try (LocalServer server =
                LocalServer.start(flavour, ConnectionSettings.PLAIN, "--enable-debug-command", "yes")) {
            server.ask("CONFIG", "SET", "save", "3600 1000000", "rdb-key-save-delay", "400000");
            server.ask("DEBUG", "POPULATE", "5");

            work.startSave(server.endpoint());
            work.startSave(server.endpoint());

            assertEquals(1, disk(server).saves().begun());
            assertTrue(disk(server).saves().running().isPresent());
            awaitEnded(server, 1);
            assertFalse(disk(server).lastSaveFailed());

            server.ask("CONFIG", "SET", "rdb-key-save-delay", "0");
            server.ask("SAVE");
            assertEquals(2, disk(server).saves().ended());
        }
    }

    @Test
    void a_missing_permission_is_named() throws Exception {
        try (LocalServer server = LocalServer.start(Flavour.VALKEY_91)) {
            server.ask("ACL", "SETUSER", "default", "-bgsave");
            Refused.as(ServerException.Kind.NotPermitted, () -> work.startSave(server.endpoint()), "bgsave");
            assertEquals(0, disk(server).saves().begun());
        }
    }
}
