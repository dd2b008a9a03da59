package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.UpdatePlan;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetOrdinals;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.Optional;

/**
 * What a maintenance needs of a StatefulSet.
 *
 * @param automatic it has the {@link AutomaticOptIn}
 * @param first     the ordinal of its first pod
 */
public record StatefulSetFacts(
        boolean automatic, int first, int replicas, Optional<UpdatePlan> update, Optional<String> connection) {
    public static StatefulSetFacts of(StatefulSet set) {
        Optional<StatefulSetSpec> spec = Optional.ofNullable(set.getSpec());
        return new StatefulSetFacts(
                AutomaticOptIn.of(set.getMetadata().getAnnotations()),
                spec.map(StatefulSetSpec::getOrdinals)
                        .map(StatefulSetOrdinals::getStart)
                        .orElse(0),
                spec.map(StatefulSetSpec::getReplicas).orElse(1),
                UpdatePlanReader.read(set),
                Optional.ofNullable(set.getMetadata().getAnnotations()).map(all -> all.get(PodReader.CONNECTION)));
    }

    /** Returns whether the StatefulSet wants a pod of this name. A scale-down removes the others. */
    public boolean keeps(String pod) {
        String ordinal = pod.substring(pod.lastIndexOf('-') + 1);
        return ordinal.matches("\\d{1,9}")
                && Integer.parseInt(ordinal) >= first
                && Integer.parseInt(ordinal) - first < replicas;
    }
}
