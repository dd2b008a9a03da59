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

class PodHoldMessageTest {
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
                "WaitingForPod",
                "WaitingForMember",
                "TakingItsPlace",
                "Reuniting",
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
                + PodHoldMessage.of(
                        "redis-cluster-10", maintenance(reason, ConditionType.Reconciling, "x".repeat(500)), false);
        assertTrue(text.length() <= 200, text);
        assertTrue(text.endsWith(". Wait, or see kubectl describe rnm " + ON_EKS + " -n sessions"), text);
    }

    private static NodeMaintenance ofPod(String pod, NodeMaintenance maintenance) {
        maintenance.getSpec().setPodName(pod);
        return maintenance;
    }

    @Test
    void a_stalled_pod_gets_the_cause_the_reason_and_the_next_step() {
        NodeMaintenance worker = maintenance(
                Reason.NodeUnreachable, ConditionType.Stalled, "pod cache-1 (1 of 2): it is down. Bring it back");
        assertEquals("it is down (NodeUnreachable). Bring it back", PodHoldMessage.of("cache-1", worker, false));
    }

    @Test
    void a_wait_after_a_failure_names_its_cause_before_it_stalls() {
        NodeMaintenance own = ofPod(
                "cache-1", maintenance(Reason.WaitingForFailedNode, ConditionType.Reconciling, "cache-1 was promoted"));
        assertEquals("it was promoted (WaitingForFailedNode)", PodHoldMessage.of("cache-1", own, false));
    }

    @Test
    void a_pod_behind_a_stalled_maintenance_is_referred_to_it_and_does_not_repeat_its_message() {
        String referral =
                "the maintenance of pod cache-2 goes first, and is stuck (PodFailing). For the next step, see kubectl describe rnm "
                        + ON_EKS + " -n sessions";
        NodeMaintenance first = ofPod("cache-2", maintenance(Reason.PodFailing, ConditionType.Stalled, "it crashes"));
        NodeMaintenance worker = maintenance(Reason.PodFailing, ConditionType.Stalled, "pod cache-2: it crashes");

        assertEquals(referral, PodHoldMessage.behind(first, false));
        assertEquals(referral, PodHoldMessage.of("cache-1", worker, false));
    }

    @Test
    void a_wait_for_a_replica_is_not_normal_beside_a_crashed_server() {
        NodeMaintenance own = ofPod(
                "cache-1",
                maintenance(Reason.WaitingForReplica, ConditionType.Reconciling, "pod cache-2 is down. Bring it back"));
        assertEquals("pod cache-2 is down (WaitingForReplica). Bring it back", PodHoldMessage.of("cache-1", own, true));
    }
}
