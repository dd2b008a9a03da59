package dev.redismaintenance.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.server.client.JedisSlotWork;
import dev.redismaintenance.server.reply.InfoText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests on which servers the operator starts a background save after they have received slots. */
class BackgroundSaveIT {
    private final JedisSlotWork work = new JedisSlotWork();

    private static long saves(LocalServer server) {
        return InfoText.parse(server.ask("INFO", "persistence")).requiredNumber("rdb_saves");
    }

    private void save(LocalServer server) throws ServerException {
        work.save(server.endpoint(), report -> true, new Steps());
    }

    @ParameterizedTest
    @EnumSource
    void a_save_that_is_running_does_not_count(Flavour flavour) throws Exception {
        try (LocalServer server =
                LocalServer.start(flavour, ConnectionSettings.PLAIN, "--enable-debug-command", "yes")) {
            server.ask("CONFIG", "SET", "save", "3600 1000000", "rdb-key-save-delay", "100000");
            server.ask("DEBUG", "POPULATE", "5");
            server.ask("BGSAVE");
            save(server);
            assertEquals(2, saves(server));
            assertTrue(server.ask("INFO", "persistence").contains("rdb_bgsave_in_progress:0"));
        }
    }

    @Test
    void nothing_is_saved_without_save_points_permission_or_room_or_with_an_append_only_file() throws Exception {
        try (LocalServer server = LocalServer.start(Flavour.VALKEY_91)) {
            server.ask("CONFIG", "SET", "save", "");
            save(server);
            server.ask("CONFIG", "SET", "save", "3600 1000000");
            Refused.as(
                    ServerException.Kind.OutOfMemory,
                    () -> work.save(server.endpoint(), report -> false, new Steps()),
                    "no room");
            server.ask("ACL", "SETUSER", "default", "-bgsave");
            Refused.as(ServerException.Kind.NotPermitted, () -> save(server), "grant +bgsave");
            server.ask("CONFIG", "SET", "appendonly", "yes");
            save(server);
            assertEquals(0, saves(server));
        }
    }
}
