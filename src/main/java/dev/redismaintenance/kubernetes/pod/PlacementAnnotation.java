package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.PlacementMode;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Optional;

/** Reads the annotation that allows the repair of a cluster's placement. It can stand wherever the {@link AutomaticOptIn} can. */
public final class PlacementAnnotation {
    /** A longer value is wrong anyway, and a message quotes it. */
    private static final int LONGEST = 30;

    private PlacementAnnotation() {}

    /** Returns the value, whatever it is. */
    public static Optional<String> value(ObjectMeta metadata) {
        return Optional.ofNullable(metadata)
                .map(ObjectMeta::getAnnotations)
                .map(all -> all.get(PlacementMode.ANNOTATION))
                .map(text -> text.codePointCount(0, text.length()) > LONGEST
                        ? text.substring(0, text.offsetByCodePoints(0, LONGEST))
                        : text);
    }
}
