package dev.redismaintenance.tools.e2e;

import java.util.List;

/**
 * The results of one run.
 *
 * @param where the environment and the code version
 * @param rows the results of servicing one worker
 * @param rolls the results of servicing every worker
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
