package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a replica that the operator has moved to another shard for one maintenance. That replica then goes into
 * maintenance itself, so the operator has to borrow a further node. The cluster is simulated.
 */
class BorrowedSpareTest {
    static Stream<Arguments> endings() {
        return Stream.of(0, 1)
                .flatMap(replicas -> Stream.of(0, 2, 40)
                        .flatMap(turns -> Stream.of(
                                Arguments.of(replicas, "first", turns, "second"),
                                Arguments.of(replicas, "second", turns, "first"))));
    }

    @ParameterizedTest
    @MethodSource("endings")
    void both_replicas_return_to_their_own_shards_in_either_order(
            int replicas, String endsFirst, int turns, String endsLast) {
        Topology topology = Topology.of(List.of(replicas, 2, 2), 0);
        World world = new World(topology);
        MaintenanceLoop operator = world.operator();
        String before = world.state();
        enter(world, operator, "first", topology.shards().get(0).get(replicas));
        enter(world, operator, "second", borrowed(world).get(0));
        assertEquals(2, borrowed(world).size());

        world.kubernetes.delete(endsFirst);
        for (int i = 0; i < turns; i++) {
            world.turn(operator);
        }
        world.kubernetes.delete(endsLast);
        world.until(operator, "both have ended", () -> world.kubernetes.names().isEmpty());

        assertEquals(before, world.state());
    }

    private static void enter(World world, MaintenanceLoop operator, String name, String pod) {
        world.kubernetes.apply(name, pod, spec -> spec.setEvictHaReplica(true));
        world.untilReady(operator, name, Reason.InMaintenance);
    }

    private static List<String> borrowed(World world) {
        return world.kubernetes.snapshots(InMemoryKubernetes.NAMESPACE).stream()
                .flatMap(snapshot -> snapshot.loans().stream())
                .map(Loan::spare)
                .flatMap(id -> world.topology.pods().stream()
                        .filter(pod -> world.cluster.id(pod).equals(id)))
                .toList();
    }
}
