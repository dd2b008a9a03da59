package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Map;
import java.util.Optional;

/** The annotation by which a cluster opts in to automatic maintenance, on its StatefulSet or in its pod template. */
public final class AutomaticOptIn {
    /** Only the value {@code "true"} opts in. */
    public static final String ANNOTATION = "redis-maintenance.dev/automatic";

    private AutomaticOptIn() {}

    /** Returns the value of the annotation, whatever it is. */
    static Optional<String> value(ObjectMeta metadata) {
        return Optional.ofNullable(metadata).map(ObjectMeta::getAnnotations).map(all -> all.get(ANNOTATION));
    }

    /** Returns the annotation as a boolean, or empty if it is missing or is neither "true" nor "false". */
    public static Optional<Boolean> choice(ObjectMeta metadata) {
        return value(metadata)
                .filter(text -> text.equals("true") || text.equals("false"))
                .map(Boolean::valueOf);
    }

    /** @param annotations may be null, as fabric8 returns it for an object without any */
    public static boolean of(Map<String, String> annotations) {
        return annotations != null && "true".equals(annotations.get(ANNOTATION));
    }
}
