package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    @Test
    void the_operator_may_pause_writes_50_ms_longer_than_a_hook_that_works() {
        assertTrue(held(result(Protection.HOOK, 70, 0, 1), result(Protection.WEBHOOK, 120, 0, 2)));
        assertFalse(held(result(Protection.HOOK, 70, 0, 1), result(Protection.WEBHOOK, 121, 0, 2)));
    }

    @Test
    void a_hook_that_loses_keys_or_stops_writes_for_seconds_leaves_a_limit_of_400_ms() {
        for (DisruptionResult hook :
                List.of(result(Protection.HOOK, 70, 4000, 1), result(Protection.HOOK, 4500, 0, 1))) {
            assertTrue(held(hook, result(Protection.WEBHOOK, 399, 0, 2)));
            assertFalse(held(hook, result(Protection.WEBHOOK, 400, 0, 2)));
        }
    }

    @Test
    void a_lost_key_or_a_third_attempt_misses_a_bar() {
        assertFalse(held(result(Protection.WEBHOOK, 50, 1, 2)));
        assertFalse(held(result(Protection.WEBHOOK, 50, 0, 3)));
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

    private static boolean held(DisruptionResult... results) {
        return new Comparison(DisruptionCase.DRAINS, List.of(results))
                .bars().stream().allMatch(Comparison.Bar::held);
    }

    private static DisruptionResult result(Protection protection, long gapMillis, long lostKeys, int attempts) {
        Told client =
                new Told(1000, 1000, 0, 0, 0, Duration.ofMillis(gapMillis), Duration.ZERO, Duration.ZERO, List.of());
        List<DisruptionResult.Timed> drains =
                List.of(new DisruptionResult.Timed(Duration.ofSeconds(6), Optional.of(attempts)));
        return new DisruptionResult(
                DisruptionCase.DRAINS, protection, drains, client, lostKeys, 2, 1, true, true, List.of());
    }
}
