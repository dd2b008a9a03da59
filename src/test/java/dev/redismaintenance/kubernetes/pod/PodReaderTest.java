package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.kubernetes.node.SharedNodes;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Is a pod ready that is out of service because we say so? */
class PodReaderTest {
    private static final String OTHER = "load-balancer.example/registered";

    @Test
    void out_of_service_is_no_fault_of_the_pod() {
        PodFacts pod = pod(List.of(PodReader.IN_SERVICE), "ContainersReady=True", "Ready=False", PodReader.IN_SERVICE + "=False");
        assertTrue(pod.ready());
        assertEquals(InServiceGate.OUT_OF_SERVICE, pod.inService());
    }

    @Test
    void the_kubelet_has_not_noticed_yet_that_it_is_in_service_again() {
        PodFacts pod = pod(List.of(PodReader.IN_SERVICE), "ContainersReady=True", "Ready=False", PodReader.IN_SERVICE + "=True");
        assertTrue(pod.ready());
        assertEquals(InServiceGate.IN_SERVICE, pod.inService());
    }

    @Test
    void a_pod_with_the_gate_whose_server_is_not_ready_is_not_ready() {
        assertFalse(pod(List.of(PodReader.IN_SERVICE), "ContainersReady=False", "Ready=False", PodReader.IN_SERVICE + "=True").ready());
    }

    @Test
    void the_gates_of_others_count() {
        assertFalse(pod(List.of(PodReader.IN_SERVICE, OTHER), "ContainersReady=True", "Ready=False", PodReader.IN_SERVICE + "=False", OTHER + "=False").ready());
        assertTrue(pod(List.of(PodReader.IN_SERVICE, OTHER), "ContainersReady=True", "Ready=False", PodReader.IN_SERVICE + "=False", OTHER + "=True").ready());
    }

    @Test
    void a_gate_that_nobody_has_spoken_of_is_not_set() {
        assertEquals(InServiceGate.NOT_SET, pod(List.of(PodReader.IN_SERVICE), "Ready=False").inService());
    }

    @Test
    void without_the_gate_its_condition_means_nothing_and_Ready_decides() {
        PodFacts ready = pod(List.of(OTHER), "ContainersReady=True", "Ready=True", PodReader.IN_SERVICE + "=False");
        assertTrue(ready.ready());
        assertEquals(InServiceGate.NOT_DECLARED, ready.inService());
        assertFalse(pod(List.of(OTHER), "ContainersReady=True", "Ready=False").ready());
    }

    @Test
    void a_pod_is_at_each_of_its_addresses_and_only_its_controller_counts_as_its_owner() {
        PodFacts pod = read(new PodBuilder().withNewMetadata().withName("cache-0")
                .addNewOwnerReference().withApiVersion("v1").withKind("Other").withName("other").endOwnerReference()
                .addNewOwnerReference().withApiVersion("apps/v1").withKind("StatefulSet").withName("cache").withController(true).endOwnerReference().endMetadata()
                .withNewSpec().addNewContainer().withName("server").withArgs("--port", "6380").endContainer().endSpec()
                .withNewStatus().withPodIP("10.0.0.1").addNewPodIP("10.0.0.1").addNewPodIP("fd00::1").endStatus().build(), Map.of());
        assertTrue(pod.at("10.0.0.1") && pod.at("fd00::1"));
        assertFalse(pod.at("10.0.0.2"));
        assertEquals(Optional.of(new Reach.Controller("StatefulSet", "cache", true)), pod.reach().controller());
        assertEquals(Optional.of(6380), pod.reach().listening().port());
        assertFalse(read(new PodBuilder().withNewMetadata().withName("cache-0").addNewOwnerReference().withApiVersion("apps.kruise.io/v1")
                .withKind("StatefulSet").withName("cache").withController(true).endOwnerReference().endMetadata().withNewSpec().endSpec().build(), Map.of())
                .reach().controller().orElseThrow().statefulSet());
    }

    @Test
    void a_pod_that_has_its_machines_addresses_is_known_for_it() {
        assertTrue(read(new PodBuilder().withNewMetadata().withName("agent").endMetadata().withNewSpec().withHostNetwork(true).endSpec().build(), Map.of()).reach().ofMachine());
        assertFalse(pod(List.of()).reach().ofMachine());
    }

    @Test
    void the_revision_is_told_by_the_label_and_the_controller_that_set_it() {
        PodFacts pod = read(new PodBuilder().withNewMetadata().withName("cache-0").withLabels(Map.of("controller-revision-hash", "cache-5d9"))
                .addNewOwnerReference().withKind("Cache").withName("big").endOwnerReference()
                .addNewOwnerReference().withKind("StatefulSet").withName("cache").withController(true).endOwnerReference().endMetadata()
                .withNewSpec().endSpec().build(), Map.of());
        assertEquals(Optional.of(new Revision("StatefulSet cache", "cache-5d9")), pod.revision());
    }

    @Test
    void a_pod_without_owner_or_without_the_label_has_no_revision() {
        assertEquals(Optional.empty(), read(new PodBuilder().withNewMetadata().withName("cache-0")
                .withLabels(Map.of("controller-revision-hash", "cache-5d9")).endMetadata().withNewSpec().endSpec().build(), Map.of()).revision());
        assertEquals(Optional.empty(), pod(List.of()).revision());
    }

    private static PodFacts pod(List<String> gates, String... conditions) {
        List<PodCondition> list = Arrays.stream(conditions).map(c -> c.split("="))
                .map(c -> new PodConditionBuilder().withType(c[0]).withStatus(c[1]).build()).toList();
        return read(new PodBuilder().withNewMetadata().withName("cache-0").endMetadata()
                .withNewSpec().withReadinessGates(gates.stream().map(PodReadinessGate::new).toList()).endSpec()
                .withNewStatus().withPhase("Running").withConditions(list).endStatus().build(), Map.of());
    }

    @Test
    void only_the_container_of_the_server_says_since_when_it_runs() {
        Pod pod = new PodBuilder().withNewMetadata().withName("cache-0").endMetadata().withNewSpec()
                .addNewContainer().withName("server").withArgs("valkey-server").endContainer()
                .addNewContainer().withName("exporter").endContainer().endSpec().withNewStatus()
                .addNewContainerStatus().withName("server").withNewState().withNewRunning("2026-11-26T12:05:00Z").endState()
                .endContainerStatus()
                .addNewContainerStatus().withName("exporter").withNewState().withNewRunning("2026-11-26T12:00:00Z").endState()
                .endContainerStatus().endStatus().build();
        assertEquals(Optional.of(Instant.parse("2026-11-26T12:05:00Z")), read(pod, Map.of()).reach().started());
        pod.getStatus().getContainerStatuses().get(0).getState().setRunning(null);
        assertEquals(Optional.empty(), read(pod, Map.of()).reach().started());
    }

    @Test
    void why_a_server_does_not_run_is_told_as_its_status_has_it() {
        Pod pod = new PodBuilder().withNewMetadata().withName("cache-0").endMetadata().withNewSpec().endSpec().withNewStatus()
                .addNewContainerStatus().withName("server").withNewState().withNewWaiting("no such image", "ImagePullBackOff").endState()
                .endContainerStatus().endStatus().build();
        assertEquals(Optional.of("container server waits: ImagePullBackOff, no such image"), read(pod, Map.of()).reach().standstill());
    }

    /** As the kubelet tells it, the server's container first, then the one beside it. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', value = {
        "all is well                               | Running | ready    | ready         | true  | true  |",
        "the other's image cannot be had           | Pending | ready    | never started | true  | true  | metrics",
        "the other ends again and again            | Running | ready    | crashing      | true  | true  | metrics",
        "the other runs and is not ready           | Running | ready    | unready       | true  | true  | metrics",
        "the server's image cannot be had          | Pending | never started | ready    | false | false |",
        "the server ends again and again           | Running | crashing | ready         | true  | false |",
        "the server runs and is not ready          | Running | unready  | ready         | true  | false |",
        "neither is ready                          | Running | unready  | crashing      | true  | false |",
        "init containers are at work               | Pending | never started | never started | false | false |",
        "it was evicted                            | Failed  | ended    | ended         | false | false |"})
    void the_servers_container_counts_and_not_the_whole_pod(String what, String phase, String server, String other, boolean running,
            boolean ready, String named) {
        Pod pod = new PodBuilder().withNewMetadata().withName("cache-0").endMetadata()
                .withNewSpec().withContainers(container("server", "valkey:9.1", ""), container("metrics", "x/exporter:1", "")).endSpec()
                .withNewStatus().withPhase(phase).withContainerStatuses(status("server", server), status("metrics", other))
                .withConditions(conditions(server.equals("ready") && other.equals("ready"))).endStatus().build();
        PodFacts seen = read(pod, Map.of());
        assertEquals(running, seen.running());
        assertEquals(ready, seen.ready());
        assertEquals(named == null ? List.of() : List.of(named), seen.sideCars());
    }

    @Test
    void an_init_container_that_goes_on_beside_the_server_is_a_side_car_and_one_that_has_ended_is_none() {
        Container goesOn = new ContainerBuilder(container("proxy", "x/proxy:1", "")).withRestartPolicy("Always").build();
        Pod pod = new PodBuilder().withNewMetadata().withName("cache-0").endMetadata()
                .withNewSpec().withInitContainers(goesOn, container("prepare", "x/prepare:1", ""))
                .withContainers(container("server", "x/y:1", "")).endSpec()
                .withNewStatus().withPhase("Running").withContainerStatuses(status("server", "ready")).withConditions(conditions(false))
                .withInitContainerStatuses(status("proxy", "crashing"), status("prepare", "ended")).endStatus().build();
        assertTrue(read(pod, Map.of()).ready());
        assertEquals(List.of("proxy"), read(pod, Map.of()).sideCars());
    }

    /** The Kubernetes Node does not report any more, or a load balancer has not taken the pod in. */
    @Test
    void what_is_not_for_a_containers_sake_keeps_a_pod_from_being_ready() {
        Pod lost = new PodBuilder().withNewMetadata().withName("cache-0").endMetadata()
                .withNewSpec().withContainers(container("server", "valkey:9.1", "")).endSpec()
                .withNewStatus().withPhase("Running").withContainerStatuses(status("server", "ready")).withConditions(conditions(false))
                .endStatus().build();
        assertFalse(read(lost, Map.of()).ready());
        Pod gated = new PodBuilder(lost).editSpec().addNewReadinessGate(OTHER)
                .addToContainers(container("metrics", "x/exporter:1", "")).endSpec()
                .editStatus().addToContainerStatuses(status("metrics", "crashing")).endStatus().build();
        assertFalse(read(gated, Map.of()).ready());
    }

    @Test
    void a_Deployment_is_what_stays_of_its_pods_controllers() {
        Pod pod = new PodBuilder().withNewMetadata().withName("cache-7d9-abcde").addToLabels("pod-template-hash", "7d9")
                .addNewOwnerReference().withApiVersion("apps/v1").withKind("ReplicaSet").withName("cache-7d9").withController(true)
                .endOwnerReference().endMetadata().withNewSpec().endSpec().build();
        assertEquals("Deployment cache", read(pod, Map.of()).reach().controller().orElseThrow().toString());
        pod.getMetadata().setLabels(Map.of());
        assertEquals("ReplicaSet cache-7d9", read(pod, Map.of()).reach().controller().orElseThrow().toString());
    }

    private static List<PodCondition> conditions(boolean ready) {
        return Stream.of("ContainersReady", "Ready")
                .map(type -> new PodConditionBuilder().withType(type).withStatus(ready ? "True" : "False").build()).toList();
    }

    private static ContainerStatus status(String name, String how) {
        ContainerStatusBuilder status = new ContainerStatusBuilder().withName(name).withReady(how.equals("ready"))
                .withContainerID(how.equals("never started") ? "" : "containerd://1");
        return switch (how) {
            case "never started" -> status.withNewState().withNewWaiting("", "ImagePullBackOff").endState().build();
            case "crashing" -> status.withNewState().withNewWaiting("", "CrashLoopBackOff").endState().build();
            case "ended" -> status.withReady(true).withNewState().withNewTerminated().withExitCode(0).endTerminated().endState().build();
            default -> status.withNewState().withNewRunning("2026-11-26T12:00:00Z").endState().build();
        };
    }

    @Test
    void the_memory_limit_is_that_of_the_server_and_not_of_what_runs_beside_it() {
        assertEquals(512L << 20, limit(container("cache", "valkey/valkey:9.1", "512Mi"), container("istio-proxy", "istio/proxyv2:1.27", "1Gi")));
        assertEquals(0, limit(container("cache", "valkey/valkey:9.1", ""), container("exporter", "oliver006/redis_exporter:v1", "64Mi")));
    }

    @Test
    void where_it_is_not_known_which_container_is_the_server_the_biggest_limit_counts() {
        assertEquals(512L << 20, limit(container("cache", "example/cache:1", "512Mi"), container("agent", "example/agent:1", "64Mi")));
        assertEquals(0, limit(container("cache", "example/cache:1", ""), container("agent", "example/agent:1", "")));
    }

    private static long limit(Container... containers) {
        return read(new PodBuilder().withNewMetadata().withName("cache-0").endMetadata().withNewSpec().withContainers(containers).endSpec().build(), Map.of()).memoryLimit();
    }

    private static Container container(String name, String image, String limit) {
        return new ContainerBuilder().withName(name).withImage(image).withNewResources()
                .withLimits(limit.isEmpty() ? Map.of() : Map.of("memory", new Quantity(limit))).endResources().build();
    }

    private static PodFacts read(Pod whole, Map<String, SharedNodes.Facts> nodes) {
        PodFacts facts = PodReader.read(whole);
        return facts.kubernetesNode().map(nodes::get).map(node -> facts.onNode(node.zone(), node.cordoned())).orElse(facts);
    }
}
