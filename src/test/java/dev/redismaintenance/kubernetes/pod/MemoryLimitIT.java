package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.operator.support.Ground;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;

/**
 * Tests how the memory limit of a server is read from pods that a real API server has stored. The test writes the pod's
 * status in place of a kubelet.
 */
class MemoryLimitIT {
    private static final long GIB = 1L << 30;

    private static PodResource create(Ground ground, String name, String ofPod, String ofContainer) {
        PodResource pod = ground.client
                .pods()
                .inNamespace(ground.namespace)
                .resource(Serialization.unmarshal("""
                metadata: {name: %s}
                spec: {resources: %s, containers: [{name: server, image: valkey, resources: %s}]}
                """.formatted(name, ofPod, ofContainer), Pod.class));
        pod.create();
        return pod;
    }

    private static long afterResize(PodResource pod, String limit) {
        String patch =
                "{\"spec\": {\"containers\": [{\"name\": \"server\", \"resources\": {\"limits\": {\"memory\": \"%s\"}}}]}}";
        pod.subresource("resize").patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch.formatted(limit));
        return PodReader.read(pod.get()).memoryLimit();
    }

    @Test
    void the_lowest_of_the_applied_limit_the_wanted_limit_and_the_limit_of_the_pod_counts() {
        try (Ground ground = new Ground()) {
            PodResource resized =
                    create(ground, "resized", "null", "{requests: {memory: 512Mi}, limits: {memory: 2Gi}}");
            PodStatus applied = Serialization.unmarshal(
                    "containerStatuses: [{name: server, resources: {limits: {memory: 2Gi}}}]", PodStatus.class);
            resized.editStatus(pod -> new PodBuilder(pod)
                    .editStatus()
                    .withContainerStatuses(applied.getContainerStatuses())
                    .endStatus()
                    .build());

            assertEquals(2 * GIB, afterResize(resized, "8Gi"));
            assertEquals(GIB, afterResize(resized, "1Gi"));
            assertEquals(
                    3 * GIB,
                    PodReader.read(create(ground, "whole", "{limits: {memory: 3Gi}}", "null")
                                    .get())
                            .memoryLimit());
            assertEquals(
                    GIB,
                    PodReader.read(create(ground, "both", "{limits: {memory: 3Gi}}", "{limits: {memory: 1Gi}}")
                                    .get())
                            .memoryLimit());
        }
    }
}
