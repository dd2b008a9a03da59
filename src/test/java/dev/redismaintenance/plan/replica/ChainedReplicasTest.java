package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica that goes on following the old primary after a handover: is it sent to the new one before anybody relies on it? */
class ChainedReplicasTest {
    private final Story story = Story.of(Topology.of(3, 2, 0), Flavour.REDIS_8, Timing.PROMPT, "cache-0");
    private final InMemoryCluster cluster = story.cluster();

    ChainedReplicasTest() {
        cluster.clingsToItsPrimary("cache-3");
        cluster.clingsToItsPrimary("cache-6");
    }

    /** Of the two replicas of cache-0 the one that took over. */
    private String heir() {
        return cluster.role("cache-3") == Role.PRIMARY ? "cache-3" : "cache-6";
    }

    private String other() {
        return heir().equals("cache-3") ? "cache-6" : "cache-3";
    }

    @Test
    void in_maintenance_every_replica_follows_the_new_primary() {
        story.enters();
        assertEquals(heir(), cluster.primaryOf(other()).orElseThrow());
        assertTrue(story.steps().contains(other() + " replicates " + heir()), story.steps()::toString);
    }

    @Test
    void on_the_way_back_it_is_sent_to_the_node_again() {
        story.enters().leaves().isAsBefore();
        List.of("cache-3", "cache-6")
                .forEach(pod -> assertEquals("cache-0", cluster.primaryOf(pod).orElseThrow()));
    }

    @Test
    void one_that_does_not_answer_is_named_with_what_to_send_it() {
        story.stopsBefore(Step.Replicate.class);
        cluster.trouble(other(), ServerException.Kind.AuthenticationFailed, "refuses the login");
        story.waits(
                Reason.WaitingForReplica,
                other() + " still replicates from cache-0, which is no longer a primary",
                "refuses the login",
                "CLUSTER REPLICATE " + cluster.id(heir()).value());
        cluster.noTrouble(other());
        story.enters();
    }

    @Test
    void one_that_is_dead_is_waited_for_by_nobody() {
        story.stopsBefore(Step.Replicate.class);
        String dead = other();
        story.pods().delete(dead);
        story.tick(10);
        story.enters();
        assertFalse(cluster.up(dead));
    }
}
