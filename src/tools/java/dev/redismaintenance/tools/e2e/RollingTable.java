package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.stream.Collectors;

/** Formats the results of servicing every worker as a Markdown table. */
final class RollingTable {
    private static final String HEAD = """
            | pods | protection | workers drained | lost writes | longest time without a write | failed requests | \
            attempts of each drain | roles and slots as before | pods on their old workers | any worker may fail |
            |---|---|---|---|---|---|---|---|---|---|
            """;

    private RollingTable() {}

    static String of(List<RollingResult> rows) {
        return HEAD + rows.stream().map(row -> line(row) + "\n").collect(Collectors.joining());
    }

    static String line(RollingResult row) {
        Told client = row.client();
        String attempts = row.turns().stream()
                .map(turn -> turn.attempts() == 0 ? "refused" : turn.attempts() + (turn.serviced() ? "" : ", given up"))
                .collect(Collectors.joining("; "));
        return Table.cells(
                row.trial().layout().text(),
                row.trial().way().text(),
                row.serviced() + " of " + row.turns().size(),
                client.lost(),
                Table.text(client.gap()),
                client.failed(),
                attempts,
                Table.yes(row.restored()),
                row.after().backFrom(row.before()) + " of "
                        + row.after().machines().size(),
                Table.yes(row.after().survivesAnyMachine()));
    }
}
