package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Story;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardCopiesTest {
    @Test
    void a_spare_that_has_been_given_back_is_not_borrowed_although_its_loan_is_still_recorded() {
        Story story = Story.of(Topology.of(3, 1, 1), "cache-3").enters();
        List<Loan> loans = story.situation().loans();
        assertTrue(hasBorrowed(story, loans));

        story.leaves();

        assertFalse(hasBorrowed(story, loans));
    }

    private static boolean hasBorrowed(Story story, List<Loan> loans) {
        ClusterView view = story.situation().view();
        return ShardCopies.hasBorrowed(view, view.ofPod("cache-0").orElseThrow(), loans);
    }
}
