package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.ApiCalls;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads from a pod's metadata whether somebody has asked to stop the pod, and who has labelled the pod as drainable.
 */
final class DisruptionApprovalReader {

    private DisruptionApprovalReader() {}

    static DisruptionApproval read(ObjectMeta pod) {
        Map<String, String> annotations = Objects.requireNonNullElse(pod.getAnnotations(), Map.of());
        return new DisruptionApproval(
                Optional.ofNullable(annotations.get(StopRequestAnnotation.ANNOTATION))
                        .flatMap(StopRequestAnnotation::read),
                label(pod, annotations),
                Optional.ofNullable(annotations.get(MarkText.ADMITTED)).map(DisruptionApprovalReader::time));
    }

    /** An unreadable time counts as long ago, so that the operator removes the annotation as expired. */
    private static Instant time(String text) {
        return TimeText.isTime(text) ? Instant.parse(text) : Instant.EPOCH;
    }

    /**
     * Finds out from {@code managedFields} whether the operator or a person has set the label {@code drainable}. That
     * matters because a person's label lets the pod stop without any safety check. Labels of earlier operator versions
     * are recognised too.
     *
     * <p>A copied pod can lose its {@code managedFields}, so that even the operator's own maintenance annotation has no
     * recorded author. To be safe, the label of such a pod is treated as the operator's, and is checked.
     */
    private static DisruptionApproval.Label label(ObjectMeta pod, Map<String, String> annotations) {
        Map<String, String> labels = Objects.requireNonNullElse(pod.getLabels(), Map.of());
        if (!"true".equals(labels.get(MarkText.DRAINABLE))) {
            return DisruptionApproval.Label.NONE;
        }
        if (annotations.containsKey(MarkText.UNNEEDED)) {
            return DisruptionApproval.Label.UNNEEDED;
        }
        boolean own = isOwn(pod, "labels", MarkText.DRAINABLE);
        if (MarkText.read(labels, annotations).isEmpty()) {
            return own ? DisruptionApproval.Label.UNNEEDED : DisruptionApproval.Label.OVERRIDE;
        }
        return own || !isOwn(pod, "annotations", MarkText.ANNOTATION)
                ? DisruptionApproval.Label.MAINTENANCE
                : DisruptionApproval.Label.OVERRIDE;
    }

    private static boolean isOwn(ObjectMeta pod, String map, String key) {
        return Optional.ofNullable(pod.getManagedFields()).stream()
                .flatMap(List::stream)
                .filter(entry -> ApiCalls.FIELD_MANAGER.equals(entry.getManager()) && entry.getFieldsV1() != null)
                .anyMatch(entry ->
                        entry.getFieldsV1().getAdditionalProperties().get("f:metadata") instanceof Map<?, ?> metadata
                                && metadata.get("f:" + map) instanceof Map<?, ?> keys
                                && keys.containsKey("f:" + key));
    }
}
