package dev.redismaintenance.operator.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PatchCommandAdviceTest {
    @Test
    void a_field_gets_its_command_once_however_often_the_message_is_quoted() {
        String once =
                PatchCommandAdvice.addTo("no room. If keys may be lost, set allowKeyLoss: Evict", "cache", "worker-1");

        assertTrue(
                once.endsWith(
                        "kubectl patch rnm worker-1 -n cache --type=merge -p '{\"spec\":{\"allowKeyLoss\":\"Evict\"}}'"),
                once);
        assertEquals(once, PatchCommandAdvice.addTo(once, "cache", "worker-1"));
    }

    @Test
    void the_command_repeats_the_field_only_after_other_advice() {
        assertTrue(PatchCommandAdvice.addTo("set demoteNode: false", "cache", "cache-1")
                .contains("false. Run: kubectl"));
        assertTrue(PatchCommandAdvice.addTo("set demoteNode: false, or wait", "cache", "cache-1")
                .contains("wait. To set demoteNode, run: kubectl"));
    }

    @Test
    void a_switch_is_set_as_a_boolean() {
        assertTrue(PatchCommandAdvice.addTo("or set skipShardsRestore: true", "cache", "cache-1")
                .endsWith("{\"skipShardsRestore\":true}}'"));
    }

    @Test
    void a_message_without_a_field_stays_as_it_is() {
        assertEquals("waiting for cache-4", PatchCommandAdvice.addTo("waiting for cache-4", "cache", "worker-1"));
    }
}
