package dev.redismaintenance.operator.drains;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HoldCauseTest {
    private static final String ON_EKS = "ip-10-120-112-134.eu-central-1.compute.internal-redis-cluster-10";

    private static NodeMaintenance maintenance(Reason reason, ConditionType summary, String message) {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder()
                .withName(ON_EKS)
                .withNamespace("sessions")
                .withGeneration(1L)
                .build());
        m.setSpec(new NodeMaintenanceSpec());
        m.setStatus(new NodeMaintenanceStatus());
        m.getStatus().setObservedGeneration(1L);
        m.getStatus()
                .setConditions(List.of(
                        new Condition(ConditionType.Ready, ConditionStatus.False, 1L, "", reason.name(), message),
                        new Condition(summary, ConditionStatus.True, 1L, "", reason.name(), message)));
        return m;
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "TakingSnapshot",
                "Closing",
                "Cordoning",
                "EnteringNodes",
                "HandingOver",
                "WaitingForHandover",
                "CountingSlots",
                "PreparingMove",
                "MovingSlots",
                "MovingReplicaDuty",
                "WaitingForReplica",
                "WaitingForViews",
                "ReportingAddress",
                "WaitingForTurn",
                "WaitingForClients",
                "WaitingForElection",
                "EvictingPods",
                "WaitingForRelease",
                "InMaintenance"
            })
    void a_normal_wait_takes_at_most_200_characters_even_with_long_names(Reason reason) {
        String text = "pod redis-cluster-10 waits because "
                + HoldCause.of(maintenance(reason, ConditionType.Reconciling, "x".repeat(500)), false);
        assertTrue(text.length() <= 200, text);
        assertTrue(text.endsWith(". Wait, or see kubectl describe rnm " + ON_EKS + " -n sessions"), text);
    }

    @Test
    void a_wait_that_has_stalled_quotes_the_status_with_its_way_out() {
        assertEquals(
                "NodeMaintenance " + ON_EKS + " is stalled (WaitingForReplica): it is down. Bring it back",
                HoldCause.of(
                        maintenance(Reason.WaitingForReplica, ConditionType.Stalled, "it is down. Bring it back"),
                        false));
    }

    @Test
    void a_wait_after_a_failure_quotes_the_status_before_it_stalls() {
        assertEquals(
                "NodeMaintenance " + ON_EKS + " reports WaitingForFailedNode: do not shut its worker down",
                HoldCause.of(
                        maintenance(
                                Reason.WaitingForFailedNode, ConditionType.Reconciling, "do not shut its worker down"),
                        false));
    }

    @Test
    void a_pod_behind_a_stalled_maintenance_gets_its_cause_and_the_way_to_its_own() {
        String text = HoldCause.behind(
                maintenance(Reason.PodFailing, ConditionType.Stalled, "it crashes"),
                maintenance(Reason.WaitingForTurn, ConditionType.Reconciling, "another one goes first"),
                false);
        assertTrue(text.contains("is stalled (PodFailing): it crashes. See also kubectl describe rnm "), text);
    }

    @Test
    void a_wait_for_a_replica_is_not_normal_beside_a_crashed_server() {
        assertEquals(
                "NodeMaintenance " + ON_EKS + " reports WaitingForReplica: pod cache-2 is down. Bring it back",
                HoldCause.of(
                        maintenance(
                                Reason.WaitingForReplica,
                                ConditionType.Reconciling,
                                "pod cache-2 is down. Bring it back"),
                        true));
    }
}
