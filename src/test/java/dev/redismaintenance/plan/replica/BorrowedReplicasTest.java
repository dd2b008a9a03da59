package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Topology;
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
}
