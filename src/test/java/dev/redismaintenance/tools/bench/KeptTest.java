package dev.redismaintenance.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptTest {
    private static final Traffic.Report CLIENT = new Traffic.Report(100, 90, 0, 0, 0, 1, List.of("1 x reset"), 7, Duration.ofNanos(51_234_567),
            Map.of("0-5460", Duration.ofMillis(51)), new Traffic.Felt(Duration.ofMillis(1), Duration.ofMillis(2), Duration.ofMillis(3),
                    Duration.ofMillis(4), Duration.ZERO));

    @TempDir
    Path directory;

    private static Kept of(String server, double seconds) {
        return new Kept(server, "2026-12-23 09:40", 300, "abc", "2 cores", "make bench",
                List.of(new Measurement(server, "ours", Direction.BACK, 1, seconds, 0.1, 512_000_000, 2, 0.1, CLIENT)),
                List.of(new Outage(server, Outage.OURS, 1, 2, CLIENT)), List.of("cli-best: refused"));
    }

    @Test
    void a_server_that_is_measured_again_replaces_what_was_measured_before_and_the_others_stay() throws IOException {
        of("valkey91", 3).write(directory);
        of("redis70", 20).write(directory);
        of("valkey91", 2).write(directory);
        assertEquals(List.of(of("redis70", 20), of("valkey91", 2)), Kept.all(directory));
    }

    @Test
    void the_page_has_all_servers_and_when_each_was_measured() throws IOException {
        of("valkey91", 2).write(directory);
        of("redis70", 20).write(directory);
        List<Kept> all = Kept.all(directory);
        Options options = new Options(List.of("redis70", "valkey91"), 512, 2, List.of("slots", "handover"), List.of(), false, directory);
        String page = new Page(options, Results.of(all), all).text();
        assertTrue(page.contains("| Valkey 9.1 | 2026-12-23 09:40 | 300 s | abc | `make bench` | 2 cores |"), page);
        assertTrue(page.contains("### Redis 7.0\n") && page.contains("### Valkey 9.1\n"), page);
        assertTrue(page.contains("| Redis 7.0 | operator | 0.051 s |"), page);
    }

    @Test
    void the_page_links_to_the_other_pages_by_their_titles() throws IOException {
        Files.writeString(directory.resolve("README.md"), "# Benchmarks\n");
        Files.writeString(directory.resolve("drain.md"), "# Draining workers\n\n## Method\n");
        assertTrue(OtherPages.in(directory).endsWith(":\n\n- [Draining workers](drain.md)\n"));
    }
}
