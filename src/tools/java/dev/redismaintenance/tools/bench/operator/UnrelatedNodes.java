package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Text;
import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Kubernetes Nodes that run no server. They are numbered after the test kubelet's workers. */
final class UnrelatedNodes {
    static final int WORKERS = 3;
    private static final int IMAGES = 25;

    private final KubernetesClient client;
    private final int count;

    private UnrelatedNodes(KubernetesClient client, int count) {
        this.client = client;
        this.count = count;
    }

    static UnrelatedNodes create(KubernetesClient client, EtcdCopies etcd, int count)
            throws IOException, InterruptedException {
        String uid = client.resource(manifest(WORKERS)).create().getMetadata().getUid();
        etcd.copy(
                "/registry/minions/" + name(WORKERS),
                IntStream.range(WORKERS + 1, WORKERS + count)
                        .mapToObj(i -> Map.of(
                                name(WORKERS),
                                name(i),
                                address(WORKERS),
                                address(i),
                                uid,
                                UUID.randomUUID().toString()))
                        .toList());
        return new UnrelatedNodes(client, count);
    }

    static String name(int number) {
        return Text.of("node-%05d", number);
    }

    static String address(int number) {
        return Text.of("127.1.%d.%d", 100 + number / 150, 100 + number % 150);
    }

    /** Returns the number of Kubernetes Nodes, including the workers. */
    int withWorkers() {
        return WORKERS + count;
    }

    /** Returns the size of one Node as the API server sends it. */
    int bytes() {
        return client.raw("/api/v1/nodes/" + name(WORKERS)).length();
    }

    /** Updates the status of one Node, as its kubelet does every few minutes. */
    void heartbeat(int turn) {
        String patch = Text.of(
                "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"lastHeartbeatTime\":\"%s\"}]}}",
                Instant.now().truncatedTo(ChronoUnit.SECONDS));
        client.resource(manifest(WORKERS + turn % count))
                .subresource("status")
                .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch);
    }

    private static Node manifest(int number) {
        Map<String, Quantity> size =
                Map.of("cpu", new Quantity("8"), "memory", new Quantity("32Gi"), "pods", new Quantity("110"));
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name(number))
                .withLabels(Map.of(
                        "kubernetes.io/hostname",
                        name(number),
                        "kubernetes.io/os",
                        "linux",
                        "kubernetes.io/arch",
                        "amd64",
                        "topology.kubernetes.io/zone",
                        "zone-a",
                        "node.kubernetes.io/instance-type",
                        "standard-8"))
                .endMetadata()
                .withNewStatus()
                .withCapacity(size)
                .withAllocatable(size)
                .addNewAddress()
                .withType("InternalIP")
                .withAddress(address(number))
                .endAddress()
                .withConditions(Stream.of("MemoryPressure", "DiskPressure", "PIDPressure", "Ready")
                        .map(UnrelatedNodes::condition)
                        .toList())
                .withImages(IntStream.range(0, IMAGES)
                        .mapToObj(UnrelatedNodes::image)
                        .toList())
                .endStatus()
                .build();
    }

    private static NodeCondition condition(String type) {
        return new NodeConditionBuilder()
                .withType(type)
                .withStatus(type.equals("Ready") ? "True" : "False")
                .build();
    }

    private static ContainerImage image(int number) {
        String name = "localhost/shop/service-" + number;
        return new ContainerImage(List.of(name + "@sha256:" + "5e".repeat(32), name + ":4.12.0"), 100_000_000L);
    }
}
