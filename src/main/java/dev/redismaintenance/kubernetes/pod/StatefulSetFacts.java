package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The facts about a StatefulSet that the operator caches.
 *
 * @param automatic whether the StatefulSet itself has the {@link AutomaticOptIn} annotation with the value "true"
 * @param optIn the value of that annotation on the StatefulSet, or else in its pod template
 * @param first the ordinal of the first pod
 * @param passwords the Secret keys from which the present pod template may take the Redis password
 * @param recreates whether an update stops all pods at once (strategy Recreate)
 * @param deleted whether the StatefulSet is being deleted
 * @param placement the value of the {@link PlacementAnnotation} on the StatefulSet, or else in its pod template
 */
public record StatefulSetFacts(
        String uid,
        boolean automatic,
        Optional<String> optIn,
        int first,
        int replicas,
        Optional<UpdatePlan> update,
        Optional<String> connection,
        Optional<String> templateConnection,
        List<PasswordSource> passwords,
        boolean recreates,
        boolean deleted,
        Optional<String> placement) {
    public static StatefulSetFacts of(StatefulSet set) {
        Optional<StatefulSetSpec> spec = Optional.ofNullable(set.getSpec());
        return new StatefulSetFacts(
                Objects.requireNonNullElse(set.getMetadata().getUid(), ""),
                AutomaticOptIn.of(set.getMetadata().getAnnotations()),
                AutomaticOptIn.value(set.getMetadata())
                        .or(() -> spec.map(StatefulSetSpec::getTemplate)
                                .flatMap(template -> AutomaticOptIn.value(template.getMetadata()))),
                UpdatePlanReader.firstOrdinal(set),
                UpdatePlanReader.replicas(set),
                UpdatePlanReader.read(set),
                Optional.ofNullable(set.getMetadata().getAnnotations()).map(all -> all.get(PodReader.CONNECTION)),
                spec.map(StatefulSetSpec::getTemplate)
                        .map(template -> template.getMetadata())
                        .map(metadata -> metadata.getAnnotations())
                        .map(all -> all.get(PodReader.CONNECTION)),
                spec.map(StatefulSetSpec::getTemplate)
                        .map(template -> template.getSpec())
                        .map(PasswordReader::read)
                        .orElse(List.of()),
                UpdatePlanReader.recreates(set),
                set.getMetadata().getDeletionTimestamp() != null,
                PlacementAnnotation.value(set.getMetadata())
                        .or(() -> spec.map(StatefulSetSpec::getTemplate)
                                .flatMap(template -> PlacementAnnotation.value(template.getMetadata()))));
    }

    /** Returns whether the opt-in annotation, on the StatefulSet or else in its pod template, has this value. */
    public boolean says(boolean value) {
        return optIn.equals(Optional.of(String.valueOf(value)));
    }

    /** Returns whether the pod's ordinal is within the StatefulSet's replicas. A scale-down removes all other pods. */
    public boolean keeps(String pod) {
        return UpdatePlan.ordinal(pod)
                .filter(ordinal -> ordinal >= first && ordinal - first < replicas)
                .isPresent();
    }
}
