package dev.redismaintenance.tier;

import static dev.redismaintenance.tier.SkippedSetUp.isMissingFixture;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class SkippedSetUpTest {
    private final Optional<Throwable> skipped = Optional.of(new TestAbortedException("redis:7.0 is missing"));

    @Test
    void a_skipped_test_may_have_no_fixture_to_close() {
        assertTrue(isMissingFixture(skipped, new NullPointerException()));
    }

    @Test
    void every_other_failure_of_a_tear_down_counts() {
        assertFalse(isMissingFixture(skipped, new AssertionError("a write was lost")));
        assertFalse(isMissingFixture(Optional.empty(), new NullPointerException()));
        assertFalse(isMissingFixture(Optional.of(new IllegalStateException()), new NullPointerException()));
    }
}
