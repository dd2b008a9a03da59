package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
                                + " Where it loses nothing, drains and restarts take 0.5 to 3.0 times as long"),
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
    void the_overview_on_the_page_is_that_of_its_tables() throws IOException {
        String page = Files.readString(Path.of("docs", "benchmarks", "drain.md"));
        assertTrue(page.contains(DrainOverview.of(page)), DrainOverview.of(page));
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
                disruption, protection, List.of(drain, drain), client, lostKeys, 2, 1, true, true, List.of());
    }
}
