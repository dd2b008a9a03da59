package dev.redismaintenance.kubernetes.pod;

import java.util.Map;

/** Does a cluster ask for automatic maintenance? It says so on its StatefulSet, or on its pods by their template. */
public final class AutomaticOptIn {
    /** {@code "true"} asks. */
    public static final String ANNOTATION = "redis-maintenance.dev/automatic";

    private AutomaticOptIn() {}

    /** @param annotations those of the object; may be null, as the client has it where there are none */
    public static boolean of(Map<String, String> annotations) {
        return annotations != null && "true".equals(annotations.get(ANNOTATION));
    }
}
