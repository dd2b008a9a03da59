package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the operator treats a server that crashes on a change of its role, because its disk is full. */
class CrashedServersTest {
    private final World world = new World(Topology.of(3, 1, 1), Flavour.REDIS_8, Timing.PROMPT);
    private final MaintenanceLoop operator = world.operator();

    private long told() {
        return world.cluster.calls().stream()
                .filter(c -> c.what().equals("letGo"))
                .count();
    }

    @Test
    void it_is_told_once_with_the_likely_cause_and_its_machine_may_be_serviced_all_the_same() {
        world.cluster.fillDisk("cache-1", false);
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        for (int i = 0; i < 60; i++) {
            world.turn(operator);
            if (!world.cluster.up("cache-1")) {
                world.cluster.restart("cache-1");
            }
        }
        assertEquals(1, told());
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"));
        assertTrue(world.message("patch").contains("the disk of the pod may be full"), world.message("patch"));
    }

    @Test
    void where_a_spare_could_take_its_duty_over_it_stays_a_replica_and_does_not_end_again() {
        for (boolean noticed : List.of(false, true)) {
            World spare = new World(Topology.of(3, 1, 1), Flavour.REDIS_8, Timing.PROMPT);
            MaintenanceLoop loop = spare.operator();
            spare.cluster.fillDisk("cache-4", noticed);
            spare.kubernetes.apply("patch", "cache-4", spec -> {});
            int ends = 0;
            for (int i = 0; i < 60; i++) {
                spare.turn(loop);
                if (!spare.cluster.up("cache-4")) {
                    ends++;
                    spare.cluster.restart("cache-4");
                }
            }
            assertEquals(noticed ? 0 : 1, ends);
            assertEquals("True " + Reason.InMaintenance, spare.ready("patch"), spare.message("patch"));
        }
    }

    @Test
    void a_spare_that_ended_when_it_was_told_to_replicate_is_not_told_again() {
        World spare = new World(Topology.of(3, 1, 1), Flavour.REDIS_8, Timing.PROMPT);
        MaintenanceLoop loop = spare.operator();
        spare.cluster.fillDisk("cache-6", false);
        spare.kubernetes.apply("patch", "cache-4", spec -> {});
        int ends = 0;
        for (int i = 0; i < 60; i++) {
            spare.turn(loop);
            if (!spare.cluster.up("cache-6")) {
                ends++;
                spare.cluster.restart("cache-6");
            }
        }
        assertEquals(1, ends);
        assertEquals("True " + Reason.InMaintenance, spare.ready("patch"), spare.message("patch"));
    }

    @Test
    void a_server_that_has_only_closed_the_connection_has_not_crashed() {
        Story story = Story.of(Topology.of(3, 1, 0), "cache-1");
        Member node = story.situation().target().orElseThrow();
        Map<NodeId, Endpoint> endpoints = Map.of(node.id(), new Endpoint("10.0.0.1", 6379, ConnectionSettings.PLAIN));
        CrashedServers crashed = new CrashedServers();

        crashed.add(endpoints.get(node.id()), node.report().map(NodeReport::runId), Instant.EPOCH);

        ClusterView same = story.situation().view();
        assertEquals(
                same.members(), crashed.markedIn(same, endpoints, Instant.EPOCH).members());
    }

    @Test
    void made_anew_elsewhere_it_is_told_again() {
        world.cluster.fillDisk("cache-1", false);
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.until(operator, "ended", () -> !world.cluster.up("cache-1"));
        world.cluster.freeDisk("cache-1");
        world.cluster.restartOnNewIp("cache-1");
        world.until(
                operator,
                "no replica any more",
                () -> world.cluster.primaryOf("cache-1").isEmpty());
        assertEquals(2, told());
    }
}
