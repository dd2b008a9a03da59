package dev.redismaintenance.tools.e2e;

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

class DrainOverviewTest {
    @Test
    void each_case_of_an_alternative_is_as_good_or_slower_or_loses_data() {
        String overview = overview(
                result(DisruptionCase.ONE_WORKER, Protection.HOOK, 150, 0, 10),
                result(DisruptionCase.ONE_WORKER, Protection.WEBHOOK, 50, 0, 5),
                result(DisruptionCase.DRAINS, Protection.HOOK, 161, 0, 5),
                result(DisruptionCase.DRAINS, Protection.WEBHOOK, 60, 0, 15),
                result(DisruptionCase.NO_REPLICAS, Protection.HOOK, 3300, 4000, 1),
                result(DisruptionCase.NO_REPLICAS, Protection.WEBHOOK, 40, 0, 60));
        assertTrue(
                overview.startsWith("With the operator, writes paused for at most 60 ms. Nothing was lost."), overview);
        assertTrue(overview.contains("without a replica | 3.3 s, **data lost** | 40 ms |"), overview);
        assertTrue(
                overview.contains(
                        "It is as good as the operator in `one-worker`. It pauses writes for longer in `drains`."
                                + " It loses data in `no-replicas`."
                                + " Where it loses nothing, a case takes 0.5 to 3.0 times as long"),
                overview);
    }

    @Test
    void a_loss_with_the_operator_is_in_the_first_line() {
        String overview = overview(result(DisruptionCase.RESTART, Protection.WEBHOOK, 50, 1, 5));
        assertTrue(
                overview.startsWith(
                        "With the operator, writes paused for at most 50 ms. **Data were lost in `restart`.**"),
                overview);
    }

    @Test
    void repeated_runs_show_their_median_their_longest_pause_and_a_loss_in_any_run() {
        String overview = DrainOverview.of(repeated(0, restart(50, 0, 5), restart(1200, 1, 9), restart(70, 0, 6)));

        assertTrue(
                overview.startsWith(
                        "With the operator, writes paused for at most 1.2 s. **Data were lost in `restart`.**"),
                overview);
        assertTrue(overview.contains("a rolling restart | 70 ms (50 ms to 1.2 s), **data lost** |"), overview);
        assertTrue(overview.contains("| `restart` | 12.0 s |"), overview);
    }

    @Test
    void a_failed_run_of_the_operator_is_in_the_first_line() {
        String overview = DrainOverview.of(repeated(1, restart(50, 0, 5), restart(70, 0, 6)));

        assertTrue(overview.lines().findFirst().orElseThrow().contains("**A run failed in `restart`.**"), overview);
    }

    @Test
    void a_table_without_a_column_for_the_runs_is_named_as_single_runs() {
        String single = """
                | case | protection | longest time without a write | lost keys | lost writes | time of each drain or update |
                |---|---|---|---|---|---|
                | drains | operator | 295 ms | 0 | 0 | 9.7 s; 9.8 s |
                """;
        String overview = DrainOverview.of(single + repeated(0, restart(50, 0, 5), restart(70, 0, 6)));

        assertTrue(overview.contains("The figures of `drains` are single runs."), overview);
        assertFalse(overview.contains("Each figure"), overview);
        assertTrue(overview.contains("drained in turn | 295 ms |"), overview);
    }

    @Test
    void the_overview_on_the_page_is_that_of_its_tables() throws IOException {
        String page = Files.readString(Path.of("docs", "benchmarks", "drain.md"));
        assertTrue(page.contains(DrainOverview.of(page)), DrainOverview.of(page));
    }

    private static String repeated(int failed, DisruptionResult... runs) {
        return new Comparison(DisruptionCase.RESTART, Map.of(Protection.WEBHOOK, new Runs<>(List.of(runs), failed)))
                .table();
    }

    private static DisruptionResult restart(long gapMillis, long lostKeys, int seconds) {
        return result(DisruptionCase.RESTART, Protection.WEBHOOK, gapMillis, lostKeys, seconds);
    }

    private static String overview(DisruptionResult... results) {
        return DrainOverview.of(DisruptionResult.table(List.of(results)));
    }

    private static DisruptionResult result(
            DisruptionCase disruption, Protection protection, long gapMillis, long lostKeys, int seconds) {
        Told client =
                new Told(1000, 1000, 0, 0, 0, Duration.ofMillis(gapMillis), Duration.ZERO, Duration.ZERO, List.of());
        DisruptionResult.Timed drain = new DisruptionResult.Timed(Duration.ofSeconds(seconds), Optional.of(1));
        return new DisruptionResult(
                disruption,
                protection,
                List.of(drain, drain),
                Duration.ZERO,
                client,
                lostKeys,
                2,
                1,
                true,
                true,
                List.of());
    }
}
