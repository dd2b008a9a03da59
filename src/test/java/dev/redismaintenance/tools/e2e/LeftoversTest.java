package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeftoversTest {
    @Test
    void only_the_operators_labels_and_annotations_of_a_pod_count() {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("cache-0")
                .addToLabels("app", "cache")
                .addToLabels(ClusterWatch.DRAINABLE, "true")
                .addToAnnotations(ClusterWatch.ASKED_TO_LEAVE, "now")
                .endMetadata()
                .build();
        assertEquals(
                List.of("Pod cache-0 has " + ClusterWatch.DRAINABLE, "Pod cache-0 has " + ClusterWatch.ASKED_TO_LEAVE),
                Leftovers.of(pod).toList());
    }

    @Test
    void a_worker_counts_only_while_it_is_cordoned() {
        NodeBuilder worker = new NodeBuilder()
                .withNewMetadata()
                .withName("worker-1")
                .endMetadata()
                .withNewSpec()
                .endSpec();
        assertEquals(List.of(), Leftovers.of(worker.build()).toList());
        worker.editSpec().withUnschedulable(true).endSpec();
        assertEquals(
                List.of("Node worker-1 is cordoned"),
                Leftovers.of(worker.build()).toList());
    }

    @Test
    void a_snapshot_always_counts() {
        HasMetadata snapshot = new ConfigMapBuilder()
                .withNewMetadata()
                .withName("snapshot")
                .endMetadata()
                .build();
        assertEquals(
                List.of("ConfigMap snapshot exists"), Leftovers.of(snapshot).toList());
    }
}
