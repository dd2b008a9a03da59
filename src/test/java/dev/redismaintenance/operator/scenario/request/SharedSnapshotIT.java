package dev.redismaintenance.operator.scenario.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.GateAnswer;
import dev.redismaintenance.api.GateStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.SnapshotOrigin;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests two maintenances of one pod, which share one snapshot (the record of the original roles). After the first
 * maintenance ends, the safety checks must still assume that the pod's worker can go down at any moment.
 */
class SharedSnapshotIT {
    /**
     * The maintenance of cache-3 allows worker-2 to go down, and the primary cache-1 runs there too. The operator must
     * therefore refuse a maintenance of cache-4, the only replica of cache-1.
     */
    @Test
    void its_worker_still_counts_as_gone_after_the_pod_is_deleted_and_the_operator_restarts() {
        try (Scene scene = new Scene("valkey:9.1")) {
            Maintenances maintenances = scene.maintenances;
            maintenances.on("patch", "cache-3");
            maintenances.awaitReady("patch", Reason.InMaintenance);
            maintenances.on("firmware", "cache-3");
            NodeMaintenance joined = maintenances.awaitReady("firmware", Reason.InMaintenance);
            assertEquals(SnapshotOrigin.Joined, joined.getStatus().getSnapshot().getOrigin());
            maintenances.delete("patch");
            maintenances.awaitGone("patch");

            scene.cluster.deletePod("cache-3");
            scene.awaitLooks();
            scene.stopOperator();
            scene.startOperator();
            maintenances.on("probe", "cache-4", spec -> spec.setDryRun(true));

            GateStatus check = redundancy(maintenances.await(
                            "probe", "checked", m -> redundancy(m).isPresent()))
                    .orElseThrow();
            assertEquals(GateAnswer.Refused, check.getVerdict(), check.getMessage());
            NodeMaintenance left = maintenances.awaitReady("firmware", Reason.InMaintenance);
            assertEquals("worker-2", left.getStatus().getNodes().get(0).getKubernetesNode());
        }
    }

    private static Optional<GateStatus> redundancy(NodeMaintenance maintenance) {
        return Optional.ofNullable(maintenance.getStatus()).stream()
                .flatMap(status -> status.getGates().stream())
                .filter(gate -> gate.getName().equals(GateName.RedundancyKept.name()))
                .findFirst();
    }
}
