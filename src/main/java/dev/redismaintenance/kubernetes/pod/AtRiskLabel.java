package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Pod;

/**
 * The label on pods that share a worker whose failure their Redis cluster would not survive. The label keeps that
 * warning after the NodeMaintenance has been deleted.
 */
public final class AtRiskLabel {
    public static final String NAME = "redis-maintenance.dev/placement-at-risk";

    private AtRiskLabel() {}

    public static boolean isOn(Pod pod) {
        return pod.getMetadata().getLabels() != null
                && pod.getMetadata().getLabels().containsKey(NAME);
    }
}
