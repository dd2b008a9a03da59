package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.server.ServerException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which pods the webhook allows to stop without a handover. The operator runs against a simulated cluster. */
class ReleasedPodsTest {
    private static final String NODE = "worker-0";
    private static final String OTHER = "cache-6";

    private final SingleCluster w = new SingleCluster(Topology.of(3, 1, 1)
            .onMachine(NODE, "cache-0", "cache-4", OTHER)
            .onMachine("worker-1", "cache-1", "cache-5")
            .onMachine("worker-2", "cache-2", "cache-3"));
    private final World world = w.world;

    private void leaveCluster(boolean drain) {
        world.cluster.loseDisk(OTHER);
        world.cluster.personForgets(OTHER);
        if (drain) {
            world.pods.cordon(NODE);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_server_of_no_cluster_is_released_and_is_protected_again_when_its_request_expires(boolean drain) {
        leaveCluster(drain);
        assertEquals(Optional.empty(), w.insist(OTHER));
        w.untilRestored();
        assertTrue(w.ask(OTHER, Disruption.Kind.PROBE, true).isPresent());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_unreadable_server_that_nobody_lists_is_released_only_with_the_annotation_ignore(boolean drain) {
        world.pods.ownStatefulSet(OTHER);
        leaveCluster(drain);
        world.cluster.trouble(OTHER, ServerException.Kind.AuthenticationFailed, "WRONGPASS");
        assertTrue(w.insist(OTHER).isPresent());
        world.pods.ignore(OTHER);
        assertEquals(Optional.empty(), w.insist(OTHER));
    }

    @Test
    void a_stalled_maintenance_of_a_person_does_not_hold_a_pod_that_is_no_cluster_node() {
        world.pods.ownStatefulSet(OTHER);
        leaveCluster(false);
        world.cluster.trouble(OTHER, ServerException.Kind.AuthenticationFailed, "WRONGPASS");
        world.pods.ignore(OTHER);
        world.kubernetes.apply("patch", OTHER, spec -> {});
        w.seconds(5);

        assertEquals(Optional.empty(), w.insist(OTHER));
        for (int second = 0; second < 20; second++) {
            w.seconds(1);
            assertTrue(w.namespace.isDrainable(OTHER), "the release lasts");
        }
    }

    @Test
    void a_primary_with_the_annotation_ignore_hands_over_like_any_other() {
        world.pods.ignore("cache-0");
        assertEquals(Optional.empty(), w.insist("cache-0"));
        assertFalse(w.primaries().contains("cache-0"));
    }

    @Test
    void an_unreadable_primary_with_the_annotation_ignore_is_held() {
        world.pods.known().forEach(world.pods::ignore);
        world.cluster.trouble("cache-0", ServerException.Kind.AuthenticationFailed, "WRONGPASS");
        assertTrue(w.insist("cache-0").orElseThrow().contains("AuthenticationFailed"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_annotation_ignore_releases_no_pod_of_an_unreadable_stateful_set_that_asks_for_protection(boolean drain) {
        world.pods.known().forEach(world.pods::ignore);
        world.pods
                .known()
                .forEach(pod -> world.cluster.trouble(pod, ServerException.Kind.AuthenticationFailed, "WRONGPASS"));
        if (drain) {
            world.pods.cordon(NODE);
        }
        String refusal = w.insist("cache-0").orElseThrow();
        assertTrue(refusal.contains("Remove one of the two annotations"), refusal);

        world.pods.stopIgnoring();
        assertTrue(w.insist("cache-0").orElseThrow().contains("AuthenticationFailed"));
    }

    @Test
    void the_label_in_the_request_of_a_deletion_counts_and_not_that_in_the_cache() {
        world.pods.template("v2");
        w.ask("cache-5", Disruption.Kind.CONTROLLER_DELETION, false);
        w.seconds(1);
        w.namespace.operators.get(0).lag(60);
        w.until("released", () -> w.namespace.isDrainable("cache-5"));

        assertEquals(Optional.empty(), w.ask("cache-5", Disruption.Kind.CONTROLLER_DELETION, false));
    }

    @Test
    void an_update_holds_an_unready_primary_that_has_the_only_copy() {
        world.cluster.kill("cache-3");
        world.pods.known().forEach(pod -> world.cluster.memory(pod, 990_000, 1_000_000));
        world.pods.notReady("cache-0");
        world.pods.template("v2");
        assertTrue(w.insist("cache-0", Disruption.Kind.CONTROLLER_DELETION)
                .orElseThrow()
                .contains("Do not delete pod cache-0"));
    }

    @Test
    void an_update_does_not_hold_a_crashing_server() {
        world.cluster.kill("cache-5");
        world.pods.template("v2");
        assertEquals(Optional.empty(), w.ask("cache-5", Disruption.Kind.CONTROLLER_DELETION, false));
    }

    @ParameterizedTest
    @EnumSource(names = {"Unreachable", "AuthenticationFailed", "TlsMismatch"})
    void a_rollback_replaces_a_server_that_runs_but_cannot_be_read_since_its_update(ServerException.Kind fault) {
        world.pods.template("bad");
        w.until("replaced", () -> {
            if (w.ask("cache-5", Disruption.Kind.CONTROLLER_DELETION, false).isPresent()) {
                return false;
            }
            world.pods.scheduler().evictUnneeded("cache-5");
            return true;
        });
        world.cluster.trouble("cache-5", fault, "since the update");
        world.pods.notReady("cache-5");
        w.seconds(120);
        world.pods.template("v1");
        assertEquals(Optional.empty(), w.insist("cache-5", Disruption.Kind.CONTROLLER_DELETION));
    }
}
