package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.node.ServerRun;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.RunNotes;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notes the run of a server that needs no further step, so that {@link ChangesByOthers} can tell a later change from a restart. */
record RunRecorder(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(RunRecorder.class);

    void update(Reconciliation r, Situation s, Decision decision) throws KubernetesException {
        Optional<ServerRun> noted = RunNotes.of(r.resource());
        // the run of a pod that is asked to leave ends in a moment, and is not worth a write
        boolean rests =
                (decision.reason() == Reason.InMaintenance || decision.reason().postpones())
                        && s.pod()
                                .filter(pod -> !pod.terminating()
                                        && pod.leave().request().isEmpty())
                                .isPresent();
        boolean wasChanged = noted.filter(seen -> !seen.isInPlace()).isPresent();
        Optional<ServerRun> run = ChangesByOthers.runRemoved(s)
                .or(() -> ChangesByOthers.runMoved(s))
                .or(() -> rests || wasChanged ? ChangesByOthers.runInPlace(s) : Optional.empty())
                .filter(seen -> !r.request().dryRun());
        if (run.isEmpty() || run.equals(noted) || r.lease().take(r.name()).isPresent()) {
            return;
        }
        try {
            kubernetes.annotateMaintenance(r.resource(), RunNotes.ANNOTATION, RunNotes.text(run.get()));
        } catch (KubernetesException e) {
            // a refused note must not end the release of the worker
            e.unlessForbidden();
            LOG.debug("the run of the server is not noted: {}", e.getMessage());
        }
    }
}
