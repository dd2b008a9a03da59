package dev.redismaintenance.kubernetes.pod;

import java.util.Map;

/** The annotation by which a cluster opts in to automatic maintenance, on its StatefulSet or in its pod template. */
public final class AutomaticOptIn {
    /** Only the value {@code "true"} opts in. */
    public static final String ANNOTATION = "redis-maintenance.dev/automatic";

    private AutomaticOptIn() {}

    /** @param annotations may be null, as fabric8 returns it for an object without any */
    public static boolean of(Map<String, String> annotations) {
        return annotations != null && "true".equals(annotations.get(ANNOTATION));
    }
}
