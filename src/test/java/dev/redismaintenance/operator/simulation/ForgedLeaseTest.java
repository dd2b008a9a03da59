package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.MachineScene;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Anybody who may write the Lease can give its holder the name of an operator pod. */
class ForgedLeaseTest {
    private static final String HOLDER = "redis-maintenance-operator_pod_";
    private static final String WAITING = "False " + Reason.WaitingForLease;
    private static final Duration USUAL = Duration.ofSeconds(15);

    private final World world = new World(Topology.of(3, 1, 0));
    private final MaintenanceLoop operator = world.operator();

    @Test
    void the_lease_of_an_operator_for_68_years_is_reported_at_once_and_expires_after_ten_minutes()
            throws KubernetesException {
        hold(HOLDER, Duration.ofSeconds(Integer.MAX_VALUE));
        world.kubernetes.apply("patch", "cache-0", spec -> {});

        world.turn(operator);
        assertEquals(WAITING, world.ready("patch"));
        assertTrue(world.message("patch").contains(HOLDER), world.message("patch"));

        world.skip(Duration.ofSeconds(590));
        MachineScene.turns(world, operator, 3);
        assertEquals(List.of(), world.cluster.changes());
        MachineScene.turns(world, operator, 20);
        assertEquals("True " + Reason.InMaintenance, world.ready("patch"));
    }

    @Test
    void the_lease_of_a_person_lasts_as_long_as_it_says() throws KubernetesException {
        hold("alice", Duration.ofHours(1));
        world.kubernetes.apply("patch", "cache-0", spec -> {});

        world.turn(operator);
        world.skip(Duration.ofMinutes(59));
        world.turn(operator);

        assertEquals(WAITING, world.ready("patch"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_holder_that_renews_the_lease_and_does_no_work_is_reported(boolean changesItsName)
            throws KubernetesException {
        world.kubernetes.apply("patch", "cache-0", spec -> {});

        for (int second = 0; second < 140; second += 10) {
            hold(HOLDER + (changesItsName ? second : 0), USUAL);
            world.turn(operator);
            world.skip(Duration.ofSeconds(9));
        }

        assertEquals(WAITING, world.ready("patch"));
        assertEquals(List.of(), world.cluster.changes());
    }

    @Test
    void the_status_is_left_to_a_holder_while_the_maintenances_change() throws KubernetesException {
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        for (int second = 0; second < 400; second += 10) {
            NodeMaintenance written =
                    Serialization.clone(world.kubernetes.get("patch").orElseThrow());
            written.getMetadata().setResourceVersion(String.valueOf(second / 60));
            world.kubernetes.put(written);
            hold(HOLDER, USUAL);
            world.turn(operator);
            world.skip(Duration.ofSeconds(9));
            assertNotEquals(WAITING, world.ready("patch"));
        }
    }

    private void hold(String holder, Duration duration) throws KubernetesException {
        String version = world.kubernetes
                .lease(InMemoryKubernetes.NAMESPACE, NamespaceLease.NAME)
                .map(LeaseState::version)
                .orElse("");
        assertTrue(world.kubernetes.writeLease(
                InMemoryKubernetes.NAMESPACE,
                NamespaceLease.NAME,
                new LeaseState(holder, duration, "2026-01-01T00:00:00Z", version)));
    }
}
