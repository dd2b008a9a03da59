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
     * Returns whether the progress annotation of the NodeMaintenance has to be written now. Other maintenances and
     * operator pods act on a new stage, a requested failover, a missing save, and a pod's move to or from its worker, so these are
     * written at once. The exception is the short steps of a pod that serves on another worker. All other facts can be
     * observed again, so they wait for the next write of the status.
     *
     * @param withStatus whether the caller writes a status next. Any change is then stored, because a status without
     *     the annotation would be mistaken for the work of an earlier version of the operator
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
        // Record at once that someone has deleted the NodeMaintenance of this one pod. If the NodeMaintenance of its
        // worker is deleted later, CascadingDeletion could otherwise blame the first deletion on the garbage collector.
        boolean beginsToReturn = asked.isDeleted()
                && asked.owner().isPresent()
                && asked.spec().getMode().enters()
                && !before.stage().returns();
        return beginsToReturn
                || !next.get(ProgressRecord.Text.UNSAVED).equals(before.get(ProgressRecord.Text.UNSAVED))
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
            // The operator lacks the permission to write the status. Each reconciliation therefore records its next
            // step, fails to write the status, and reports a stall. Do not store that stall, or the annotation would
            // flip back and forth.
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
