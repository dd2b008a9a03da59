package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Pod;

/** The label of pods whose common worker their cluster cannot lose. It keeps that warning after the NodeMaintenance is gone. */
public final class AtRiskLabel {
    public static final String NAME = "redis-maintenance.dev/placement-at-risk";

    private AtRiskLabel() {}

    public static boolean isOn(Pod pod) {
        return pod.getMetadata().getLabels() != null
                && pod.getMetadata().getLabels().containsKey(NAME);
    }
}
