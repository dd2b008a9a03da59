package dev.redismaintenance.server.atomic;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.FakeServer;
import dev.redismaintenance.server.Refused;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TargetGuardTest {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final long MB = 1 << 20;

    private static void requireRoom(String policy, long megabytes) throws Exception {
        try (FakeServer server = FakeServer.answering(words -> "+OK\r\n");
                Line line = new Exchange(PATIENCE, PATIENCE).open(server.endpoint(ConnectionSettings.PLAIN))) {
            TargetGuard.requireRoom(line, InfoText.parse("used_memory_dataset:0\nused_memory:" + 5 * MB + "\nmaxmemory:" + 1000 * MB + "\nmaxmemory_policy:" + policy),
                    megabytes * MB, KeyLoss.NONE);
        }
    }

    /** The gate CapacityAvailable lets 813 MB go there. */
    @Test
    void a_nearly_empty_server_that_never_evicts_takes_what_the_gate_has_let_pass() {
        assertDoesNotThrow(() -> requireRoom("noeviction", 813));
        Refused.as(Kind.OutOfMemory, () -> requireRoom("noeviction", 910), "has room for 995.0 MiB", "for the 910.0 MiB", "1001.0 MiB");
    }

    @Test
    void one_that_evicts_needs_a_quarter_more() {
        assertDoesNotThrow(() -> requireRoom("allkeys-lru", 790));
        Refused.as(Kind.OutOfMemory, () -> requireRoom("allkeys-lru", 800), "would evict keys");
    }
}
