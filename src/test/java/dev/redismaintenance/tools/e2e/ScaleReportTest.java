package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScaleReportTest {
    private final Map<ScaleTrial, List<ScaleResult>> results = new EnumMap<>(ScaleTrial.class);

    @Test
    void a_drain_that_is_slower_than_the_hook_is_reported_with_the_ratio_of_the_medians() {
        put(ScaleTrial.SAMPLE_DRAIN, measured(7, 10, 50));
        put(ScaleTrial.LARGE_DRAIN, measured(17, 15, 150), measured(40, 15, 150), measured(16, 15, 150));
        put(ScaleTrial.LARGE_HOOK, measured(10, 0, 50));

        assertContains(
                report(ScaleCase.LARGE_DRAIN).text(),
                "| 30 pods, drain | operator | 3 | 17.0 s (16.0 s to 40.0 s) | 15.0 s | 150 ms |",
                "| the drain, against the same drain with the hook | 1.7 | 3.0 |",
                "| the return, against the return of 6 pods | 1.5 | 3.0 |");
        assertEquals(List.of(), report(ScaleCase.LARGE_DRAIN).violations());
    }

    @Test
    void a_ratio_or_a_pause_far_above_the_measured_level_fails() {
        put(ScaleTrial.LARGE_DRAIN, measured(31, 15, 401));
        put(ScaleTrial.LARGE_HOOK, measured(10, 0, 50));

        assertEquals(
                List.of(
                        "large-drain: 30 pods, drain: the median pause of writes is 401 ms, and the limit is 400 ms",
                        "large-drain: the drain, against the same drain with the hook: 3.10, and the limit is 3.0"),
                report(ScaleCase.LARGE_DRAIN).violations());
    }

    @Test
    void a_restart_of_thirty_pods_is_compared_per_pod() {
        put(ScaleTrial.SAMPLE_RESTART, measured(60, 1, 50));
        put(ScaleTrial.LARGE_RESTART, measured(360, 1, 151));

        assertContains(report(ScaleCase.LARGE_RESTART).text(), "| 1.2 | 2.0 |");
    }

    @Test
    void one_failed_run_of_three_is_shown_and_fails_the_case() {
        put(ScaleTrial.TWO_WORKERS, measured(7, 10, 50), new ScaleResult.Failed("not drained"), measured(7, 10, 50));

        assertContains(report(ScaleCase.WORKERS).text(), "| operator | 2, and **1 failed** | 7.0 s |");
        assertEquals(
                List.of("workers: two workers without a common shard, operator: not drained"),
                report(ScaleCase.WORKERS).violations());
    }

    @Test
    void a_case_is_complete_only_with_all_its_trials() {
        put(ScaleTrial.SAMPLE_HOOK, measured(3, 0, 50));
        assertFalse(report(ScaleCase.SAMPLE).complete());

        put(ScaleTrial.WARM_UP, measured(12, 20, 50));
        put(ScaleTrial.SAMPLE_DRAIN, measured(7, 10, 50));
        assertTrue(report(ScaleCase.SAMPLE).complete());
    }

    @Test
    void the_operator_and_the_hook_take_turns_on_one_layout_after_a_single_warm_up() {
        assertEquals(
                List.of(
                        ScaleTrial.WARM_UP,
                        ScaleTrial.SAMPLE_DRAIN,
                        ScaleTrial.SAMPLE_DRAIN,
                        ScaleTrial.LARGE_DRAIN,
                        ScaleTrial.LARGE_HOOK,
                        ScaleTrial.LARGE_DRAIN,
                        ScaleTrial.LARGE_HOOK),
                ScaleTrial.schedule(ScaleCase.LARGE_DRAIN.trials(), 2));
    }

    @Test
    void the_page_has_a_place_for_each_case() throws IOException {
        String page = Files.readString(Pages.SCALE);
        for (ScaleCase scaleCase : ScaleCase.values()) {
            assertContains(page, Pages.SCALE_CASE.formatted(scaleCase.text()));
        }
    }

    @Test
    void a_write_that_is_lost_in_one_run_of_a_reference_fails_the_case() {
        Told client = new Told(1000, 1000, 3, 0, 0, Duration.ZERO, Duration.ZERO, Duration.ZERO, List.of());
        ScaleResult lossy = new ScaleResult.Measured(Duration.ofSeconds(60), Optional.empty(), client, true, 0);
        put(ScaleTrial.SAMPLE_RESTART, measured(60, 1, 50), lossy, measured(60, 1, 50));

        assertEquals(
                List.of("five-restart: 6 pods, restart: lost writes and stale reads: 3"),
                report(ScaleCase.FIVE_RESTART).violations());
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), part + " is not in " + text);
        }
    }

    private void put(ScaleTrial trial, ScaleResult... runs) {
        results.put(trial, List.of(runs));
    }

    private ScaleReport report(ScaleCase scaleCase) {
        return new ScaleReport(scaleCase, results, List.of(new OperatorUsage(Optional.empty(), 0)));
    }

    private static ScaleResult measured(int seconds, int returnSeconds, int pauseMillis) {
        Told client =
                new Told(1000, 1000, 0, 0, 0, Duration.ofMillis(pauseMillis), Duration.ZERO, Duration.ZERO, List.of());
        return new ScaleResult.Measured(
                Duration.ofSeconds(seconds), Optional.of(Duration.ofSeconds(returnSeconds)), client, true, 0);
    }
}
