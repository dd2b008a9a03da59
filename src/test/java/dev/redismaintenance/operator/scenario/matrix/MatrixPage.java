package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.docs.GeneratedDocs;
import dev.redismaintenance.tools.bench.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Writes the summary of a run at the top of the page, and its tables at the end. The text between them is kept. */
final class MatrixPage {
    static final Path FILE = Path.of("docs", "benchmarks", "failure-matrix.md");
    static final String MARK = "<!-- make failure-matrix writes the rest of this page -->\n";
    private static final String SUMMARY = "<!-- make failure-matrix writes this summary -->\n";
    private static final String HEAD =
            "| moment | way | victim | failure | operator | persistence | replicas | primaries | server | moves "
                    + "| maintenance | control | verdict |\n" + "| --- ".repeat(13) + "|\n";

    private MatrixPage() {}

    static void write(List<Comparison> results, int controls, int atOnce, Duration took) throws IOException {
        String page = Files.readString(FILE);
        if (!page.contains(SUMMARY) || !page.contains(MARK)) {
            throw new IllegalStateException(FILE + " needs the lines " + SUMMARY + MARK);
        }
        long notWorse =
                results.stream().filter(r -> r.passes() && r.harms().isEmpty()).count();
        long failed = results.stream().filter(r -> !r.passes()).count();
        String summary = String.format(
                Locale.ROOT,
                """
                Of %d cells, %d are not worse than their control, %d have a cost that was announced, and %d fail.

                The cells and their %d controls took %d minutes, %d at a time. The load average was %.1f at the end.
                Commit: %s. Machine: %s.
                """,
                results.size(),
                notWorse,
                results.size() - notWorse - failed,
                failed,
                controls,
                took.toMinutes(),
                atOnce,
                Machine.load(),
                Machine.commit(),
                Machine.description());
        Files.writeString(
                FILE,
                page.substring(0, page.indexOf(SUMMARY))
                        + SUMMARY
                        + summary
                        + page.substring(page.indexOf("<!-- end -->"), page.indexOf(MARK))
                        + MARK
                        + table("Every pair of values", Cells.PAIRWISE, results)
                        + table("Chosen combinations", Cells.CHOSEN, results)
                        + table("Without a failure", Cells.WITHOUT_FAILURE, results));
    }

    private static String table(String heading, List<Cell> cells, List<Comparison> results) {
        return results.stream()
                .filter(result -> cells.contains(result.cell()))
                .map(result -> columns(result.cell()) + result.maintained().outcome() + " | "
                        + result.control().outcome() + " | " + GeneratedDocs.cell(result.verdict()) + " |\n")
                .collect(Collectors.joining("", "\n### " + heading + "\n\n" + HEAD, ""));
    }

    /** Returns the beginning of the cell's row. */
    static String columns(Cell cell) {
        return "| " + String.join(" | ", cell.words()) + " | ";
    }
}
