package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats the results of servicing every worker as a Markdown table. */
final class RollingTable {
    private static final String HEAD = """
            | pods | each machine goes by | machines serviced | lost writes | longest time without a write | errors | \
            attempts of each drain | roles and slots as before | pods on their machines | any machine may be lost |
            |---|---|---|---|---|---|---|---|---|---|
            """;

    private RollingTable() {}

    static String of(List<RollingResult> rows) {
        return HEAD
                + rows.stream()
                        .map(row -> line(
                                        row,
                                        rows.stream()
                                                .filter(other -> row.trial().way() != Way.PLAIN_DRAIN
                                                        && other.trial().way() == Way.PLAIN_DRAIN
                                                        && other.trial().layout()
                                                                == row.trial().layout())
                                                .findFirst())
                                + "\n")
                        .collect(Collectors.joining());
    }

    /** @param plain the result of a plain drain with the same layout, for comparison */
    static String line(RollingResult row, Optional<RollingResult> plain) {
        Told client = row.client();
        String share = plain.map(other -> String.format(
                        Locale.ROOT,
                        " (%.1f %%)",
                        100.0 * client.gap().toNanos() / other.client().gap().toNanos()))
                .orElse("");
        String attempts = row.turns().stream()
                .map(turn -> turn.attempts() == 0 ? "refused" : turn.attempts() + (turn.serviced() ? "" : ", given up"))
                .collect(Collectors.joining("; "));
        return Table.cells(
                row.trial().layout().text(),
                row.trial().way().text(),
                row.serviced() + " of " + row.turns().size(),
                client.lost(),
                Table.text(client.gap()) + share,
                client.failed(),
                attempts,
                Table.yes(row.restored()),
                row.after().backFrom(row.before()) + " of "
                        + row.after().machines().size(),
                Table.yes(row.after().survivesAnyMachine()));
    }
}
