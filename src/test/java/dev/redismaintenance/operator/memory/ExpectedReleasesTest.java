package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExpectedReleasesTest {
    private static final Instant START = Instant.EPOCH;
    private static final Map<String, Boolean> UNDER_WAY = Map.of("cache-0", true);

    private final ExpectedReleases none = new ExpectedReleases(Map.of());

    @Test
    void the_first_request_for_a_pod_expects_a_release() {
        assertTrue(none.isNear("cache-0", START));
    }

    @Test
    void a_release_that_does_not_come_is_no_longer_expected_before_ten_seconds_have_passed() {
        ExpectedReleases later = none.next(UNDER_WAY, START).next(UNDER_WAY, START.plusSeconds(5));

        assertTrue(later.isNear("cache-0", START.plusSeconds(5)));
        assertFalse(later.isNear("cache-0", START.plusSeconds(8)));
    }

    @Test
    void a_slow_wait_expects_no_release_until_it_has_ended() {
        ExpectedReleases waiting = none.next(Map.of("cache-0", false), START);
        Instant end = START.plusSeconds(300);

        assertFalse(waiting.isNear("cache-0", START));
        assertTrue(waiting.next(UNDER_WAY, end).isNear("cache-0", end.plusSeconds(1)));
    }
}
