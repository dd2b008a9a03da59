package dev.redismaintenance.log;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces characters that end a line, control a terminal or reorder text by their JSON escapes. */
final class ControlCharacters {
    /**
     * Matches the control characters (C0, DEL and C1), the line and paragraph separators, and the marks, embeddings,
     * overrides and isolates that control bidirectional text.
     */
    private static final Pattern ANY =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{61c}\\x{200e}\\x{200f}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

    private ControlCharacters() {}

    /** @param text may be null, as the message of a log record or an exception can be */
    static boolean in(String text) {
        return text != null && ANY.matcher(text).find();
    }

    /** Returns the text with its control characters escaped, or null if the text is null. */
    static String escaped(String text) {
        return in(text)
                ? ANY.matcher(text)
                        .replaceAll(found ->
                                Matcher.quoteReplacement(escape(found.group().charAt(0))))
                : text;
    }

    private static String escape(char c) {
        return switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u%04x".formatted((int) c);
        };
    }
}
