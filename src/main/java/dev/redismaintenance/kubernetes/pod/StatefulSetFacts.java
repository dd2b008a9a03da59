package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a maintenance needs of a StatefulSet.
 *
 * @param automatic it has the {@link AutomaticOptIn}
 * @param optIn     the value of that annotation on it, or else in its pod template
 * @param first     the ordinal of its first pod
 * @param passwords those of its present template
 * @param recreates its update stops all pods at once
 * @param deleted   it waits for the deletion of its pods
 * @param deletesClaims a scale-down deletes the claims of the pods that it removes
 * @param changesPods   its controller has yet to replace or remove pods for the present spec
 * @param placement     the value of the {@link PlacementAnnotation} on it, or else in its pod template
 */
public record StatefulSetFacts(
        String uid,
        boolean automatic,
        Optional<String> optIn,
        int first,
        int replicas,
        Optional<UpdatePlan> update,
        Optional<String> connection,
        List<PasswordSource> passwords,
        boolean recreates,
        boolean deleted,
        boolean deletesClaims,
        boolean changesPods,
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
                        .map(template -> template.getSpec())
                        .map(PasswordReader::read)
                        .orElse(List.of()),
                UpdatePlanReader.recreates(set),
                set.getMetadata().getDeletionTimestamp() != null,
                spec.map(StatefulSetSpec::getPersistentVolumeClaimRetentionPolicy)
                        .filter(policy -> "Delete".equals(policy.getWhenScaled()))
                        .isPresent(),
                changesPods(set),
                PlacementAnnotation.value(set.getMetadata())
                        .or(() -> spec.map(StatefulSetSpec::getTemplate)
                                .flatMap(template -> PlacementAnnotation.value(template.getMetadata()))));
    }

    /** The controller deletes the first pod before its status shows the new spec ({@code performUpdate}). */
    private static boolean changesPods(StatefulSet set) {
        Optional<StatefulSetStatus> status = Optional.ofNullable(set.getStatus());
        long generation = Objects.requireNonNullElse(set.getMetadata().getGeneration(), 0L);
        int wanted = UpdatePlanReader.replicas(set);
        int toUpdate = UpdatePlanReader.read(set)
                .filter(UpdatePlan::rolling)
                .map(plan -> wanted - plan.partition())
                .orElse(0);
        return status.map(StatefulSetStatus::getObservedGeneration)
                        .filter(observed -> observed < generation)
                        .isPresent()
                || status.map(StatefulSetStatus::getReplicas).orElse(0) > wanted
                || status.map(StatefulSetStatus::getUpdatedReplicas).orElse(0) < toUpdate;
    }

    /** Returns whether the annotation, on it or in its template, has this value. */
    public boolean says(boolean value) {
        return optIn.equals(Optional.of(String.valueOf(value)));
    }

    /** Returns whether the StatefulSet wants a pod of this name. A scale-down removes the others. */
    public boolean keeps(String pod) {
        return UpdatePlan.ordinal(pod)
                .filter(ordinal -> ordinal >= first && ordinal - first < replicas)
                .isPresent();
    }
}
