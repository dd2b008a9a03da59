package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.DelayedCall;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests scale-downs, in which the StatefulSet controller deletes a pod after {@code replicas} was lowered. */
class ScaleDownTest {
    private static final Disruption.Kind REMOVAL = Disruption.Kind.CONTROLLER_DELETION;

    private static SingleCluster withoutReplicas() {
        SingleCluster k = new SingleCluster(Topology.of(3, 0, 0));
        k.world.pods.template("v1");
        k.scaledDown.add("cache-2");
        return k;
    }

    @Test
    void a_primary_hands_over_first_and_its_maintenance_ends_with_the_pod() {
        SingleCluster k = SingleCluster.ofThreeWorkers();
        k.world.pods.template("v1");
        k.world.cluster.personFailsOver("cache-5");
        k.seconds(10);
        k.scaledDown.add("cache-5");

        assertEquals(Optional.empty(), k.insist("cache-5", REMOVAL));
        assertEquals(Set.of("cache-0", "cache-1", "cache-2"), k.primaries());
        k.world.pods.delete("cache-5");

        k.untilRestored();
        assertEquals(0, k.world.cluster.keysWithLostWrites());
    }

    @Test
    void a_primary_waits_while_its_replica_is_released_for_another_maintenance() {
        SingleCluster k = SingleCluster.ofThreeWorkers();
        k.world.pods.template("v1");
        assertEquals(Optional.empty(), k.insist("cache-2"));
        k.scaledDown.add("cache-5");

        assertTrue(k.ask("cache-5", REMOVAL, false).orElseThrow().contains("pod cache-2 of its shard is not back"));

        assertEquals(Optional.empty(), k.insist("cache-5", REMOVAL));
        assertTrue(k.primaries().contains("cache-2"));
    }

    @Test
    void a_scale_down_does_not_wait_for_an_update_that_waits_for_the_scale_down() {
        SingleCluster k = SingleCluster.ofThreeWorkers();
        k.world.pods.template("v1");
        k.world.pods.template("v2");
        assertEquals(Optional.empty(), k.insist("cache-2", REMOVAL));
        k.namespace.cluster("cache").disturb();
        k.world.pods.describeBy(pod -> pod, set -> Optional.of(new UpdatePlan("v2", true, 0, 0, 5)));
        k.scaledDown.add("cache-5");

        assertEquals(Optional.empty(), k.insist("cache-5", REMOVAL));

        assertTrue(k.primaries().contains("cache-2"));
    }

    @Test
    void a_replica_passes_at_its_first_request() {
        SingleCluster k = SingleCluster.ofThreeWorkers();
        k.scaledDown.add("cache-5");

        assertEquals(Optional.empty(), k.ask("cache-5", REMOVAL, false));
        assertEquals(List.of(), k.world.kubernetes.names());
    }

    @Test
    void the_last_copy_without_a_volume_is_held_with_the_command_that_moves_its_slots() {
        SingleCluster k = withoutReplicas();
        k.world.pods.withoutVolume("cache-2");

        String refusal = k.insist("cache-2", REMOVAL).orElseThrow();

        assertTrue(
                refusal.contains(
                        "--cluster-weight " + k.world.cluster.id("cache-2").value() + "=0"),
                refusal);
        assertFalse(k.namespace.cluster("cache").slotsMoved());

        k.world.cluster.personReshards("cache-2", "cache-0", k.world.cluster.slots("cache-2"));
        assertEquals(Optional.empty(), k.insist("cache-2", REMOVAL));
    }

    @Test
    void the_label_of_a_person_gives_the_last_copy_up() {
        SingleCluster k = withoutReplicas();
        k.world.pods.withoutVolume("cache-2");
        assertTrue(k.ask("cache-2", REMOVAL, false).isPresent());

        k.world.pods.label("cache-2", true);

        assertEquals(Optional.empty(), k.ask("cache-2", REMOVAL, false));
    }

    @Test
    void the_last_copy_is_held_even_if_its_volume_stays_because_nobody_would_serve_its_slots() {
        SingleCluster k = withoutReplicas();

        assertTrue(k.insist("cache-2", REMOVAL).orElseThrow().contains("--cluster rebalance"));
    }

    @Test
    void the_last_copy_is_held_while_its_server_is_down() {
        SingleCluster k = withoutReplicas();
        k.namespace.cluster("cache").fail("cache-2");

        assertTrue(k.insist("cache-2", REMOVAL).orElseThrow().contains("Scale up again"));
    }

    @Test
    void a_person_cannot_delete_a_pod_whose_scale_down_is_held() {
        SingleCluster k = withoutReplicas();
        DelayedCall call = new DelayedCall(k.namespace, "cache-2", Disruption.Kind.DELETION);
        k.namespace.start(call);

        k.namespace.finishActivities(DelayedCall.PATIENCE);

        assertTrue(call.response().refusal().orElseThrow().contains("--cluster rebalance"));
    }

    @Test
    void scaling_to_zero_always_passes() {
        SingleCluster k = withoutReplicas();
        k.world.pods.withoutVolume("cache-2");
        k.namespace.scaleDown = new ScaleDown(true);

        assertEquals(Optional.empty(), k.ask("cache-2", REMOVAL, false));
    }

    @Test
    void a_pod_is_held_until_the_operator_can_log_in_to_its_server() {
        SingleCluster k = SingleCluster.ofThreeWorkers();
        k.scaledDown.add("cache-5");
        k.world.cluster.trouble("cache-5", ServerException.Kind.AuthenticationFailed, "WRONGPASS");

        assertTrue(k.ask("cache-5", REMOVAL, false).orElseThrow().contains("cannot read its server"));

        k.world.cluster.noTrouble("cache-5");
        assertEquals(Optional.empty(), k.insist("cache-5", REMOVAL));
    }
}
