package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopReportTest {
    @Test
    void a_faster_first_drain_does_not_fail_the_later_drains() {
        assertEquals(List.of(), violations(run(0, 8, 11, 15, 26, 20)));
        assertEquals(List.of(), violations(run(0, 5, 11, 15, 26, 20)));
    }

    @Test
    void a_drain_of_over_four_times_the_baseline_fails() {
        assertEquals(List.of("MOVABLE_0: a drain took 33.0 s, and the first 5.0 s"), violations(run(0, 5, 33)));
        assertEquals(List.of("MOVABLE_0: a drain took 41.0 s, and the first 10.0 s"), violations(run(0, 10, 41)));
        assertEquals(List.of(), violations(run(0, 10, 40)));
    }

    @Test
    void one_slow_run_of_three_is_shown_and_does_not_fail() {
        LoopReport report = report(LoopCase.MOVABLE_0, run(0, 5, 20), run(0, 5, 50), run(0, 5, 18));

        assertEquals(List.of(), report.violations());
        assertTrue(report.line().contains("| 5, 20 (18 to 50) | 25.0 s (23.0 s to 55.0 s) |"), report.line());
    }

    @Test
    void a_loss_in_one_run_of_three_is_shown_and_fails_only_with_the_operator() {
        LoopResult[] runs = {run(0, 5), run(7, 5), run(0, 5)};

        assertEquals(1, violations(runs).size());
        assertEquals(List.of(), report(LoopCase.CONTROL, runs).violations());
        assertTrue(report(LoopCase.CONTROL, runs).line().contains("**data lost**"));
    }

    private static List<String> violations(LoopResult... runs) {
        return report(LoopCase.MOVABLE_0, runs).violations();
    }

    private static LoopReport report(LoopCase loopCase, LoopResult... runs) {
        return new LoopReport(loopCase, new Runs<>(List.of(runs), 0));
    }

    private static LoopResult run(long lostWrites, int... secondsOfTheDrains) {
        List<Duration> drains =
                IntStream.of(secondsOfTheDrains).mapToObj(Duration::ofSeconds).toList();
        Told client = new Told(100, 100, lostWrites, 0, 0, Duration.ZERO, Duration.ZERO, Duration.ZERO, List.of());
        return new LoopResult(drains, Duration.ZERO, false, 0, client, true);
    }
}
