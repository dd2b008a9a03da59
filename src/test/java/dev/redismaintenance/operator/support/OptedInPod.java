package dev.redismaintenance.operator.support;

import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;

/** Gives a test pod the annotation {@code automatic}, and the StatefulSet {@code cache} as its owner. */
public final class OptedInPod {
    private OptedInPod() {}

    public static Pod of(Pod pod) {
        return new PodBuilder(pod)
                .editMetadata()
                .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                .addNewOwnerReference()
                .withApiVersion("apps/v1")
                .withKind("StatefulSet")
                .withName("cache")
                .withUid("5e7")
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .build();
    }
}
