package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class EvictionsTest {
    @Test
    void a_pod_stays_after_a_refusal_and_after_a_failed_call() {
        assertEquals(
                Optional.of(Evictions.Outcome.REFUSED),
                outcome(429, "admission webhook \"held.redis-maintenance.dev\" denied"));
        assertEquals(
                Optional.of(Evictions.Outcome.FAILED_CALL),
                outcome(500, "failed calling webhook \"held.redis-maintenance.dev\""));
    }

    @Test
    void a_conflict_of_uids_means_that_the_pod_is_gone() {
        assertEquals(Optional.of(Evictions.Outcome.GONE), outcome(409, "the UID in the precondition does not match"));
    }

    @Test
    void any_other_error_is_no_answer() {
        assertEquals(Optional.empty(), outcome(500, "etcdserver: request timed out"));
    }

    private static Optional<Evictions.Outcome> outcome(int status, String message) {
        return Evictions.Answer.ofError(status, message).map(Evictions.Answer::outcome);
    }
}
