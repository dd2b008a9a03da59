package dev.redismaintenance.api;

import java.util.regex.Pattern;

/** Says which characters a free text of the spec may have. kubectl prints such a text raw. */
public final class PrintableText {
    static final int LONGEST = 1024;

    /**
     * Control characters, line and paragraph separators, and the controls of bidirectional text. Java and the API server
     * read this expression alike.
     */
    private static final String UNPRINTABLE =
            "[\\x00-\\x1f\\x7f-\\x9f\\x{61c}\\x{200e}\\x{200f}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}]";

    /**
     * A stored text stays valid while it is unchanged. The rule says so itself: before Kubernetes 1.33, the API server
     * does not excuse unchanged fields when the status is written.
     */
    static final String RULE = "!self.matches(r'" + UNPRINTABLE + "') || oldSelf.hasValue() && oldSelf.value() == self";

    static final String REFUSAL = "write it in one line, without tabs, control characters or bidirectional controls; "
            + "in YAML, use >- in place of | or >";

    private static final Pattern ANY = Pattern.compile(UNPRINTABLE);

    private PrintableText() {}

    /** Returns the text as the API server accepts it in a new resource. Null stays null. */
    public static String of(String text) {
        if (text == null) {
            return null;
        }
        String line = ANY.matcher(text).replaceAll(" ");
        return line.substring(0, line.offsetByCodePoints(0, Math.min(LONGEST, line.codePointCount(0, line.length()))));
    }
}
