package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Collections;

/** The label of pods whose common worker their cluster cannot lose. It keeps that warning after the NodeMaintenance is gone. */
public final class AtRiskLabel {
    public static final String NAME = "redis-maintenance.dev/placement-at-risk";

    private AtRiskLabel() {}

    public static boolean isOn(Pod pod) {
        return pod.getMetadata().getLabels() != null && pod.getMetadata().getLabels().containsKey(NAME);
    }

    /** Sets or removes the label. A pod that no longer exists needs neither. */
    public static void write(KubernetesClient client, String namespace, String pod, boolean atRisk) throws KubernetesException {
        if (ApiCalls.get("pods", client.pods().inNamespace(namespace).withName(pod)).isPresent()) {
            ApiCalls.patch(
                    client, new Pod(), ApiCalls.named(namespace, pod).withLabels(Collections.singletonMap(NAME, atRisk ? "true" : null)));
        }
    }
}
