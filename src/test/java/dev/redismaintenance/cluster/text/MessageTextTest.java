package dev.redismaintenance.cluster.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MessageTextTest {
    private static final String MESSAGE = "10.0.0.5:6379 does not answer. Check it: kubectl describe pod cache-1";

    @Test
    void a_better_next_step_replaces_everything_after_the_cause() {
        assertEquals("10.0.0.5:6379 does not answer. Wait", MessageText.withNextStep(MESSAGE + " . Or wait", "Wait"));
        assertEquals("it is down. Wait", MessageText.withNextStep("it is down", "Wait"));
    }

    @Test
    void the_reason_and_a_warning_leave_the_command_at_the_end() {
        assertEquals(
                "10.0.0.5:6379 does not answer (NodeUnreachable). Keep its volume. Check it: kubectl describe pod cache-1",
                MessageText.withReason(MessageText.withWarning(MESSAGE, "Keep its volume"), "NodeUnreachable"));
    }

    @Test
    void a_full_stop_stands_apart_only_after_a_command() {
        assertEquals(MESSAGE + " . Then wait", MessageText.followedBy(MESSAGE, "Then wait"));
        assertEquals(MESSAGE + " . Then wait. Retry", MessageText.followedBy(MESSAGE + " . Then wait", "Retry"));
    }

    @Test
    void a_sentence_that_has_named_the_pod_does_not_name_it_again() {
        assertEquals("it is down", PodText.continuing("cache-1", "pod cache-1 is down"));
        assertEquals("it is down", PodText.continuing("cache-1", "cache-1 is down"));
        assertEquals("its disk is full", PodText.continuing("cache-1", "pod cache-1 (2 of 3): its disk is full"));
        assertEquals("cache-10 is down", PodText.continuing("cache-1", "cache-10 is down"));
        assertEquals("pod cache-10: it is down", PodText.continuing("cache-1", "pod cache-10: it is down"));
    }
}
