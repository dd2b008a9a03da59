package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.Mark;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Is a mark that people have written in read for what it is? */
class MarkTextTest {
    private static final Mark MARK = new Mark("patch", "kernel patch", "2026-01-01T00:00:00Z", "maintenance-cache-1", false);

    private static Mark read(String annotation) {
        return MarkText.read(Map.of(MarkText.LABEL, "true"), Map.of(MarkText.ANNOTATION, annotation)).orElseThrow();
    }

    @Test
    void what_was_written_is_read_again() {
        assertEquals(MARK, read(MarkText.write(MARK)));
        assertTrue(MARK.whole());
    }

    @ParameterizedTest
    @ValueSource(strings = {"yesterday", "", "2026-01-01", "1767225600"})
    void a_since_that_is_no_time_leaves_the_mark_closed_and_not_whole(String since) {
        Mark read = read(MarkText.write(new Mark(MARK.owner(), MARK.reason(), since, MARK.snapshot(), false)));
        assertFalse(read.whole());
        assertFalse(read.open());
        assertEquals(Optional.empty(), read.time());
        assertEquals(MARK.snapshot(), read.snapshot());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "5", "closed", "{{{", "{\"owner\": {}, \"since\": 5}"})
    void what_is_no_mark_at_all_is_a_closed_one_that_is_not_whole(String annotation) {
        assertFalse(read(annotation).whole());
        assertFalse(read(annotation).open());
    }

    @ParameterizedTest
    @ValueSource(strings = {"done by Joe: ticket 5: ok", "\tx", "\"x", "{\"x\": 1}", "@x", "a: 1\n---\nb: 2", "checked"})
    void a_persons_note_on_a_pod_without_the_label_is_no_mark(String annotation) {
        assertEquals(Optional.empty(), MarkText.read(Map.of(), Map.of(MarkText.ANNOTATION, annotation)));
        assertFalse(read(annotation).open());
    }

    @ParameterizedTest
    @MethodSource("dev.redismaintenance.untrusted.UntrustedTextTest#excessiveTexts")
    void an_excessive_text_is_garbled_like_any_other(String annotation) {
        assertEquals(Optional.empty(), MarkText.read(Map.of(), Map.of(MarkText.ANNOTATION, annotation)));
        assertFalse(read(annotation).whole());
    }

    @Test
    void a_mark_whose_label_was_removed_is_still_one() {
        assertFalse(MarkText.read(Map.of(), Map.of(MarkText.ANNOTATION, MarkText.write(MARK))).orElseThrow().whole());
    }
}
