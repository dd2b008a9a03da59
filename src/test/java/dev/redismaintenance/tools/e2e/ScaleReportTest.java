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
    private final Map<ScaleTrial, ScaleResult> results = new EnumMap<>(ScaleTrial.class);

    @Test
    void aDrainIsComparedWithTheHookAndItsReturnWithTheSample() {
        results.put(ScaleTrial.SAMPLE_DRAIN, measured(7, 10, 50));
        results.put(ScaleTrial.LARGE_DRAIN, measured(13, 31, 150));
        results.put(ScaleTrial.LARGE_HOOK, measured(10, 0, 50));

        assertContains(
                report(ScaleCase.LARGE_DRAIN).text(),
                "| the drain, against the hook's | 1.30 times | 1.30 times | held |",
                "| the return, against that of 6 pods | 3.00 times | 3.10 times | **missed** |",
                "above the hook's | 100 ms | 100 ms | held |");
        assertEquals(1, report(ScaleCase.LARGE_DRAIN).violations().size());
    }

    @Test
    void aRestartOfThirtyPodsIsComparedPerPod() {
        results.put(ScaleTrial.SAMPLE_RESTART, measured(60, 1, 50));
        results.put(ScaleTrial.LARGE_RESTART, measured(360, 1, 151));
        results.put(ScaleTrial.LARGE_HOOK, measured(10, 0, 50));

        assertContains(
                report(ScaleCase.LARGE_RESTART).text(),
                "| 1.25 times | 1.20 times | held |",
                "| 100 ms | 101 ms | **missed** |");
    }

    @Test
    void aFailedTrialMissesTheBarsThatNeedIt() {
        results.put(ScaleTrial.ONE_WORKER, measured(7, 10, 50));
        results.put(ScaleTrial.TWO_WORKERS, new ScaleResult.Failed("not drained"));

        assertEquals(
                List.of(
                        "workers: two workers without a common shard, operator: not drained",
                        "workers: two workers without a common shard, against one: a trial failed"),
                report(ScaleCase.WORKERS).violations());
    }

    @Test
    void aCaseIsCompleteOnlyWithAllItsTrials() {
        results.put(ScaleTrial.SAMPLE_HOOK, measured(3, 0, 50));
        assertFalse(report(ScaleCase.SAMPLE).complete());

        results.put(ScaleTrial.WARM_UP, measured(12, 20, 50));
        results.put(ScaleTrial.SAMPLE_DRAIN, measured(7, 10, 50));
        assertTrue(report(ScaleCase.SAMPLE).complete());
    }

    @Test
    void thePageHasAPlaceForEachCase() throws IOException {
        String page = Files.readString(Pages.SCALE);
        for (ScaleCase scaleCase : ScaleCase.values()) {
            assertContains(page, Pages.SCALE_CASE.formatted(scaleCase.text()));
        }
    }

    @Test
    void aWriteThatIsLostInAReferenceFailsTheCase() {
        Told client = new Told(1000, 1000, 3, 0, 0, Duration.ZERO, Duration.ZERO, Duration.ZERO, List.of());
        results.put(
                ScaleTrial.SAMPLE_RESTART,
                new ScaleResult.Measured(Duration.ofSeconds(60), Optional.empty(), client, true, 0));

        assertEquals(
                List.of("five-restart: 6 pods, restart: lost writes and stale reads: 3"),
                report(ScaleCase.FIVE_RESTART).violations());
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), part + " is not in " + text);
        }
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
