package dev.redismaintenance.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Traffic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BarsTest {
    private final Results results = new Results();

    @Test
    void ratios_compare_medians() {
        add("valkey91", "ours", Direction.OUT, 2.0, 2.2);
        add("valkey91", "atomic-together", Direction.OUT, 1.0, 1.1);
        add("valkey91", "cli-pipeline", Direction.OUT, 21);
        assertEquals(List.of("ratio: valkey91 ours/cli-best out 10.02", "ratio: valkey91 ours/atomic-together out 0.50"),
                Ratio.all(options("valkey91", "slots"), results).stream().map(Ratio::toString).toList());
    }

    @Test
    void the_ratio_is_against_the_fastest_mode_of_the_tool() {
        add("valkey91", "ours", Direction.OUT, 2);
        add("valkey91", "cli-pipeline", Direction.OUT, 20);
        add("valkey91", "cli-atomic", Direction.OUT, 1);
        assertEquals(0.5, Ratio.of(results, "valkey91", Ratio.TOOL, Direction.OUT).orElseThrow().value());
    }

    @Test
    void on_valkey_9_the_rate_must_reach_that_of_the_tool_with_jobs_of_the_same_size() {
        for (Direction direction : Direction.values()) {
            add("valkey91", "ours", direction, 2);
            add("valkey91", "cli-atomic", direction, 1);
            add("valkey91", "cli-atomic-small", direction, direction == Direction.OUT ? 2.1 : 1.9);
        }
        assertEquals(List.of("ours/cli-atomic-small back"),
                Bar.all(options("valkey91", "slots"), results).stream().filter(bar -> !bar.held()).map(Bar::what).toList());
    }

    @Test
    void a_resync_is_compared_with_the_spare() {
        add("redis70", "ours", Direction.BACK, 10);
        add("redis70", "ours-spare", Direction.BACK, 4);
        add("redis70", "resync", Direction.OUT, 3.8);
        assertEquals(List.of("ratio: redis70 ours/resync back 0.95"),
                Ratio.all(options("redis70", "spare"), results).stream().map(Ratio::toString).toList());
    }

    @Test
    void a_bar_for_which_nothing_was_measured_is_missed() {
        List<Bar> bars = Bar.all(options("redis70", "slots"), results);
        assertTrue(bars.size() >= 4 && bars.stream().noneMatch(Bar::held), bars::toString);
    }

    @Test
    void bars_hold_when_we_are_as_fast_as_the_tool() {
        for (Direction direction : Direction.values()) {
            add("redis70", "ours", direction, 10);
            add("redis70", "cli-pipeline", direction, 10);
        }
        List<Bar> bars = Bar.all(options("redis70", "slots"), results);
        assertTrue(bars.stream().allMatch(Bar::held), bars::toString);
    }

    @Test
    void the_longest_pause_of_any_round_is_held_against_half_of_that_by_hand() {
        add("valkey91", "ours", Direction.OUT, 2);
        add("valkey91", "atomic-together", Direction.OUT, 2);
        List<Bar> bars = Bar.all(options("valkey91", "slots"), results);
        String missed = "MISSED valkey91 longest pause of any round, ms, against half of that by hand: 90.000 (at most 45.00)";
        assertTrue(bars.stream().anyMatch(bar -> bar.toString().equals(missed)), bars::toString);
    }

    @Test
    void what_other_machines_had_of_the_processors_is_told_in_percent() {
        Machine.Ticks before = Machine.Ticks.of("cpu  100 0 50 800 0 0 0 50 9 0");
        assertEquals(25, Machine.Ticks.of("cpu  130 0 80 815 0 0 0 75 9 0").stolenSince(before));
        assertEquals(0, Machine.Ticks.of("").stolenSince(Machine.Ticks.of("")), "nobody counts it");
    }

    private void add(String server, String contender, Direction direction, double... seconds) {
        for (double each : seconds) {
            Traffic.Felt felt = new Traffic.Felt(Duration.ofMillis(1), Duration.ofMillis(2), Duration.ofMillis(90), Duration.ofMillis(90),
                    Duration.ZERO);
            results.add(new Measurement(server, contender, direction, 1, each, 0, 512_000_000, 1, 0,
                    new Traffic.Report(100, 100, 0, 0, 0, 0, List.of(), 0, Duration.ZERO, Map.of(), felt)));
        }
    }

    private static Options options(String server, String part) {
        return new Options(List.of(server), 512, 2, List.of(part), List.of(), true, Path.of("none"));
    }
}
