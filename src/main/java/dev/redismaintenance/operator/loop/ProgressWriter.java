package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressAnnotation;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.MaintenanceStage;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link ProgressRecord} of a maintenance. Callers store the record before they write the status, and before
 * they take a step.
 */
record ProgressWriter(Kubernetes kubernetes) {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressWriter.class);

    /**
     * Returns whether the record has to be stored now. A new stage, a requested failover, and a pod's move to or from
     * its worker are stored at once, because other maintenances and processes act on them. They do not act on the short
     * steps of a pod that serves on another worker. All other facts can be observed again, so they are stored with the
     * next status.
     *
     * @param withStatus whether the caller writes a status next. The record is then stored after any change, because a
     *     status without a record would be mistaken for the work of an earlier version of the operator
     */
    static boolean isDue(MaintenanceInPass r, ProgressRecord next, boolean withStatus) {
        MaintenanceRequest asked = r.request();
        if (next.stage() == MaintenanceStage.ENDED && asked.isDeleted()) {
            return false;
        }
        if (withStatus) {
            return !ProgressReader.stored(r.resource()).equals(Optional.of(next));
        }
        ProgressRecord before = asked.progress();
        boolean ordinary = before.is(Fact.SERVES)
                && next.is(Fact.SERVES)
                && next.stage() == MaintenanceStage.ENTERING
                && asked.isAnswered();
        // Store at once that a deleted maintenance of a pod begins to end. If the worker's NodeMaintenance is deleted
        // too, CascadingDeletion needs the record to know that the garbage collector did not delete this resource.
        boolean beginsToReturn = asked.isDeleted()
                && asked.owner().isPresent()
                && asked.spec().getMode().enters()
                && !before.stage().returns();
        return beginsToReturn
                || (next.is(Fact.FAILOVER) && !before.is(Fact.FAILOVER))
                || (next.stage() != asked.stage() && !(ordinary && before.stage() == MaintenanceStage.RELEASED))
                || (asked.wants()
                        && Stream.of(Fact.LEFT, Fact.SERVES).anyMatch(fact -> before.is(fact) != next.is(fact)));
    }

    /**
     * Stores the record. If the API server forbids the write, the exception stops a maintenance that is taking its pod
     * out of service. In the other cases the failure is only logged, so that a refusal is still reported, and a pod
     * still returns to service.
     */
    void write(MaintenanceInPass r, ProgressRecord next) throws KubernetesException {
        if (next.stage().stalled() && r.memory().errors().statusForbidden()) {
            // The API server forbids writes of the status. Each pass first tries the status of its step and then
            // stalls, so storing the stall would change the record twice in every pass.
            return;
        }
        try {
            kubernetes.recordProgress(r.resource(), ProgressAnnotation.write(r.resource(), next, r.now()));
        } catch (KubernetesException e) {
            if (!e.forbidden() || (r.request().wants() && !next.stage().stalled())) {
                throw e;
            }
            LOG.warn("the progress is not stored: {}", e.getMessage());
        }
    }
}
