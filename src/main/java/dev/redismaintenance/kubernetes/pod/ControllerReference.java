package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.ManagingOperator;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;

/** Names the object on which an event about a pod outlives that pod. */
public final class ControllerReference {
    private ControllerReference() {}

    /** Returns the pod's controller, or the pod if it has none. {@code kubectl describe} finds events by the UID. */
    public static ObjectReference of(Pod pod) {
        ObjectReferenceBuilder reference =
                new ObjectReferenceBuilder().withNamespace(pod.getMetadata().getNamespace());
        return ManagingOperator.controller(pod)
                .map(owner -> reference
                        .withApiVersion(owner.getApiVersion())
                        .withKind(owner.getKind())
                        .withName(owner.getName())
                        .withUid(owner.getUid()))
                .orElseGet(() -> reference
                        .withApiVersion(pod.getApiVersion())
                        .withKind(pod.getKind())
                        .withName(pod.getMetadata().getName())
                        .withUid(pod.getMetadata().getUid()))
                .build();
    }

    public static ObjectReference ofStatefulSet(String namespace, String name, String uid) {
        return new ObjectReferenceBuilder()
                .withApiVersion("apps/v1")
                .withKind("StatefulSet")
                .withNamespace(namespace)
                .withName(name)
                .withUid(uid)
                .build();
    }
}
