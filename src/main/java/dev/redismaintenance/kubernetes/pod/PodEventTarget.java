package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.ManagingOperator;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;

/**
 * Chooses the object on which to record an event about a pod, so that the event is still visible after the pod is gone.
 */
public final class PodEventTarget {
    private PodEventTarget() {}

    /**
     * Returns a reference to the pod's controller, or to the pod if it has no controller. The reference includes the
     * UID, because {@code kubectl describe} finds events by UID.
     */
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
