package dev.redismaintenance.tools.e2e;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the Markdown tables of a page, so that results of earlier commands can be combined with new results. */
final class TableRows {
    private TableRows() {}

    /** Returns the rows of all tables. A row maps each heading to its cell, in the order of the columns. */
    static List<Map<String, String>> in(String text) {
        List<Map<String, String>> rows = new ArrayList<>();
        List<String> headings = List.of();
        for (String line : text.lines().toList()) {
            if (!line.startsWith("|")) {
                headings = List.of();
            } else if (headings.isEmpty()) {
                headings = cells(line);
            } else if (!line.matches("[-| ]+")) {
                rows.add(row(headings, cells(line)));
            }
        }
        return rows;
    }

    private static List<String> cells(String line) {
        return Stream.of(line.substring(1, line.lastIndexOf('|')).split("\\|", -1))
                .map(String::strip)
                .toList();
    }

    private static Map<String, String> row(List<String> headings, List<String> cells) {
        Map<String, String> row = new LinkedHashMap<>();
        for (int column = 0; column < headings.size(); column++) {
            row.put(headings.get(column), cells.get(column));
        }
        return row;
    }
}
