package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutputRuleTest {
    private static final OutputRule WHOLE = new OutputRule.Whole();
    private static final OutputRule DRAIN = OutputRule.parse("excerpt denied | drained");
    private static final List<String> SHOWN = List.of("...", "denied: cache-0 starts", "...", "node/worker-1 drained");

    @ParameterizedTest
    @CsvSource({
        "worker-1 primary cache-0, worker-3   primary cache-5",
        "04:55:26 acknowledged 6 failed 0, 23:00:01 acknowledged 1200 failed 0",
        "2026-01-02T04:57:40.725Z snapshot e17c09e6, 2027-12-30T14:00:00.001Z snapshot 12345678",
        "10.88.67.7 copies 440.9 KiB in 1 s, 10.88.65.12 copies 1.2 MiB in 20 s"
    })
    void names_times_and_sizes_make_no_difference(String shown, String printed) {
        assertEquals(Optional.empty(), WHOLE.difference(List.of(shown), List.of(printed)));
    }

    @ParameterizedTest
    @CsvSource({
        "worker-1 primary cache-0, worker-1 replica cache-0",
        "acknowledged 6 failed 0, acknowledged 6 failed 1",
        "acknowledged 6 failed 0, acknowledged 0 failed 0",
        "cache 3 6 True, cache 3 5 True"
    })
    void other_words_and_other_numbers_make_a_difference(String shown, String printed) {
        assertTrue(WHOLE.difference(List.of(shown), List.of(printed)).isPresent());
    }

    @Test
    void either_webhook_of_the_operator_may_refuse_and_no_other() {
        List<String> shown = List.of("admission webhook \"disruptions.redis-maintenance.dev\" denied");
        assertEquals(
                Optional.empty(),
                WHOLE.difference(shown, List.of("admission webhook \"held.redis-maintenance.dev\" denied")));
        assertTrue(WHOLE.difference(shown, List.of("admission webhook \"held.example.com\" denied"))
                .isPresent());
    }

    @Test
    void the_number_of_lines_counts_and_their_order_does_not() {
        assertEquals(Optional.empty(), WHOLE.difference(List.of("a", "b"), List.of("b", "a")));
        assertTrue(WHOLE.difference(List.of("a", "b"), List.of("a", "b", "b")).isPresent());
        assertTrue(WHOLE.difference(List.of(), List.of("a")).isPresent());
    }

    @Test
    void an_excerpt_has_the_first_line_with_each_text_and_marks_the_gaps() {
        List<String> printed =
                List.of("evicting", "denied: cache-0 starts", "denied: later", "evicted", "node/worker-1 drained");
        assertEquals(SHOWN, DRAIN.select(printed));
    }

    @Test
    void an_excerpt_is_true_whatever_else_is_printed() {
        List<String> printed = List.of("denied: other", "denied: cache-4 starts", "node/worker-2 drained", "more");
        assertEquals(Optional.empty(), DRAIN.difference(SHOWN, printed));
    }

    @Test
    void an_excerpt_with_a_reworded_line_is_not_true() {
        assertEquals(
                Optional.of("this line is not printed: denied: cache-0 starts"),
                DRAIN.difference(SHOWN, List.of("denied: cache-0 begins", "node/worker-1 drained")));
    }

    @Test
    void each_text_of_an_excerpt_must_be_printed_and_shown() {
        assertEquals(
                Optional.of("no printed line has 'denied'"), DRAIN.difference(SHOWN, List.of("node/worker-1 drained")));
        assertEquals(Optional.of("no line of the page has 'denied'"), DRAIN.difference(List.of(), SHOWN));
    }

    @Test
    void an_unknown_rule_is_rejected() {
        assertThrows(IllegalArgumentException.class, () -> OutputRule.parse("unchanged roles"));
    }
}
