package dev.redismaintenance.tools.bench.operator;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Creates running pods that are not Redis servers. The pods are numbered as they are added, and are spread evenly over
 * all Kubernetes Nodes.
 */
final class UnrelatedPods {
    static final int IN_A_NAMESPACE = 300;

    /** The routine changes of a pod. */
    enum Change {
        ANNOTATION,
        LABEL,
        RESTART,
        REPLACEMENT
    }

    private final KubernetesClient client;
    private final EtcdCopies etcd;
    private final int nodes;
    /** The namespace of each pod. */
    private final List<String> namespaces = new ArrayList<>();

    UnrelatedPods(KubernetesClient client, EtcdCopies etcd, int nodes) {
        this.client = client;
        this.etcd = etcd;
        this.nodes = nodes;
    }

    int count() {
        return namespaces.size();
    }

    /** Returns the size of one pod as the API server sends it. */
    int bytes() {
        return UnrelatedPod.bytes(client, namespaces.get(0), 0);
    }

    Pod stored(int number) {
        return client.resource(manifest(number)).require();
    }

    /** Adds pods in new namespaces until there are this many. */
    void growTo(int total) throws IOException, InterruptedException {
        while (count() < total) {
            String namespace = "team-" + count();
            client.resource(new NamespaceBuilder()
                            .withNewMetadata()
                            .withName(namespace)
                            .endMetadata()
                            .build())
                    .create();
            add(namespace, Math.min(IN_A_NAMESPACE, total - count()));
        }
    }

    /** Adds pods to the namespace, and waits until the API server's cache contains all of them. */
    void add(String namespace, int more) throws IOException, InterruptedException {
        int first = count();
        namespaces.addAll(Collections.nCopies(more, namespace));
        String uid = create(first).getMetadata().getUid();
        etcd.copy(
                "/registry/pods/" + namespace + "/" + UnrelatedPod.name(first),
                IntStream.range(first + 1, count())
                        .mapToObj(i -> Map.of(
                                uid,
                                UUID.randomUUID().toString(),
                                UnrelatedPod.name(first),
                                UnrelatedPod.name(i),
                                UnrelatedPod.address(first),
                                UnrelatedPod.address(i),
                                UnrelatedNodes.name(first % nodes),
                                UnrelatedNodes.name(i % nodes),
                                UnrelatedNodes.address(first % nodes),
                                UnrelatedNodes.address(i % nodes)))
                        .toList());
        String last =
                "/api/v1/namespaces/" + namespace + "/pods/" + UnrelatedPod.name(count() - 1) + "?resourceVersion=0";
        Awaitility.await(last)
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(2))
                .until(() -> client.raw(last) != null);
    }

    /**
     * Applies one routine change to the pod with this number.
     *
     * @param turn a value that is written into the pod, so that a repeated change still modifies it
     */
    void change(int number, Change change, int turn) {
        Pod pod = manifest(number);
        PatchContext merge = PatchContext.of(PatchType.STRATEGIC_MERGE);
        switch (change) {
            case ANNOTATION ->
                client.resource(pod).patch(merge, "{\"metadata\":{\"annotations\":{\"turn\":\"" + turn + "\"}}}");
            case LABEL -> client.resource(pod).patch(merge, "{\"metadata\":{\"labels\":{\"turn\":\"" + turn + "\"}}}");
            case RESTART -> client.resource(pod).subresource("status").patch(merge, """
                    {"status":{"conditions":[{"type":"Ready","status":"False"}],
                    "containerStatuses":[{"name":"web","ready":false,"restartCount":%d}]}}""".formatted(turn + 1));
            case REPLACEMENT -> {
                client.resource(pod).withGracePeriod(0).delete();
                create(number);
            }
        }
    }

    private Pod create(int number) {
        Pod pod = client.resource(manifest(number)).create();
        pod.setStatus(UnrelatedPod.running(number, number % nodes));
        return client.resource(pod).updateStatus();
    }

    private Pod manifest(int number) {
        return UnrelatedPod.bound(namespaces.get(number), number, number % nodes);
    }
}
