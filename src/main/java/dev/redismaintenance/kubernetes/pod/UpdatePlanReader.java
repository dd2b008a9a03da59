package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.UpdatePlan;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetOrdinals;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetUpdateStrategy;
import java.util.Optional;

/** Reads from a StatefulSet how it updates its pods; nothing where its controller has not yet said which revision they are to have. */
public final class UpdatePlanReader {
    private UpdatePlanReader() {
    }

    public static Optional<UpdatePlan> read(StatefulSet set) {
        Optional<StatefulSetSpec> spec = Optional.ofNullable(set.getSpec());
        Optional<StatefulSetUpdateStrategy> strategy = spec.map(StatefulSetSpec::getUpdateStrategy);
        boolean rolling = strategy.map(StatefulSetUpdateStrategy::getType).filter("OnDelete"::equals).isEmpty() && !recreates(set);
        int partition = strategy.map(StatefulSetUpdateStrategy::getRollingUpdate).map(r -> r.getPartition()).orElse(0);
        return Optional.ofNullable(set.getStatus()).map(s -> s.getUpdateRevision()).filter(r -> !r.isEmpty())
                .map(revision -> new UpdatePlan(revision, rolling, partition, firstOrdinal(set), replicas(set)));
    }

    /** That strategy stops all pods before it starts one, so no server could take over. Any other is taken for a rolling update. */
    static boolean recreates(StatefulSet set) {
        return Optional.ofNullable(set.getSpec()).map(StatefulSetSpec::getUpdateStrategy).map(StatefulSetUpdateStrategy::getType)
                .filter("Recreate"::equals).isPresent();
    }

    static int firstOrdinal(StatefulSet set) {
        return Optional.ofNullable(set.getSpec()).map(StatefulSetSpec::getOrdinals).map(StatefulSetOrdinals::getStart).orElse(0);
    }

    static int replicas(StatefulSet set) {
        return Optional.ofNullable(set.getSpec()).map(StatefulSetSpec::getReplicas).orElse(1);
    }
}
