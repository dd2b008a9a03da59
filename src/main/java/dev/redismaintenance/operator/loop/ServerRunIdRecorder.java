package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.node.ObservedServerProcess;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.ServerRunAnnotation;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the run ID of a Redis server on its NodeMaintenance, once the server needs no further step. With the run ID,
 * {@link ChangesByOthers} can tell whether a later change comes from a restart of the server or from someone else.
 */
record ServerRunIdRecorder(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(ServerRunIdRecorder.class);

    void update(MaintenanceInPass r, Situation s, Decision decision) throws KubernetesException {
        Optional<ObservedServerProcess> noted = ServerRunAnnotation.of(r.resource());
        // The run ID is not worth a write if the pod was asked to stop, because its server ends in a moment.
        boolean rests =
                (decision.reason() == Reason.InMaintenance || decision.reason().postpones())
                        && s.pod()
                                .filter(pod -> !pod.terminating()
                                        && pod.leave().request().isEmpty())
                                .isPresent();
        boolean wasChanged = noted.filter(seen -> !seen.isInPlace()).isPresent();
        Optional<ObservedServerProcess> run = ChangesByOthers.runRemoved(s)
                .or(() -> ChangesByOthers.runMoved(s))
                .or(() -> rests || wasChanged ? ChangesByOthers.runInPlace(s) : Optional.empty())
                .filter(seen -> !r.request().dryRun());
        if (run.isEmpty() || run.equals(noted) || r.lease().take(r.name()).isPresent()) {
            return;
        }
        try {
            kubernetes.annotateMaintenance(
                    r.resource(), ServerRunAnnotation.ANNOTATION, ServerRunAnnotation.text(run.get()));
        } catch (KubernetesException e) {
            // Go on if the operator is forbidden to write this annotation. An error would stall the maintenance, and
            // take back the permission to shut the worker down.
            e.unlessForbidden();
            LOG.debug("the run of the server is not noted: {}", e.getMessage());
        }
    }
}
