package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.untrusted.UntrustedText;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The mark on a pod: a label to select by, {@code redis-maintenance.dev/closed: "true"}, while it is closed, and an annotation
 * with who, why, since when and the snapshot.
 */
public final class MarkText {
    public static final String LABEL = "redis-maintenance.dev/closed";
    public static final String ANNOTATION = "redis-maintenance.dev/maintenance";
    /** On a pod that serves nothing, {@code "true"}: a PodDisruptionBudget that leaves such pods out lets them be evicted, and no other. */
    public static final String DRAINABLE = "redis-maintenance.dev/drainable";

    /** The annotation stands beside the operator's {@link #DRAINABLE} on a pod without a mark. */
    public static final String UNNEEDED = "redis-maintenance.dev/nothing-to-hand-over";

    /** The annotation has the time at which the webhook last began to admit an eviction of the pod. */
    public static final String ADMITTED = "redis-maintenance.dev/eviction-admitted";

    private static final Set<String> STATES = Set.of("closed", "opening");

    private MarkText() {
    }

    public static String write(Mark mark) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("state", mark.open() ? "opening" : "closed");
        fields.put("owner", mark.owner());
        fields.put("reason", mark.reason());
        fields.put("since", mark.since());
        fields.put("snapshot", mark.snapshot());
        return Serialization.asJson(fields).replaceAll("\\R", " ");
    }

    /**
     * Empty for a pod without a mark. A label whose annotation was removed or garbled, and an annotation that says closed and whose label was
     * removed, are still a closed mark, without an owner: it is to be written again. Any other text without the label is a person's note.
     */
    static Optional<Mark> read(Map<String, String> labels, Map<String, String> annotations) {
        boolean label = "true".equals(labels.get(LABEL));
        String text = annotations.get(ANNOTATION);
        if (text == null) {
            return label ? Optional.of(new Mark("", "", "", "", false, "true".equals(labels.get(DRAINABLE)))) : Optional.empty();
        }
        Map<?, ?> fields = fields(text);
        if (!label && !STATES.contains(field(fields, "state"))) {
            return Optional.empty();
        }
        boolean open = !label && "opening".equals(field(fields, "state"));
        return Optional.of(new Mark(label || open ? field(fields, "owner") : "", field(fields, "reason"), field(fields, "since"),
                field(fields, "snapshot"), open, "true".equals(labels.get(DRAINABLE))));
    }

    /** Nothing where it is no JSON object, which every version has written. */
    private static Map<?, ?> fields(String text) {
        try {
            return UntrustedText.json(text, Object.class) instanceof Map<?, ?> fields ? fields : Map.of();
        } catch (IllegalArgumentException garbled) {
            return Map.of();
        }
    }

    private static String field(Map<?, ?> fields, String name) {
        return fields.get(name) instanceof String text ? text : "";
    }
}
