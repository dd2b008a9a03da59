package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What {@link DrainOverview} needs of one row of a {@link DisruptionTable}, as read from the page.
 *
 * @param runs the cell with the number of runs
 * @param pause the cell with the median pause of writes and its range
 * @param lost whether any run has lost a key or a write
 * @param took the sum of the median times of the case's steps
 */
record OverviewRow(
        DisruptionCase disruption, Protection protection, String runs, String pause, boolean lost, Duration took) {
    private static final Pattern TIME = Pattern.compile("([\\d.]+) (ms|s)\\b");

    /** Returns the rows in the order of the cases. A table without a column for the runs shows single runs. */
    static List<OverviewRow> allOn(String page) {
        List<Map<String, String>> cells = TableRows.in(page);
        List<OverviewRow> rows = new ArrayList<>();
        for (DisruptionCase disruption : DisruptionCase.values()) {
            for (Protection protection : Protection.values()) {
                cells.stream()
                        .filter(row -> disruption.text().equals(row.get("case")))
                        .filter(row -> protection.text().equals(row.get("protection")))
                        .forEach(row -> rows.add(of(disruption, protection, row)));
            }
        }
        return rows;
    }

    private static OverviewRow of(DisruptionCase disruption, Protection protection, Map<String, String> row) {
        return new OverviewRow(
                disruption,
                protection,
                row.getOrDefault("runs", "1"),
                row.get(DisruptionTable.PAUSE),
                !row.get("lost keys").equals("0") || !row.get("lost writes").equals("0"),
                Stream.of(row.get(DisruptionTable.TIME).split("; "))
                        .map(step -> times(step).getFirst())
                        .reduce(Duration.ZERO, Duration::plus));
    }

    Duration medianPause() {
        return times(pause).getFirst();
    }

    Duration longestPause() {
        return Collections.max(times(pause));
    }

    boolean singleRun() {
        return runs.equals("1");
    }

    boolean hasFailedRun() {
        return runs.contains("failed");
    }

    String pauseWithWarnings() {
        return pause + (lost ? ", **data lost**" : "") + (hasFailedRun() ? ", **a run failed**" : "");
    }

    /** Returns the median, and then the ends of the range if the text has a range. */
    private static List<Duration> times(String spread) {
        return TIME.matcher(spread).results().map(OverviewRow::time).toList();
    }

    private static Duration time(MatchResult match) {
        double number = Double.parseDouble(match.group(1));
        return Duration.ofMillis(Math.round(match.group(2).equals("ms") ? number : number * 1000));
    }
}
