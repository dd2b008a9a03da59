package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Story;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BorrowedReplicasTest {
    @Test
    void a_shard_keeps_its_second_replica_when_another_maintenance_is_about_to_borrow_the_first() {
        Story story = Story.of(Topology.of(List.of(2, 1, 1), 0), "cache-5");
        Situation alone = story.situation();
        Situation second =
                alone.leftBy(alone.view(), List.of(), Set.of(story.cluster().id("cache-3")), SlotRanges.NONE);
        Member primary = alone.view().ofPod("cache-2").orElseThrow();

        assertTrue(new Spares(alone, primary, Set.of(), false).best().isPresent());
        assertEquals(Optional.empty(), new Spares(second, primary, Set.of(), false).best());
    }

    @Test
    void a_shard_lends_its_second_replica_when_a_spare_has_replaced_the_first() {
        World world = new World(Topology.of(List.of(2, 1, 1, 1, 1), 1));
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("a", "cache-5", spec -> {});
        world.untilReady(operator, "a", Reason.InMaintenance);

        world.kubernetes.apply("b", "cache-6", spec -> {});
        world.untilReady(operator, "b", Reason.InMaintenance);

        assertEquals(Optional.of("cache-0"), world.cluster.primaryOf("cache-11"));
        assertEquals(Optional.of("cache-1"), world.cluster.primaryOf("cache-10"));
    }
}
