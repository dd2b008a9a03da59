package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.PodController;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Services every worker of a cluster in turn, on real servers and a real API server. A client writes all the time and
 * checks each acknowledged write. A controller recreates and places the evicted pods.
 */
class RollingIT {
    private static final int ANY = 100;

    @Core
    @Test
    void a_whole_shard_leaves_its_machine() {
        roll(
                new Layout("redis:8.0", ANY, "worker-1", "worker-2", "worker-3", "worker-1", "worker-3", "worker-2"),
                spec -> {});
    }

    @Test
    void a_whole_cluster_leaves_its_machine() {
        roll(
                new Layout("valkey:8.1", ANY, "worker-1", "worker-1", "worker-1", "worker-1", "worker-1", "worker-1"),
                spec -> {});
    }

    /**
     * All workers are cordoned, as in the upgrade of a managed node pool. So evicted pods stay pending until a worker
     * is uncordoned.
     */
    @Test
    void all_machines_may_be_cordoned_before_the_first_is_serviced() {
        roll(
                new Layout(
                        "redis:7.0", ANY, true, "worker-1", "worker-2", "worker-3", "worker-2", "worker-3", "worker-1"),
                spec -> {});
    }

    @Test
    void with_anti_affinity_and_a_budget_of_one_no_pod_is_left_when_it_is_released() {
        roll(
                new Layout("valkey:9.1", 2, "worker-1", "worker-2", "worker-3", "worker-2", "worker-3", "worker-1"),
                spec -> spec.setEvictPods(EvictPods.Always));
    }

    /**
     * Describes the workers of a test.
     *
     * @param perMachine how many pods fit on a worker
     * @param cordoned whether all workers are cordoned before the first maintenance
     * @param machines the worker of each pod, by ordinal
     */
    private record Layout(String image, int perMachine, boolean cordoned, String... machines) {
        Layout(String image, int perMachine, String... machines) {
            this(image, perMachine, false, machines);
        }
    }

    private static void roll(Layout layout, Consumer<NodeMaintenanceSpec> more) {
        try (Ground ground = new Ground();
                RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(ground.namespace)
                        .name("cache")
                        .image(layout.image())
                        .primaries(3)
                        .replicasPerPrimary(1)
                        .layout(layout.machines())
                        .pods(PodController::owned)
                        .args("--cluster-node-timeout", "5000", "--save", "3600 1", "--repl-diskless-sync-delay", "0")
                        .create();
                PodController controller = new PodController(ground.client, ground.namespace, layout.perMachine());
                RunningOperator operator = new RunningOperator(ground.account(), ground.namespace);
                Traffic traffic = Traffic.on(cluster).start()) {
            if (layout.perMachine() < ANY) {
                controller.budget(1);
            }
            Placement before = cluster.placement();
            List<String> machines = ground.kubelet.nodes();
            machines.stream().filter(m -> layout.cordoned()).forEach(m -> cordon(ground, m, true));
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            for (String machine : machines) {
                maintenances.on("patch", null, spec -> {
                    spec.setNodeName(machine);
                    more.accept(spec);
                });
                maintenances.awaitReady("patch", Reason.InMaintenance);
                drain(ground, machine, layout.perMachine() < ANY);
                traffic.awaitWrites(200);
                cordon(ground, machine, false);
                maintenances.delete("patch");
                maintenances.awaitGone("patch");
            }
            traffic.awaitWrites(200);
            Traffic.Report report = traffic.stop();
            assertEquals(0, report.lost(), report::toString);
            assertEquals(0, report.stale(), report::toString);
            Placement after = cluster.placement();
            assertEquals(shards(before), shards(after));
            assertTrue(
                    before.equals(after) || workersOfPrimaries(ground, cluster, after) == 3,
                    () -> "roles may differ only to leave one primary on each worker: " + before + after);
            assertEquals(List.of(), maintenances.snapshots());
        }
    }

    /** Returns the slots of each node's shard, by node ID. */
    private static Map<String, List<String>> shards(Placement placement) {
        Map<String, List<String>> shards = new TreeMap<>();
        placement.nodes().forEach((id, p) -> shards.put(id, (p.primary() ? p : placement.of(p.primaryId())).slots()));
        return shards;
    }

    private static long workersOfPrimaries(Ground ground, RedisCluster cluster, Placement placement) {
        return ground.client.pods().inNamespace(ground.namespace).list().getItems().stream()
                .filter(pod -> placement
                        .of(cluster.nodeId(pod.getMetadata().getName()))
                        .primary())
                .map(pod -> pod.getSpec().getNodeName())
                .distinct()
                .count();
    }

    /** Drains the worker as kubectl does. The pods restart on another worker, or wait until a worker has room again. */
    private static void drain(Ground ground, String machine, boolean emptied) {
        List<Pod> left = ground.client.pods().inNamespace(ground.namespace).list().getItems().stream()
                .filter(p -> machine.equals(p.getSpec().getNodeName()))
                .toList();
        assertTrue(!emptied || left.isEmpty(), () -> "left on " + machine + ": " + left);
        left.forEach(pod -> ground.client.pods().resource(pod).evict());
    }

    private static void cordon(Ground ground, String machine, boolean closed) {
        Ground.edit(ground.client.nodes().withName(machine), n -> {
            n.getSpec().setUnschedulable(closed ? true : null);
            return n;
        });
    }
}
