package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    @Test
    void a_longer_pause_than_that_of_the_hook_is_no_failure() {
        Comparison comparison = new Comparison(
                DisruptionCase.DRAINS,
                Map.of(
                        Protection.HOOK,
                        Runs.single(result(Protection.HOOK, 25, 0, 1)),
                        Protection.WEBHOOK,
                        Runs.single(ours(295, 2))));

        assertEquals(List.of(), comparison.violations());
    }

    @Test
    void the_median_pause_and_the_median_attempts_fail_above_their_limits() {
        assertEquals(List.of(), of(ours(400, 2), ours(900, 9), ours(50, 2)).violations());
        assertEquals(2, of(ours(401, 3), ours(900, 9), ours(50, 2)).violations().size());
    }

    @Test
    void the_table_has_medians_of_times_and_totals_of_losses() {
        String table = of(ours(70, 2), result(Protection.WEBHOOK, 90, 4167, 3), ours(50, 2))
                .table();

        assertTrue(
                table.contains(
                        "| operator | 3 | 70 ms (50 ms to 90 ms) | 4167 in 1 of 3 runs | 0 | 0 | 6.0 s | 2 (2 to 3) |"),
                table);
    }

    @Test
    void the_picture_shows_the_run_with_the_median_pause() {
        assertEquals(
                Optional.of(ours(70, 2)),
                of(ours(90, 2), ours(50, 2), ours(70, 2)).medianRun(Protection.WEBHOOK));
    }

    @Test
    void large_shards_need_only_the_operator_and_the_tuned_hook_and_the_other_cases_need_all_protections() {
        Map<Protection, Runs<DisruptionResult>> two = Map.of(
                Protection.TUNED_HOOK,
                Runs.single(result(Protection.TUNED_HOOK, 50, 0, 1)),
                Protection.WEBHOOK,
                Runs.single(ours(50, 2)));

        assertTrue(new Comparison(DisruptionCase.LARGE_SHARDS, two).complete());
        assertFalse(new Comparison(DisruptionCase.DELETION, two).complete());
    }

    @Test
    void each_run_of_the_operator_in_a_compared_case_must_lose_nothing() {
        for (DisruptionCase disruption : DisruptionCase.values()) {
            assertTrue(
                    !disruption.compared() || disruption.requirements().contains(Requirement.NOTHING_LOST),
                    disruption.text());
        }
    }

    @Test
    void only_an_annotated_cluster_has_to_meet_the_requirements() {
        assertEquals(List.of(), result(Protection.PLAIN, 4000, 1, 1).violations());
        assertEquals(1, result(Protection.WEBHOOK, 50, 1, 2).violations().size());
    }

    @Test
    void the_pages_describe_each_case_and_have_a_place_for_each_comparison() throws IOException {
        String manual = Files.readString(Path.of("docs", "reference", "tools.md"));
        String benchmark = Files.readString(Path.of("docs", "benchmarks", "drain.md"));
        for (DisruptionCase disruption : DisruptionCase.values()) {
            assertTrue((manual + benchmark).contains("`" + disruption.text() + "`"), disruption.text());
            assertEquals(
                    disruption.compared(),
                    benchmark.contains("<!-- e2e comparison " + disruption.text() + ":"),
                    disruption.text());
        }
    }

    private static Comparison of(DisruptionResult... runsOfTheOperator) {
        return new Comparison(
                DisruptionCase.DRAINS, Map.of(Protection.WEBHOOK, new Runs<>(List.of(runsOfTheOperator), 0)));
    }

    private static DisruptionResult ours(long gapMillis, int attempts) {
        return result(Protection.WEBHOOK, gapMillis, 0, attempts);
    }

    private static DisruptionResult result(Protection protection, long gapMillis, long lostKeys, int attempts) {
        Told client =
                new Told(1000, 1000, 0, 0, 0, Duration.ofMillis(gapMillis), Duration.ZERO, Duration.ZERO, List.of());
        List<DisruptionResult.Timed> drains =
                List.of(new DisruptionResult.Timed(Duration.ofSeconds(6), Optional.of(attempts)));
        return new DisruptionResult(
                DisruptionCase.DRAINS,
                protection,
                drains,
                Duration.ofSeconds(9),
                client,
                lostKeys,
                2,
                1,
                true,
                true,
                List.of());
    }
}
