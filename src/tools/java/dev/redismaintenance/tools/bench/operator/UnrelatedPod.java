package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Text;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The manifest of a web application's pod, which has about 10 KB of JSON once the API server has added defaults and managed fields. */
public final class UnrelatedPod {
    static final String LABEL = "example.com/unrelated";
    private static final String IMAGE = "localhost/shop/web:4.12.0";
    private static final String STARTED = "2026-01-01T00:00:00Z";
    private static final int VARIABLES = 28;
    /** A pending pod has almost no status, so it gets more environment variables to reach the size of a running pod. */
    private static final int VARIABLES_WITHOUT_STATUS = 40;

    private UnrelatedPod() {}

    /** Returns a pod for a real cluster. No scheduler handles it, and it has no owner, so it is not garbage collected. */
    public static Pod pending(String namespace, int number) {
        return manifest(namespace, number, VARIABLES_WITHOUT_STATUS)
                .editSpec()
                .withSchedulerName("none")
                .endSpec()
                .build();
    }

    /** Returns a pod of a ReplicaSet that is bound to this Kubernetes Node. */
    static Pod bound(String namespace, int number, int node) {
        return manifest(namespace, number, VARIABLES)
                .editMetadata()
                .addNewOwnerReference()
                .withApiVersion("apps/v1")
                .withKind("ReplicaSet")
                .withName("web-5d9c7b6f4")
                .withUid("00000000-0000-0000-0000-000000000002")
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .editSpec()
                .withNodeName(UnrelatedNodes.name(node))
                .endSpec()
                .build();
    }

    /** Returns the status that a kubelet reports for a running pod. */
    static PodStatus running(int number, int node) {
        return new PodStatusBuilder()
                .withPhase("Running")
                .withQosClass("Burstable")
                .withStartTime(STARTED)
                .withHostIP(UnrelatedNodes.address(node))
                .withPodIP(address(number))
                .withConditions(Stream.of(
                                "PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled")
                        .map(UnrelatedPod::condition)
                        .toList())
                .addNewContainerStatus()
                .withName("web")
                .withImage(IMAGE)
                .withImageID(IMAGE + "@sha256:" + "5e".repeat(32))
                .withContainerID("containerd://" + "c0".repeat(32))
                .withReady(true)
                .withStarted(true)
                .withRestartCount(0)
                .withNewState()
                .withNewRunning(STARTED)
                .endState()
                .endContainerStatus()
                .build();
    }

    /** The size of a pod as the API server sends it. */
    public static int bytes(KubernetesClient client, String namespace, int number) {
        return client.raw("/api/v1/namespaces/" + namespace + "/pods/" + name(number))
                .length();
    }

    /** All names have the same length, because {@link EtcdCopies} can replace a name only with one of equal length. */
    static String name(int number) {
        return Text.of("web-5d9c7b6f4-%06d", number);
    }

    /**
     * Returns a loopback address that no Redis server of the tests uses. All addresses have the same length, which
     * {@link EtcdCopies} needs to replace them.
     */
    static String address(int number) {
        return Text.of("127.%d.%d.%d", 2 + number / (150 * 150), 100 + number / 150 % 150, 100 + number % 150);
    }

    private static PodCondition condition(String type) {
        return new PodConditionBuilder()
                .withType(type)
                .withStatus("True")
                .withLastTransitionTime(STARTED)
                .build();
    }

    private static EnvVar variable(int number) {
        return new EnvVar(
                Text.of("SHOP_SERVICE_%02d_URL", number),
                Text.of("http://service-%02d.shop.svc:8080/api/v2", number),
                null);
    }

    private static PodBuilder manifest(String namespace, int number, int variables) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name(number))
                .withLabels(Map.of(
                        LABEL, "true", "app", "web", "app.kubernetes.io/name", "web", "pod-template-hash", "5d9c7b6f4"))
                .withAnnotations(Map.of(
                        "prometheus.io/scrape",
                        "true",
                        "checksum/config",
                        "ab".repeat(32),
                        "example.com/log-rules",
                        "{\"type\":\"exclude\",\"pattern\":\"GET /healthz\"},".repeat(20)))
                .endMetadata()
                .withNewSpec()
                .withAutomountServiceAccountToken(false)
                .addNewVolume()
                .withName("config")
                .withNewConfigMap()
                .withName("web")
                .endConfigMap()
                .endVolume()
                .addNewContainer()
                .withName("web")
                .withImage(IMAGE)
                .withArgs("--config", "/etc/web/config.yaml")
                .addNewPort()
                .withName("http")
                .withContainerPort(8080)
                .endPort()
                .withEnv(IntStream.range(0, variables)
                        .mapToObj(UnrelatedPod::variable)
                        .toList())
                .withNewResources()
                .addToRequests("cpu", new Quantity("100m"))
                .addToLimits("memory", new Quantity("512Mi"))
                .endResources()
                .withNewReadinessProbe()
                .withNewHttpGet()
                .withPath("/healthz")
                .withNewPort("http")
                .endHttpGet()
                .endReadinessProbe()
                .addNewVolumeMount()
                .withName("config")
                .withMountPath("/etc/web")
                .endVolumeMount()
                .endContainer()
                .endSpec();
    }
}
