package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ProgressText;
import dev.redismaintenance.plan.Stage;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the {@link ProgressRecord} of a request. It runs before the status is written, and before the step. */
record ProgressWriter(Kubernetes kubernetes) {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressWriter.class);

    /**
     * Returns whether the record has to be stored now. Others act on the stage, on a failover, and on whether a pod has left. Short steps
     * on a pod that serves elsewhere do not concern them. The other facts can be observed again, so they wait for the next status.
     *
     * @param withStatus a status follows, which would count as that of an earlier version if no record existed
     */
    static boolean isDue(Reconciliation r, ProgressRecord next, boolean withStatus) {
        MaintenanceRequest asked = r.request();
        if (next.stage() == Stage.ENDED && asked.isDeleted()) {
            return false;
        }
        if (withStatus) {
            return !ProgressReader.stored(r.resource()).equals(Optional.of(next));
        }
        ProgressRecord before = asked.progress();
        boolean ordinary =
                before.is(Fact.SERVES) && next.is(Fact.SERVES) && next.stage() == Stage.ENTERING && asked.isAnswered();
        // once the owner is deleted too, CascadingDeletion needs the record to tell who has deleted this one
        boolean beginsToReturn = asked.isDeleted()
                && asked.owner().isPresent()
                && asked.spec().getMode().enters()
                && !before.stage().returns();
        return beginsToReturn
                || (next.is(Fact.FAILOVER) && !before.is(Fact.FAILOVER))
                || (next.stage() != asked.stage() && !(ordinary && before.stage() == Stage.RELEASED))
                || (asked.wants()
                        && Stream.of(Fact.LEFT, Fact.SERVES).anyMatch(fact -> before.is(fact) != next.is(fact)));
    }

    /** A refused write stops a maintenance on its way in. It must keep neither a refusal from being reported, nor a pod from returning. */
    void write(Reconciliation r, ProgressRecord next) throws KubernetesException {
        if (next.stage().stalled() && r.memory().errors().statusForbidden()) {
            // each pass tries the step's status again, so the record would change twice in each
            return;
        }
        try {
            kubernetes.recordProgress(r.resource(), ProgressText.write(r.resource(), next, r.now()));
        } catch (KubernetesException e) {
            if (!e.forbidden() || (r.request().wants() && !next.stage().stalled())) {
                throw e;
            }
            LOG.warn("the progress is not stored: {}", e.getMessage());
        }
    }
}
