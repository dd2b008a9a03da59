package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TableTest {
    @Test
    void a_first_column_is_added_to_the_heading_and_to_every_row_but_not_to_other_text() {
        assertEquals(
                "where\n\n| pods | a |\n|---|---|\n| 30 | 1 |\n| 30 | 2 |\n",
                Table.withFirstColumn("pods", "30", "where\n\n| a |\n|---|\n| 1 |\n| 2 |\n"));
    }
}
