package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.bench.Markdown;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Updates a table that has one row for each case, so that the cases can be measured by separate commands. Each row
 * names its commit, and the lines above the table give the date and the machine for these commits.
 */
final class MergedTable {
    private static final Pattern ORIGIN = Pattern.compile("\\d{4}-\\d\\d-\\d\\d, commit ([^;]+);.*");
    private static final String COMMIT = "commit";
    private static final int COLUMNS_THAT_NAME_THE_CASE = 3;

    private MergedTable() {}

    /**
     * Replaces the rows of the cases that were measured again, and keeps the other rows.
     *
     * @param shown the present text of the table's place on the page
     * @param where the line with the date, the commit and the machine of the new rows
     * @param table the new rows, with their headings
     */
    static String of(String shown, String where, String table) {
        List<String> origins = Stream.concat(shown.lines(), where.lines())
                .filter(ORIGIN.asMatchPredicate())
                .distinct()
                .toList();
        List<Map<String, String>> measured = rows(table, where.strip());
        Map<List<String>, Map<String, String>> byCase = new LinkedHashMap<>();
        Stream.concat(rows(shown, origins.getFirst()).stream(), measured.stream())
                .forEach(row -> byCase.put(caseOf(row), row));
        Set<String> commits =
                byCase.values().stream().map(row -> row.get(COMMIT)).collect(Collectors.toSet());
        List<String> headings = List.copyOf(measured.getFirst().keySet());
        String usedOrigins = origins.stream()
                .filter(origin -> commits.contains(commitOf(origin)))
                .map(origin -> origin + "\n\n")
                .collect(Collectors.joining());
        return usedOrigins
                + Markdown.table(
                        headings,
                        byCase.values().stream()
                                .map(row -> cells(row, headings))
                                .toList());
    }

    /**
     * Parses the rows of a table, and fills in two columns if they are missing: "runs" with 1, and the commit with the
     * one in the line {@code origin}.
     */
    private static List<Map<String, String>> rows(String table, String origin) {
        return TableRows.in(table).stream()
                .map(row -> {
                    Map<String, String> completed = new LinkedHashMap<>(row);
                    completed.putIfAbsent("runs", "1");
                    completed.putIfAbsent(COMMIT, commitOf(origin));
                    return completed;
                })
                .toList();
    }

    private static List<String> caseOf(Map<String, String> row) {
        return row.values().stream().limit(COLUMNS_THAT_NAME_THE_CASE).toList();
    }

    private static List<String> cells(Map<String, String> row, List<String> headings) {
        return headings.stream().map(heading -> row.getOrDefault(heading, "")).toList();
    }

    private static String commitOf(String origin) {
        Matcher matcher = ORIGIN.matcher(origin);
        Polling.require(matcher.matches(), "this line names no date and commit: " + origin);
        return matcher.group(1);
    }
}
