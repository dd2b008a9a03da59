package dev.redismaintenance.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the format of the annotation in which the operator records its progress while it spreads primaries and replicas
 * over the workers.
 */
class RepairRecordTextTest {
    private static final String A = "a".repeat(40);
    private static final String B = "b".repeat(40);
    private static final String TEXT = """
            move %1$s 5461 -
            move %2$s 0 5461
            pinned %1$s
            change FIRST_SENT 2026-01-01T00:00:00Z 2026-01-01T00:00:01Z
            failover %2$s 2025-12-31T23:00:00Z run-1
            attachment %1$s 2026-01-01T00:00:00Z run-2""".formatted(A, B);

    @Test
    void a_stored_record_is_read_whole_and_written_as_it_was() {
        PlacementRepairProgress record = RepairRecordText.read(TEXT);

        assertEquals(
                Optional.of(new PlacementRepairProgress.Move(new NodeId(B), 0, Optional.of(5461))),
                record.change().orElseThrow().second());
        assertEquals(TEXT, RepairRecordText.write(record));
    }

    @Test
    void a_line_of_a_later_version_is_skipped() {
        assertEquals(RepairRecordText.read(TEXT), RepairRecordText.read("budget 3\n" + TEXT));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "move",
                "move x 1 -",
                "pinned",
                "change FIRST_SENT 2026-01-01T00:00:00Z 2026-01-01T00:00:00Z",
                "failover a b c"
            })
    void a_damaged_line_is_refused(String text) {
        assertThrows(IllegalArgumentException.class, () -> RepairRecordText.read(text));
    }
}
