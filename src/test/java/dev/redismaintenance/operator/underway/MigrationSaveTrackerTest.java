package dev.redismaintenance.operator.underway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.List;
import org.junit.jupiter.api.Test;

class MigrationSaveTrackerTest {
    private static final NodeId TARGET = new NodeId("a".repeat(40));
    private static final Transfer FIRST = new Transfer(new NodeId("b".repeat(40)), TARGET, SlotRanges.of(0, 9));
    private static final Transfer SECOND = new Transfer(new NodeId("c".repeat(40)), TARGET, SlotRanges.of(10, 19));

    private final MigrationSaveTracker arrived = new MigrationSaveTracker(List.of(FIRST, SECOND));

    @Test
    void a_target_saves_once_after_its_last_transfer_and_then_the_sources_that_gave_keys() {
        arrived.ended(FIRST, 5);
        assertEquals(List.of(), arrived.takeDue(false));
        arrived.ended(SECOND, 0);
        assertEquals(List.of(TARGET, FIRST.from()), arrived.takeDue(false));
        assertEquals(List.of(), arrived.takeDue(true));
    }

    @Test
    void what_has_arrived_is_saved_if_the_move_stops() {
        arrived.ended(FIRST, 5);
        assertEquals(List.of(TARGET, FIRST.from()), arrived.takeDue(true));
    }

    @Test
    void slots_without_keys_need_no_save() {
        arrived.ended(FIRST, 0);
        arrived.ended(SECOND, 0);
        assertEquals(List.of(), arrived.takeDue(false));
    }
}
