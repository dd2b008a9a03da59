package dev.redismaintenance.operator.loop;

import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.PlacementRiskLabeler;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.MovedPodRisks;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns at the end of a maintenance if the cluster would no longer survive the failure of some worker. The warning is
 * an event and a label on the pods, because both outlive the NodeMaintenance.
 */
final class PlacementWarning {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementWarning.class);

    private PlacementWarning() {}

    /**
     * Publishes the warning if this decision ends the last maintenance of the cluster. The caller writes the status and
     * deletes the snapshot only afterwards, so that the warning is repeated if the operator is killed in between.
     */
    static void publish(Kubernetes kubernetes, MaintenanceInPass r, Situation s, Decision decision)
            throws KubernetesException {
        boolean ends = decision instanceof Decision.Act act
                ? act.step() instanceof Step.DeleteSnapshot && act.reason() == Reason.CleaningUp
                : decision.reason() == Reason.Restored && !r.request().isReady();
        if (!ends
                || r.request().dryRun()
                || MaintenanceIntent.endsWithNamespace(r.resource())
                || s.sharesSnapshot()
                || s.peers().stream().anyMatch(Peer::begun)) {
            return;
        }
        PlacementRiskLabeler labels =
                new PlacementRiskLabeler(kubernetes, r.namespace().name());
        Optional<MovedPodRisks> relocation =
                MovedPodRisks.of(s.toRestore()).filter(moved -> !moved.risks().isEmpty());
        if (relocation.isEmpty()) {
            attempt(() -> labels.refresh(s.view()));
            return;
        }
        String message = "NodeMaintenance " + r.name()
                + " has ended, and the cluster can no longer lose every single worker: "
                + relocation.get().warning().orElseThrow();
        LOG.warn("{}", message);
        attempt(() -> labels.label(s.view(), relocation.get().risks()));
        attempt(() -> kubernetes.controllerEvent(
                r.namespace().name(),
                podToMove(relocation.get()),
                EventReason.PlacementAtRisk.event(
                        message, r.resource().getMetadata().getUid())));
    }

    /**
     * Returns the pod whose move has caused the risk, so that the event goes to the controller of that pod. The choice
     * matters, because some Redis operators create a StatefulSet for each pod.
     */
    private static String podToMove(MovedPodRisks relocation) {
        List<String> atRisk = relocation.risks().stream()
                .map(WorkerLoss.Risk::pods)
                .flatMap(List::stream)
                .toList();
        return relocation.movedPods().stream()
                .filter(atRisk::contains)
                .findFirst()
                .orElse(atRisk.get(0));
    }

    private interface Write {
        void run() throws KubernetesException;
    }

    /** A write that the API server refuses must not keep the maintenance from ending. */
    private static void attempt(Write write) throws KubernetesException {
        try {
            write.run();
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.warn("the warning about the placement is incomplete: {}", e.getMessage());
        }
    }
}
