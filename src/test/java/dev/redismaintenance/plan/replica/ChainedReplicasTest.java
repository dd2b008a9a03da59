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

/** Checks that a replica which keeps following the old primary after a failover is reattached before it counts as a copy. */
class ChainedReplicasTest {
    private final Story story = Story.of(Topology.of(3, 2, 0), Flavour.REDIS_8, Timing.PROMPT, "cache-0");
    private final InMemoryCluster cluster = story.cluster();

    ChainedReplicasTest() {
        cluster.clingsToItsPrimary("cache-3");
        cluster.clingsToItsPrimary("cache-6");
    }

    /** Returns the replica of cache-0 that took over. */
    private String newPrimary() {
        return cluster.role("cache-3") == Role.PRIMARY ? "cache-3" : "cache-6";
    }

    private String otherReplica() {
        return newPrimary().equals("cache-3") ? "cache-6" : "cache-3";
    }

    @Test
    void in_maintenance_every_replica_follows_the_new_primary() {
        story.enters();
        assertEquals(newPrimary(), cluster.primaryOf(otherReplica()).orElseThrow());
        assertTrue(story.steps().contains(otherReplica() + " replicates " + newPrimary()), story.steps()::toString);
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
        cluster.trouble(otherReplica(), ServerException.Kind.AuthenticationFailed, "refuses the login");
        story.waits(
                Reason.WaitingForReplica,
                otherReplica() + " still replicates from cache-0, which is no longer a primary",
                "refuses the login",
                "CLUSTER REPLICATE " + cluster.id(newPrimary()).value());
        cluster.noTrouble(otherReplica());
        story.enters();
    }

    @Test
    void one_that_is_dead_is_waited_for_by_nobody() {
        story.stopsBefore(Step.Replicate.class);
        String dead = otherReplica();
        story.pods().delete(dead);
        story.tick(10);
        story.enters();
        assertFalse(cluster.up(dead));
    }
}
