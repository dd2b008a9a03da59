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

/** Checks which worker counts as gone for a maintenance that uses the snapshot of another maintenance. */
class SharedSnapshotIT {
    /** The primary cache-1 shares worker-2 with cache-3. Its replica cache-4 is the last copy while that worker may go down. */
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
