package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.PlacementMode;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Optional;

/**
 * Reads the annotation that allows the repair of a cluster's placement. It can be set on the same objects as the
 * {@link AutomaticOptIn} annotation.
 */
public final class PlacementAnnotation {
    /** Values are cut to this length, because messages quote them. No valid value is longer. */
    private static final int LONGEST = 30;

    private PlacementAnnotation() {}

    /** Returns the value of the annotation, even if it is invalid. */
    public static Optional<String> value(ObjectMeta metadata) {
        return Optional.ofNullable(metadata)
                .map(ObjectMeta::getAnnotations)
                .map(all -> all.get(PlacementMode.ANNOTATION))
                .map(text -> text.codePointCount(0, text.length()) > LONGEST
                        ? text.substring(0, text.offsetByCodePoints(0, LONGEST))
                        : text);
    }
}
