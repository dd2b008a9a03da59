package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopResultTest {
    private static List<String> violationsOf(int... seconds) {
        List<Duration> drains =
                IntStream.of(seconds).mapToObj(Duration::ofSeconds).toList();
        Told client = new Told(100, 100, 0, 0, 0, Duration.ZERO, Duration.ZERO, Duration.ZERO, List.of());
        return new LoopResult(LoopCase.MOVABLE_0, drains, Duration.ZERO, false, 0, client, true).violations();
    }

    @Test
    void a_faster_first_drain_does_not_fail_the_later_drains() {
        assertEquals(List.of(), violationsOf(8, 11, 15, 26, 20));
        assertEquals(List.of(), violationsOf(5, 11, 15, 26, 20));
    }

    @Test
    void a_drain_of_over_four_times_the_baseline_fails() {
        assertEquals(List.of("MOVABLE_0: a drain took 33.0 s, and the first 5.0 s"), violationsOf(5, 33));
        assertEquals(List.of("MOVABLE_0: a drain took 41.0 s, and the first 10.0 s"), violationsOf(10, 41));
        assertEquals(List.of(), violationsOf(10, 40));
    }
}
