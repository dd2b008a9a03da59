package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.DelayedCall;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests an update with the StatefulSet strategy Recreate. All servers begin with an append-only file on a claim. */
class RecreateTest {
    private final SimulatedNamespace namespace =
            new SimulatedNamespace(List.of(Topology.of(3, 1, 0)), Flavour.VALKEY_9, Timing.PROMPT);
    private final WatchedCluster cluster = namespace.cluster("cache");
    private final SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);

    RecreateTest() {
        cluster.pods().forEach(pod -> cluster.servers.configure(pod, Setting.APPEND_ONLY, "yes"));
        workloads.add(cluster, SimulatedStatefulSets.Template.PLAIN);
        namespace.recreates = true;
        namespace.seconds(2);
    }

    private AdmissionResponse answer(String pod) {
        DelayedCall call = new DelayedCall(namespace, pod, Disruption.Kind.CONTROLLER_DELETION);
        while (!call.act()) {
            namespace.second();
        }
        return call.response();
    }

    private void assertHeld(String pod, String cause) {
        String refusal = answer(pod).refusal().orElse(pod + " is not held");
        assertTrue(refusal.contains(cause) && refusal.contains("RollingUpdate"), refusal);
    }

    @Test
    void replicas_are_held_with_their_primaries_if_no_volume_keeps_the_keys() {
        cluster.pods().forEach(namespace.pods::withoutVolume);

        cluster.pods().forEach(pod -> assertHeld(pod, "no lasting volume"));

        namespace.seconds(5);
        assertEquals(List.of(), namespace.kubernetes.names());
        namespace.protect(false);
        namespace.seconds(5);
        assertEquals(AdmissionResponse.allowed(), answer("cache-0"));
    }

    @Test
    void all_pods_pass_without_a_failover_if_volumes_keep_the_keys() {
        for (String pod : cluster.pods()) {
            assertEquals(AdmissionResponse.allowed(), answer(pod));
            namespace.pods.terminating(pod);
        }

        assertEquals(List.of(), cluster.handovers());
    }

    @Test
    void a_claim_does_not_count_if_the_server_may_not_find_its_keys_there() {
        cluster.servers.configure("cache-0", Setting.APPEND_ONLY, "no");
        namespace.kubernetes.deleteClaim("data-cache-1");
        cluster.servers.trouble("cache-2", ServerException.Kind.AuthenticationFailed, "WRONGPASS");

        assertHeld("cache-0", "append-only file");
        assertHeld("cache-1", "claim is being deleted");
        assertHeld("cache-2", "cannot ask its server");
    }

    @Test
    void a_cluster_that_only_the_operator_cannot_reach_is_held() {
        for (String pod : cluster.pods()) {
            namespace.pods.withoutVolume(pod);
            cluster.servers.trouble(pod, ServerException.Kind.Unreachable, "no answer");
        }

        assertHeld("cache-0", "cannot ask its server");
    }

    @Test
    void a_crashed_shard_is_held_only_for_files_in_an_empty_dir() {
        namespace.pods.withoutVolume("cache-0");
        workloads.crash("cache-0", SimulatedStatefulSets.Crash.CONTAINER_RESTARTS);
        workloads.crash("cache-3", SimulatedStatefulSets.Crash.CONTAINER_ENDS);

        assertHeld("cache-0", "no lasting volume");
        assertEquals(AdmissionResponse.allowed(), answer("cache-3"));
    }
}
