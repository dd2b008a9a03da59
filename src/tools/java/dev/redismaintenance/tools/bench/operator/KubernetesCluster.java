package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.TestKubelet;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;

/** A separate control plane with three workers, six servers, and the operator installed in automatic mode. */
record KubernetesCluster(
        ControlPlane api,
        KubernetesClient client,
        TestKubelet kubelet,
        RedisCluster servers,
        OperatorUnderTest operator)
        implements AutoCloseable {
    static final String NAMESPACE = "cache";
    static final String VALUES =
            "nodeName: { allowed: true }, automatic: { enabled: true, webhook: { enabled: false } }";
    private static final String WITH_HEAP_OPTION =
            "{ " + VALUES + ", operator: { extraEnv: [{ name: JAVA_TOOL_OPTIONS, value: '" + Heap.OPTION + "' }] } }";
    static final String MAINTENANCE = "reboot";

    /**
     * The cost of one maintenance of a worker, including its end.
     *
     * @param requests the operator's requests to the API server
     * @param bytes the size of the API server's list responses
     */
    record Maintenance(double seconds, int requests, long bytes) {}

    /** The parameters are those of {@link OperatorUnderTest}. */
    static KubernetesCluster start(Optional<Path> image, Path directory) throws IOException {
        return start(image, directory, WITH_HEAP_OPTION);
    }

    static KubernetesCluster start(Optional<Path> image, Path directory, String values) throws IOException {
        ControlPlane api = ControlPlane.startAudited();
        KubernetesClient client = api.client();
        Ground.install(client);
        TestKubelet.Builder workers = TestKubelet.on(client).ignoring(UnrelatedPod.LABEL);
        IntStream.range(0, UnrelatedNodes.WORKERS)
                .forEach(i -> workers.node(UnrelatedNodes.name(i), "zone-" + "abc".charAt(i)));
        TestKubelet kubelet = workers.start();
        RedisCluster servers = RedisCluster.on(client, kubelet)
                .namespace(NAMESPACE)
                .name("cache")
                .image(Population.IMAGE)
                .primaries(3)
                .replicasPerPrimary(1)
                .args("--save", "", "--cluster-node-timeout", "15000", "--repl-diskless-sync-delay", "0")
                .pods(KubernetesCluster::gatedAndAutomatic)
                .create();
        OperatorUnderTest operator = new OperatorUnderTest(api, client, values, image, directory);
        return new KubernetesCluster(api, client, kubelet, servers, operator);
    }

    private static Pod gatedAndAutomatic(Pod pod) {
        return new PodBuilder(pod)
                .editMetadata()
                .addToAnnotations("redis-maintenance.dev/automatic", "true")
                .endMetadata()
                .editSpec()
                .addNewReadinessGate("redis-maintenance.dev/in-service")
                .endSpec()
                .build();
    }

    EtcdCopies etcd() {
        return new EtcdCopies(api.etcd());
    }

    Maintenances maintenances() {
        return new Maintenances(client, NAMESPACE);
    }

    /** Starts a maintenance of the first worker (primary {@code cache-0}, replica {@code cache-5}) and waits for {@code Ready}. */
    void enter() {
        maintenances().on(MAINTENANCE, null, spec -> spec.setNodeName(UnrelatedNodes.name(0)));
        maintenances().awaitReady(MAINTENANCE, Reason.InMaintenance);
    }

    void leave() {
        maintenances().delete(MAINTENANCE);
        maintenances().awaitGone(MAINTENANCE);
    }

    Maintenance maintain() throws IOException {
        servers.awaitHealthy(Duration.ofSeconds(60));
        long listed = listedBytes();
        Instant begin = Instant.now();
        enter();
        leave();
        Instant end = Instant.now();
        int requests = operator.requests(begin, end).all().size();
        return new Maintenance(Duration.between(begin, end).toNanos() / 1e9, requests, listedBytes() - listed);
    }

    /**
     * Returns the bytes of all LIST responses so far, from the API server's metrics. During a measurement, they all go
     * to the operator, because nothing else lists objects.
     */
    long listedBytes() {
        return new PrometheusText(client.raw("/metrics")).sum("apiserver_response_sizes_sum", "verb=\"LIST\"");
    }

    /** The bytes of all watch events so far. */
    long watchedBytes() {
        return new PrometheusText(client.raw("/metrics")).sum("apiserver_watch_events_sizes_sum");
    }

    @Override
    public void close() {
        try (api;
                client;
                kubelet) {
            servers.close();
        }
    }
}
