package dev.redismaintenance.operator.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.machine.DrainForecast;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtectionStatusTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static ProtectedClusterStatus status(
            Optional<ProtectedClusterStatus> before,
            int second,
            DrainForecast.Outcome outcome,
            Reason reason,
            String message,
            PodFacts... pods) {
        List<DrainForecast> forecasts = List.of(new DrainForecast("worker-1", outcome, reason, message));
        return new ProtectionStatus(before, START.plusSeconds(second))
                .of(new ProtectionStatus.Findings(
                        List.of(new OptedInWorkload("cache", Optional.empty(), false, Optional.empty(), List.of(pods))),
                        Situation.NOTHING_SEEN.view(),
                        ConditionResult.of(ProtectionReason.HeldByWebhook),
                        forecasts,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        ConditionResult.of(ProtectionReason.AllSlotsServed),
                        Optional.empty(),
                        Optional.empty()));
    }

    private static String refusalAfter(String first, String second) {
        ProtectedClusterStatus before =
                status(Optional.empty(), 0, DrainForecast.Outcome.REFUSED, Reason.InsufficientCapacity, first);
        return status(Optional.of(before), 30, DrainForecast.Outcome.REFUSED, Reason.InsufficientCapacity, second)
                .workers()
                .get(0)
                .message();
    }

    @Test
    void a_message_stays_while_only_its_amounts_drift() {
        assertEquals("cache-10 needs 101.5 MB", refusalAfter("cache-10 needs 101.5 MB", "cache-10 needs 103 MB"));
        assertEquals("cache-10 needs 150 MB", refusalAfter("cache-10 needs 101.5 MB", "cache-10 needs 150 MB"));
        assertEquals("cache-21 needs 100 MB", refusalAfter("cache-20 needs 100 MB", "cache-21 needs 100 MB"));
        assertEquals("10.0.0.21 fails", refusalAfter("10.0.0.20 fails", "10.0.0.21 fails"));
    }

    @Test
    void a_long_message_is_cut_between_characters() {
        String stored = refusalAfter("", "x" + "\ud83d\ude00".repeat(5000));

        assertTrue(stored.length() < 4010 && stored.endsWith("\ud83d\ude00..."), stored);
    }

    @ParameterizedTest
    @CsvSource({"WaitingForViews, 5, Unknown", "WaitingForViews, 30, False", "CountingSlots, 300, Unknown"})
    void a_wait_counts_as_a_hold_once_it_lasts_unless_it_is_the_count_of_the_check(
            Reason reason, int second, ConditionStatus expected) {
        ProtectedClusterStatus first = status(Optional.empty(), 0, DrainForecast.Outcome.WAITS, reason, "waits");

        assertEquals(ConditionStatus.Unknown, first.conditions().get(1).status());
        assertEquals(
                expected,
                status(Optional.of(first), second, DrainForecast.Outcome.WAITS, reason, "waits")
                        .conditions()
                        .get(1)
                        .status());
    }

    @ParameterizedTest
    @CsvSource({"-5, False", "20, Unknown"})
    void a_wait_has_not_lasted_if_a_server_has_started_between_the_checks(int started, ConditionStatus expected) {
        PodFacts pod = PodReader.read(new PodBuilder()
                .withNewMetadata()
                .withName("cache-0")
                .withUid("uid")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("server")
                .withImage("redis:8.0")
                .endContainer()
                .endSpec()
                .withNewStatus()
                .withPhase("Running")
                .addNewContainerStatus()
                .withName("server")
                .withReady(true)
                .withRestartCount(0)
                .withNewState()
                .withNewRunning(START.plusSeconds(started).toString())
                .endState()
                .endContainerStatus()
                .endStatus()
                .build());
        ProtectedClusterStatus first =
                status(Optional.empty(), 0, DrainForecast.Outcome.WAITS, Reason.WaitingForViews, "waits");

        ProtectedClusterStatus second =
                status(Optional.of(first), 30, DrainForecast.Outcome.WAITS, Reason.WaitingForViews, "waits", pod);

        assertEquals(expected, second.conditions().get(1).status());
    }
}
