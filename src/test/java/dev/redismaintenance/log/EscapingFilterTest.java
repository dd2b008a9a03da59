package dev.redismaintenance.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.logging.Level;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.ExtLogRecord.FormatStyle;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no part of a log record can end a line or control a terminal. */
class EscapingFilterTest {
    private static ExtLogRecord line(String message, FormatStyle style, Object... parameters) {
        ExtLogRecord line = new ExtLogRecord(Level.INFO, message, style, EscapingFilterTest.class.getName());
        line.setParameters(parameters);
        return line;
    }

    private static String written(ExtLogRecord line, String format) {
        assertTrue(new EscapingFilter().isLoggable(line));
        return new PatternFormatter(format).format(line);
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                0, 7, 8, 0xb, 0xc, 0x1b, 0x1f, 0x7f, 0x80, 0x85, 0x9b, 0x9f, 0x61c, 0x200e, 0x200f, 0x2028, 0x2029,
                0x202a, 0x202e, 0x2066, 0x2069
            })
    void a_control_character_is_written_as_its_number(int c) {
        assertEquals("a\\u%04xb".formatted(c), written(line("a" + (char) c + "b", FormatStyle.NO_FORMAT), "%s"));
    }

    @Test
    void other_text_stays_as_it_is() {
        String text = "カーネル更新 für עברית 👩‍🔧 $1 C:\\tmp 100% {0} 'x'";
        assertEquals(text, written(line(text, FormatStyle.NO_FORMAT), "%s"));
    }

    @ParameterizedTest
    @CsvSource({"PRINTF, why: %s", "MESSAGE_FORMAT, why: {0}"})
    void parameters_are_escaped_and_not_read_as_a_format(FormatStyle style, String message) {
        assertEquals("why: a\\r\\n\\t%n {0} $1", written(line(message, style, "a\r\n\t%n {0} $1"), "%s"));
    }

    @Test
    void the_context_and_the_name_of_the_thread_are_escaped() {
        ExtLogRecord line = line("text", FormatStyle.NO_FORMAT);
        line.putMdc("maintenance", "a\nb");
        line.setNdc("c\nd");
        line.setThreadName("e\nf");
        assertEquals("a\\nb c\\nd e\\nf", written(line, "%X{maintenance} %x %t"));
    }

    @Test
    void an_exception_keeps_its_frames_causes_and_suppressed_ones_with_their_messages_escaped() {
        IOException cause = new IOException("b\nforged");
        IllegalStateException thrown = new IllegalStateException("harmless", cause);
        thrown.addSuppressed(new IllegalArgumentException("c\nforged"));
        ExtLogRecord line = line("failed", FormatStyle.NO_FORMAT);
        line.setThrown(thrown);
        List<String> lines = written(line, "%s%e").lines().map(String::strip).toList();
        assertEquals(
                List.of(
                        "failed: java.lang.IllegalStateException: harmless",
                        "Suppressed: java.lang.IllegalArgumentException: c\\nforged",
                        "Caused by: java.io.IOException: b\\nforged"),
                lines.stream()
                        .filter(one -> !one.startsWith("at ") && !one.startsWith("... ") && !one.isEmpty())
                        .toList());
        assertTrue(lines.get(1).contains("an_exception_keeps_its_frames"), lines.get(1));
    }

    @Test
    void causes_that_form_a_circle_are_written_once() {
        IOException first = new IOException("a");
        first.initCause(new IOException("b\nforged", first));
        ExtLogRecord line = line("failed", FormatStyle.NO_FORMAT);
        line.setThrown(first);
        assertEquals(
                1,
                written(line, "%s%e")
                        .lines()
                        .filter(one -> one.endsWith("b\\nforged"))
                        .count());
    }

    @Test
    void a_harmless_exception_and_a_record_without_a_message_pass_unchanged() {
        IOException thrown = new IOException();
        ExtLogRecord line = line(null, FormatStyle.NO_FORMAT);
        line.setThrown(thrown);
        assertTrue(written(line, "%s%e").contains("java.io.IOException"));
        assertSame(thrown, line.getThrown());
    }
}
