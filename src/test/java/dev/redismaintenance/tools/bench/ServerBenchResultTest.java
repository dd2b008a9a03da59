package dev.redismaintenance.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServerBenchResultTest {
    private final Results results = new Results();

    @Test
    void a_faster_tool_is_named_with_what_its_clients_wait() {
        move("redis70", "ours", 5, 10);
        move("redis70", "cli-pipeline", 10, 10);
        move("valkey91", "ours", 2, 30);
        move("valkey91", "cli-atomic", 1, 120);
        move("valkey91", "cli-atomic-small", 2.5, 35);
        assertHas("| Valkey 9.1 | 50 / 50 | 100 / 100 | 0.50 / 0.50 | 30 ms | 120 ms |");
        assertHas("The operator is faster than the servers' own tool on Redis 7.0.");
        assertHas(
                "The tool is faster on Valkey 9.1. Its clients wait for up to 120 ms, and the operator's for up to 30 ms.");
        assertHas("up to 35 ms on Valkey 9.1. The ratio is then 1.25 / 1.25.");
    }

    @Test
    void an_alternative_is_as_quick_only_where_its_worst_round_is() {
        for (String server : List.of("redis70", "valkey91")) {
            stop(server, Outage.OURS, 50);
            stop(server, Outage.HOOK, 60);
        }
        stop("valkey91", Outage.HOOK, 5000);
        stop("valkey91", Outage.FAILOVER, 300);
        assertHas("| Redis 7.0 | 50 ms | 60 ms | - |\n| Valkey 9.1 | 50 ms | 5.0 s | 300 ms |");
        assertTrue(
                text().endsWith("|\n\n- `preStop hook` is as quick as the operator on Redis 7.0, within 100 ms.\n"),
                text());
    }

    @Test
    void nothing_is_said_about_a_part_that_was_not_measured() {
        assertEquals("", text());
    }

    private void assertHas(String expected) {
        assertTrue(text().contains(expected), text());
    }

    private String text() {
        return new ServerBenchResult(List.of("redis70", "valkey91"), results).text();
    }

    private void move(String server, String contender, double seconds, long pauseMillis) {
        for (Direction direction : Direction.values()) {
            results.add(new Measurement(
                    server, contender, direction, 1, seconds, 0, 100_000_000, 1, 0, client(pauseMillis)));
        }
    }

    private void stop(String server, String way, long pauseMillis) {
        results.add(new Outage(server, way, 1, 1, client(pauseMillis)));
    }

    private static Traffic.Report client(long pauseMillis) {
        Duration pause = Duration.ofMillis(pauseMillis);
        Traffic.Felt felt = new Traffic.Felt(Duration.ZERO, Duration.ZERO, pause, pause, Duration.ZERO);
        return new Traffic.Report(100, 100, 0, 0, 0, 0, List.of(), 0, pause, Map.of(), felt);
    }
}
