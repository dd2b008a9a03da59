package dev.redismaintenance.operator.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.MoveStatus;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.Maintenance;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MoveReportTest {
    private static final SlotRanges ALL = SlotRanges.of(5461, 10921);
    private static final long MB = 1 << 20;

    @Test
    void whoever_watches_a_move_is_told_how_much_of_it_is_done_how_fast_and_how_long_it_will_take() {
        MoveStatus move = report(100 * MB, 25 * MB, 5_000);
        assertEquals(100 * MB, move.getTotalBytes());
        assertEquals(25, move.getPercent());
        assertEquals(5_200_000, move.getBytesPerSecond(), "two digits of 5 MB/s");
        assertEquals(10, move.getSecondsLeft(), "15, in tens");
        assertEquals(ALL.count(), move.getSlotsLeft());
    }

    @Test
    void more_than_was_counted_is_never_all_of_it_while_slots_are_moving() {
        MoveStatus move = report(100 * MB, 130 * MB, 10_000);
        assertEquals(99, move.getPercent());
        assertEquals(0, move.getSecondsLeft());
    }

    private static MoveStatus report(long bytes, long moved, long millis) {
        Simulation simulation = new Simulation(Topology.of(3, 0, 0));
        simulation.cluster().tick(5);
        Maintenance patch = simulation.ask("patch", "cache-1");
        Transfer transfer = new Transfer(simulation.cluster().id("cache-1"), simulation.cluster().id("cache-0"), ALL);
        SlotsSeen seen = new SlotsSeen(Optional.of(new SlotsSeen.Working(List.of(transfer), bytes, moved, millis)), Map.of(), Optional.empty(), SlotRanges.NONE);
        Situation s = simulation.situation(patch);
        NodeMaintenanceStatus status = new NodeMaintenanceStatus();
        new MoveReport(s.with(seen),
                new NodeMaintenanceStatus(), true).fill(status);
        return status.getMove();
    }
}
