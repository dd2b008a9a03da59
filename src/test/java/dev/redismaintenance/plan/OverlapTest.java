package dev.redismaintenance.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.Maintenance;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Topology;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Maintenances of one shard that overlap in time: whoever stands in for another one does so until that one is back, not for good. */
class OverlapTest {
    private Simulation simulation;
    private String before;

    enum Ending { FIRST_FIRST, TOGETHER, LAST_FIRST }

    @ParameterizedTest
    @EnumSource
    void in_whichever_order_two_of_one_shard_end_the_role_is_where_it_was(Ending order) {
        begin(Topology.of(3, 2, 0));
        Maintenance first = enters("cache-0");
        Maintenance second = enters(whoHasFirstSlot());
        switch (order) {
            case FIRST_FIRST -> leave(first, second);
            case LAST_FIRST -> leave(second, first);
            case TOGETHER -> together(first, second);
        }
        assertEquals(before, simulation.cluster().placement());
    }

    @Test
    void machines_patched_one_after_the_other_with_overlap_leave_the_shard_as_it_was() {
        begin(Topology.of(3, 2, 0));
        Maintenance first = enters("cache-0");
        String standsIn = whoHasFirstSlot();
        Maintenance second = enters(standsIn);
        leave(first);
        Maintenance third = enters(standsIn.equals("cache-3") ? "cache-6" : "cache-3");
        leave(second, third);
        assertEquals(before, simulation.cluster().placement());
    }

    @ParameterizedTest
    @EnumSource
    void a_spare_that_had_the_whole_shard_and_was_in_maintenance_itself_is_empty_again(Ending order) {
        begin(Topology.of(List.of(0, 1, 1), 2));
        Maintenance first = enters("cache-0");
        String spare = whoHasFirstSlot();
        assertTrue(List.of("cache-5", "cache-6").contains(spare), spare);
        Maintenance second = enters(spare);
        switch (order) {
            case FIRST_FIRST -> leave(first, second);
            case LAST_FIRST -> leave(second, first);
            case TOGETHER -> together(first, second);
        }
        assertEquals(before, simulation.cluster().placement());
    }

    @Test
    void slots_that_are_out_for_another_maintenance_are_told_as_such() {
        begin(Topology.of(3, 1, 0));
        Maintenance first = enters("cache-0");
        Maintenance second = enters("cache-3");
        Decision stopped = simulation.run(first.off());
        assertTrue(stopped instanceof Decision.Refuse && stopped.reason() == Reason.CannotRestore, "" + stopped);
        assertTrue(stopped.message().contains("the slots 0-5460 of the shard of cache-0 have been moved by another maintenance and return when that ends"), stopped.message());
        assertFalse(stopped.message().contains("skipShardsRestore"), stopped.message());
        leave(second, first);
        assertEquals(before, simulation.cluster().placement());
    }

    private void begin(Topology topology) {
        simulation = new Simulation(topology);
        simulation.cluster().tick(5);
        before = simulation.cluster().placement();
    }

    private Maintenance enters(String pod) {
        Maintenance m = simulation.ask("patch-" + pod, pod);
        Decision last = simulation.run(m);
        assertTrue(last instanceof Decision.Done && last.reason() == Reason.InMaintenance, pod + ": " + last);
        return m;
    }

    private void leave(Maintenance... all) {
        for (Maintenance m : all) {
            Decision last = simulation.run(m.off());
            assertTrue(last instanceof Decision.Done && last.reason() == Reason.NotInMaintenance, m.pod() + ": " + last);
            m.remove();
            simulation.cluster().tick(5);
        }
    }

    private void together(Maintenance... all) {
        List.of(all).forEach(Maintenance::off);
        for (int i = 0; i < 200 && !List.of(all).stream().allMatch(Maintenance::settled); i++) {
            simulation.step(all[i % all.length]);
        }
        leave(all);
    }

    private String whoHasFirstSlot() {
        return simulation.pods().all().stream().map(PodFacts::name).filter(pod -> simulation.cluster().slots(pod).contains(0)).findFirst().orElseThrow();
    }
}
