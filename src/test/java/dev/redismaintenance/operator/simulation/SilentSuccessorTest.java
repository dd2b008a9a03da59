package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a replica without a volume that is down when its maintenance begins. Its pod is recreated, and the new pod is
 * running before its empty server answers.
 */
class SilentSuccessorTest {
    private static final String REPLICA = "cache-5";

    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final WatchedCluster cache = namespace.cluster("cache");

    @BeforeEach
    void endTheMaintenanceWhileTheSuccessorIsSilent() {
        new SimulatedStatefulSets(namespace).add(cache, SimulatedStatefulSets.Template.PLAIN);
        namespace.pods.withoutVolume(REPLICA);
        cache.fail(REPLICA);
        namespace.seconds(30);
        namespace.kubernetes.apply("patch", REPLICA, spec -> {});
        namespace.within(60, "the release", () -> namespace.isReleased("patch"));
        cache.servers.trouble(REPLICA, ServerException.Kind.Unreachable, "no answer");
        namespace.delete(REPLICA);
        namespace.seconds(5);
        namespace.kubernetes.delete("patch");
        namespace.seconds(20);
    }

    @Test
    void a_server_that_answers_late_replicates_its_shard_again() {
        cache.servers.noTrouble(REPLICA);

        namespace.within(60, "the end", () -> namespace.kubernetes.names().isEmpty());

        assertEquals(Optional.of("cache-2"), cache.servers.primaryOf(REPLICA));
    }

    @Test
    void the_maintenance_ends_without_a_server_that_never_answers() {
        assertEquals(List.of("patch"), namespace.kubernetes.names());

        namespace.within(120, "the end", () -> namespace.kubernetes.names().isEmpty());

        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
    }
}
