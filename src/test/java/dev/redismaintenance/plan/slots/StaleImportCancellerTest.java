package dev.redismaintenance.plan.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.LeavePlanner;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests which leftover import tasks of Redis's atomic slot migration a restarted operator cancels. In all cases, the
 * slots 6000-6010 have already moved from cache-1 to cache-0.
 */
class StaleImportCancellerTest {
    private final Story story = Story.of(Topology.of(3, 0, 0), Flavour.REDIS_8, Timing.PROMPT, "cache-1")
            .enters();
    private final SlotRanges moved = SlotRanges.of(6000, 6010);

    @Test
    void a_task_whose_source_no_longer_owns_the_slots_is_cancelled() {
        Situation s = withTask(moved, "cache-1", "cache-0");

        assertEquals(
                new Step.StopSlots(Set.of(id("cache-0"))),
                ((Decision.Act) EnterPlanner.decide(s, story.maintenance().request())).step());
    }

    @Test
    void a_task_on_the_way_back_is_cancelled_once_its_source_is_failing() {
        story.off();
        assertFalse(StaleImportCanceller.cancel(withTask(moved, "cache-0", "cache-1"), Reason.TakingSlotsBack)
                .isPresent());

        story.cluster().kill("cache-0");
        story.cluster().tick(30);
        Situation s = withTask(moved, "cache-0", "cache-1");

        assertEquals(
                new Step.StopSlots(Set.of(id("cache-1"))),
                ((Decision.Act) LeavePlanner.decide(s, story.maintenance().request())).step());
    }

    @Test
    void a_task_of_someone_else_is_left_alone() {
        assertFalse(
                StaleImportCanceller.cancel(withTask(SlotRanges.of(0, 10), "cache-1", "cache-2"), Reason.MovingSlots)
                        .isPresent());
    }

    private Situation withTask(SlotRanges slots, String source, String target) {
        SlotJob task = new SlotJob("task", false, slots, id(source), id(target), "wait-stream-eof", true, "");
        Situation s = story.simulation().situation(story.maintenance());
        return s.with(s.view()
                .withReport(
                        id(target),
                        r -> new NodeReport(
                                r.flavour(),
                                r.version(),
                                r.runId(),
                                r.stateOk(),
                                r.currentEpoch(),
                                r.keys(),
                                r.loading(),
                                r.replication(),
                                r.memory(),
                                r.settings(),
                                r.rows(),
                                r.way(),
                                List.of(task))));
    }

    private NodeId id(String pod) {
        return story.cluster().id(pod);
    }
}
