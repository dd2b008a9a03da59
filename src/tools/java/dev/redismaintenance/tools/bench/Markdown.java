package dev.redismaintenance.tools.bench;

import java.util.List;
import java.util.stream.Collectors;

/** Formats the tables and enumerations of generated pages. */
public final class Markdown {
    private Markdown() {}

    public static String table(List<String> headings, List<List<String>> rows) {
        return row(headings) + "|---".repeat(headings.size()) + "|\n"
                + rows.stream().map(Markdown::row).collect(Collectors.joining());
    }

    /** Joins at least one item as in a sentence: "a, b and c". */
    public static String and(List<String> items) {
        int last = items.size() - 1;
        return last == 0 ? items.get(0) : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }

    private static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
