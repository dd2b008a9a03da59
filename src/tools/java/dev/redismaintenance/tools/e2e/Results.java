package dev.redismaintenance.tools.e2e;

import java.util.List;

/**
 * All that came of a run.
 *
 * @param where on what it was measured, and of what code
 * @param rows  of one machine each
 * @param rolls of all machines
 */
record Results(String where, List<Row> rows, List<RollingResult> rolls) {

    boolean good() {
        return rows.stream().allMatch(Row::good) && rolls.stream().allMatch(RollingResult::good);
    }

    String text() {
        return where
                + (rows.isEmpty() ? "" : "\n" + Table.full(rows))
                + (rolls.isEmpty() ? "" : "\n" + RollingTable.of(rolls));
    }
}
