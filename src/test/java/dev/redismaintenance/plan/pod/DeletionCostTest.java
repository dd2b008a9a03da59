package dev.redismaintenance.plan.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the operator judges whether the deletion of a crashing pod would lose data. The pod's status shows only
 * short runs of its container, so it does not tell whether the server has ever stored keys.
 */
class DeletionCostTest {
    private final World world = new World(Topology.of(3, 0, 0));

    private static PodFacts crashing(String address, String mounts) {
        return PodReader.read(Serialization.unmarshal("""
                apiVersion: v1
                kind: Pod
                metadata: {name: cache-0}
                spec:
                  containers: [{name: server, args: [valkey-server], volumeMounts: [%s]}]
                  volumes: [{name: data, emptyDir: {}}]
                status:
                  phase: Running
                  podIP: %s
                  startTime: '2026-01-01T00:00:00Z'
                  conditions: [{type: ContainersReady, status: 'False', lastTransitionTime: '2026-01-01T00:00:00Z'}]
                  containerStatuses:
                    - name: server
                      containerID: id
                      restartCount: 15
                      state: {waiting: {reason: CrashLoopBackOff}}
                      lastState: {terminated: {startedAt: '2026-01-01T00:59:59Z', finishedAt: '2026-01-01T01:00:00Z'}}
                """.formatted(mounts, address), Pod.class));
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
    void an_empty_dir_may_have_data_if_the_cluster_knows_a_node_at_the_address_of_its_pod(
            boolean known, boolean mounted, boolean expected) throws ServerException {
        NodeReport report =
                world.cluster.report(new Endpoint(world.cluster.ip("cache-1"), 6379, ConnectionSettings.PLAIN));
        ClusterView view = ViewBuilder.build(
                List.of(Probe.answered(world.pods.find("cache-1").orElseThrow(), report)), Map.of());

        PodFacts pod = crashing(
                known ? world.cluster.ip("cache-0") : "192.0.2.1", mounted ? "{name: data, mountPath: /data}" : "");

        assertEquals(expected, DeletionCost.mayHaveData(view, pod));
    }
}
