package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.docs.GeneratedDocs;
import dev.redismaintenance.tools.bench.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the results of the failure matrix into its documentation page: the summary at the top, and the tables at the
 * end. The text between the summary and the tables is kept.
 */
final class MatrixPage {
    static final Path FILE = Path.of("docs", "benchmarks", "failure-matrix.md");
    static final String MARK = "<!-- make failure-matrix writes the rest of this page -->\n";
    private static final String SUMMARY = "<!-- make failure-matrix writes this summary -->\n";
    private static final String HEAD =
            "| moment | way | victim | failure | operator | persistence | replicas | primaries | server | moves "
                    + "| maintenance | control | verdict |\n" + "| --- ".repeat(13) + "|\n";

    private MatrixPage() {}

    /**
     * Describes the duration, commit and machine of the finished test run, for the documentation page. The caller puts
     * a subject such as "The cells " in front of the text.
     */
    static String describe(int controls, int atOnce, Duration took) {
        return String.format(
                Locale.ROOT,
                "and their %d controls took %d minutes, %d at a time. The load average was %.1f at the end.\nCommit: %s. Machine: %s.",
                controls,
                took.toMinutes(),
                atOnce,
                Machine.load(),
                Machine.commit(),
                Machine.description());
    }

    /**
     * Returns the documentation page with new table rows for these results. Test cases ("cells") that did not run this
     * time keep their rows, and the summary still describes the earlier runs that produced those rows.
     *
     * @param chosen the regular expression that has chosen the cells
     * @param run the description of this run, from {@link #describe}
     */
    static String with(String page, List<Comparison> results, String chosen, String run) {
        if (!page.contains(SUMMARY) || !page.contains(MARK)) {
            throw new IllegalStateException(FILE + " needs the lines " + SUMMARY + MARK);
        }
        Map<Cell, String> rows = new HashMap<>();
        for (Cell cell : Cells.ALL) {
            page.lines().filter(line -> line.startsWith(columns(cell))).forEach(line -> rows.put(cell, line));
        }
        results.forEach(result -> rows.put(result.cell(), row(result)));
        int summary = page.indexOf(SUMMARY) + SUMMARY.length();
        int end = page.indexOf("<!-- end -->");
        String runs = results.size() == Cells.ALL.size()
                ? "The cells " + run
                : withLaterRun(
                        page.substring(summary, end), "The cells that match `" + chosen + "` ran later. They ", run);
        return page.substring(0, summary)
                + counts(rows.values()) + "\n\n" + runs + "\n"
                + page.substring(end, page.indexOf(MARK))
                + MARK
                + table("Every pair of values", Cells.PAIRWISE, rows)
                + table("Chosen combinations", Cells.CHOSEN, rows)
                + table("Whole workers", Cells.OF_WORKERS, rows)
                + table("Without a failure", Cells.WITHOUT_FAILURE, rows);
    }

    /**
     * Returns the page's summary with a new paragraph about this test run. An older paragraph with the same opening is
     * dropped. So is the first paragraph, which has the totals, because the caller computes them again.
     */
    private static String withLaterRun(String summary, String opening, String run) {
        Stream<String> kept =
                Stream.of(summary.strip().split("\n\n")).skip(1).filter(paragraph -> !paragraph.startsWith(opening));
        return Stream.concat(kept, Stream.of(opening + run)).collect(Collectors.joining("\n\n"));
    }

    private static String counts(Collection<String> rows) {
        long notWorse = rows.stream()
                .filter(row -> row.endsWith("| " + Comparison.NOT_WORSE + " |"))
                .count();
        long announced = rows.stream()
                .filter(row -> row.contains("| " + Comparison.ANNOUNCED))
                .count();
        return String.format(
                Locale.ROOT,
                "Of %d cells, %d are not worse than their control, %d have a cost that was announced, and %d fail.",
                rows.size(),
                notWorse,
                announced,
                rows.size() - notWorse - announced);
    }

    private static String row(Comparison result) {
        return columns(result.cell()) + result.maintained().outcome() + " | "
                + result.control().outcome() + " | " + GeneratedDocs.cell(result.verdict()) + " |";
    }

    private static String table(String heading, List<Cell> cells, Map<Cell, String> rows) {
        return cells.stream()
                .filter(rows::containsKey)
                .map(cell -> rows.get(cell) + "\n")
                .collect(Collectors.joining("", "\n### " + heading + "\n\n" + HEAD, ""));
    }

    /** Returns the first columns of a Markdown table row, which identify the test case. */
    static String columns(Cell cell) {
        return "| " + String.join(" | ", cell.words()) + " | ";
    }
}
