package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MergedTableTest {
    private static final String SINGLE_RUNS = """
            2027-01-02, commit aaa; a machine.

            | volumes | pause | protection | time |
            | --- | --- | --- | --- |
            | local | 0 s | operator | 4 s |
            | none | 0 s | operator | 5 s |
            """;

    @Test
    void a_measured_case_replaces_its_row_and_the_other_rows_keep_their_commit() {
        assertEquals("""
                2027-01-02, commit aaa; a machine.

                2027-01-09, commit bbb; a machine.

                | volumes | pause | protection | runs | time | lost | commit |
                |---|---|---|---|---|---|---|
                | local | 0 s | operator | 3 | 7 s | 0 | bbb |
                | none | 0 s | operator | 1 | 5 s |  | aaa |
                """, measured(SINGLE_RUNS, "local"));
    }

    @Test
    void a_commit_is_no_longer_named_when_all_its_rows_are_replaced() {
        String table = measured(measured(SINGLE_RUNS, "local"), "none");

        assertTrue(table.startsWith("2027-01-09, commit bbb; a machine.\n\n| volumes |"), table);
        assertFalse(table.contains("aaa"), table);
    }

    @Test
    void a_new_case_gets_a_row_at_the_end() {
        assertTrue(measured(SINGLE_RUNS, "movable")
                .endsWith("| aaa |\n| movable | 0 s | operator | 3 | 7 s | 0 | bbb |\n"));
    }

    private static String measured(String shown, String volumes) {
        return MergedTable.of(shown, "2027-01-09, commit bbb; a machine.\n", """

                | volumes | pause | protection | runs | time | lost |
                |---|---|---|---|---|---|
                | %s | 0 s | operator | 3 | 7 s | 0 |
                """.formatted(volumes));
    }
}
