package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.EvictionResult.Answer;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Evicts and deletes pods on a real API server, with the chart's permissions. The pods run no server, because their Node has no kubelet.
 */
@Core
class PodEvictionIT {
    private static final String NOBODYS = "nobodys";

    private static Ground ground;
    private static Kubernetes kubernetes;

    @BeforeAll
    static void begin() {
        ground = new Ground();
        kubernetes = new Fabric8Kubernetes(ground.account());
    }

    @AfterAll
    static void end() {
        ground.client.pods().inNamespace(ground.namespace).withGracePeriod(0).delete();
        ground.close();
    }

    /** Creates a pod that is running and Ready, because a PodDisruptionBudget counts only such pods as healthy. */
    private static Pod pod(String name) {
        ground.client
                .resource(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName(name)
                        .addToLabels("app", name)
                        .addNewOwnerReference()
                        .withApiVersion("apps/v1")
                        .withKind("StatefulSet")
                        .withName("cache")
                        .withUid("00000000-0000-0000-0000-000000000001")
                        .withController(true)
                        .endOwnerReference()
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName(NOBODYS)
                        .withTerminationGracePeriodSeconds(0L)
                        .addNewContainer()
                        .withName("server")
                        .withImage("none")
                        .endContainer()
                        .addNewVolume()
                        .withName("data")
                        .withNewPersistentVolumeClaim("data-" + name, false)
                        .endVolume()
                        .endSpec()
                        .build())
                .create();
        return ground.client
                .pods()
                .inNamespace(ground.namespace)
                .withName(name)
                .editStatus(p -> new PodBuilder(p)
                        .withNewStatus()
                        .withPhase("Running")
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus("True")
                        .endCondition()
                        .endStatus()
                        .build());
    }

    /** The test writes the budget's status, because no controller does. */
    private static void budget(String name, String app, int allowed) {
        ground.client
                .resource("""
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: {name: %s, namespace: %s}
                spec: {maxUnavailable: 1, selector: {matchLabels: {app: %s}}}
                """.formatted(name, ground.namespace, app))
                .forceConflicts()
                .serverSideApply();
        ground.client
                .policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(ground.namespace)
                .withName(name)
                .editStatus(b -> new PodDisruptionBudgetBuilder(b)
                        .withNewStatus()
                        .withObservedGeneration(b.getMetadata().getGeneration())
                        .withExpectedPods(2)
                        .withDesiredHealthy(1)
                        .withCurrentHealthy(1 + allowed)
                        .withDisruptionsAllowed(allowed)
                        .endStatus()
                        .build());
    }

    private static Pod now(String name) {
        return ground.client.pods().inNamespace(ground.namespace).withName(name).get();
    }

    private static EvictionResult evict(Pod pod) throws KubernetesException {
        return kubernetes.evict(
                ground.namespace, pod.getMetadata().getName(), pod.getMetadata().getUid());
    }

    @Test
    void a_pod_is_evicted_and_no_other_one_of_its_name() throws Exception {
        Pod old = pod("evicted");
        assertEquals(new EvictionResult(Answer.EVICTED, "pod evicted is evicted"), evict(old));
        assertNull(now("evicted"));
        assertEquals(Answer.ANOTHER_POD, evict(old).answer());
        pod("evicted");
        assertEquals(Answer.ANOTHER_POD, evict(old).answer());
        assertNotNull(now("evicted"));
    }

    @Test
    void a_budget_is_kept_and_named_and_the_refusal_is_not_waited_out() throws Exception {
        Pod pod = pod("kept");
        budget("keeps", "kept", 0);
        AtomicInteger requests = new AtomicInteger();
        Interceptor counter = new Interceptor() {
            @Override
            public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
                requests.incrementAndGet();
            }
        };
        try (KubernetesClient counted = ApiClients.builder()
                .withConfig(ground.accountConfig())
                .withHttpClientBuilderConsumer(b -> b.addOrReplaceInterceptor("counter", counter))
                .build()) {
            EvictionResult refused = new Fabric8Kubernetes(counted)
                    .evict(ground.namespace, "kept", pod.getMetadata().getUid());
            assertEquals(Answer.REFUSED_BY_BUDGET, refused.answer());
            assertEquals(
                    "pod kept may not be evicted now: The disruption budget keeps needs 1 healthy pods and has 1 currently",
                    refused.message());
            assertEquals(1, requests.get());
        }
        budget("keeps", "kept", 1);
        assertEquals(Answer.EVICTED, evict(pod).answer());
    }

    @Test
    void two_budgets_for_one_pod_refuse_as_well() throws Exception {
        Pod pod = pod("twice");
        budget("one", "twice", 1);
        budget("two", "twice", 1);
        EvictionResult refused = evict(pod);
        assertEquals(Answer.REFUSED_BY_BUDGET, refused.answer(), refused::message);
        assertTrue(refused.message().contains("more than one PodDisruptionBudget"), refused::message);
    }

    @Test
    void a_pod_is_deleted_whatever_a_budget_says_and_no_other_one_of_its_name() throws Exception {
        Pod old = pod("deleted");
        budget("asked-by-nobody", "deleted", 0);
        kubernetes.deletePod(ground.namespace, "deleted", old.getMetadata().getUid());
        assertNull(now("deleted"));
        kubernetes.deletePod(ground.namespace, "deleted", old.getMetadata().getUid());
        pod("deleted");
        kubernetes.deletePod(ground.namespace, "deleted", old.getMetadata().getUid());
        assertNotNull(now("deleted"));
    }

    @Test
    void where_a_pod_can_run_is_read_with_its_volumes() throws Exception {
        pod("free");
        assertEquals(
                new ReschedulingVerdict(
                        ReschedulingVerdict.Kind.POSSIBLE, "pod free can run on worker-1, worker-2, worker-3"),
                kubernetes.elsewhere(ground.namespace, "free"));
        String volume = "disk-" + ground.namespace;
        ground.client.resource("""
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: %s}
                spec:
                  capacity: {storage: 1Gi}
                  accessModes: [ReadWriteOnce]
                  local: {path: /data}
                  nodeAffinity:
                    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [nobodys]}]}]}
                """.formatted(volume)).create();
        ground.client.resource("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: data-free, namespace: %s}
                spec: {accessModes: [ReadWriteOnce], volumeName: %s, storageClassName: '', resources: {requests: {storage: 1Gi}}}
                """.formatted(ground.namespace, volume)).create();
        ReschedulingVerdict bound = kubernetes.elsewhere(ground.namespace, "free");
        assertEquals(ReschedulingVerdict.Kind.VOLUME_BOUND, bound.kind(), bound::message);
        assertTrue(bound.message().contains("the volume " + volume + " of its claim data-free"), bound::message);
        ground.client.persistentVolumes().withName(volume).delete();
    }

    @Test
    void what_keeps_a_pod_from_becoming_ready_is_read() throws Exception {
        pod("stuck");
        assertEquals(Optional.empty(), kubernetes.standstill(ground.namespace, "stuck"));
        assertEquals(Optional.empty(), kubernetes.standstill(ground.namespace, "there-is-none"));
        ground.client
                .pods()
                .inNamespace(ground.namespace)
                .withName("stuck")
                .editStatus(p -> new PodBuilder(p)
                        .editStatus()
                        .addNewContainerStatus()
                        .withName("server")
                        .withImage("none")
                        .withImageID("")
                        .withReady(false)
                        .withRestartCount(0)
                        .withNewState()
                        .withNewWaiting("no such image", "ErrImagePull")
                        .endState()
                        .endContainerStatus()
                        .endStatus()
                        .build());
        assertEquals(
                Optional.of("container server waits: ErrImagePull, no such image"),
                kubernetes.standstill(ground.namespace, "stuck"));
    }

    /**
     * By default, the chart allows no maintenance of a whole worker ({@code spec.nodeName}). It then grants no
     * permission to cordon a worker either.
     */
    @Test
    void without_nodeName_allowed_it_may_do_none_of_this_and_names_the_right_that_is_missing() throws Exception {
        Pod pod = pod("safe");
        String uid = pod.getMetadata().getUid();
        apply(
                Chart.objects(
                        ground.namespace,
                        "{watchNamespaces: [" + ground.namespace + "], userRoles: { create: false }, " + Chart.MANUAL
                                + "}"),
                false);
        try {
            Map<String, Executable> calls = Map.of(
                    "create pods/eviction",
                    () -> kubernetes.evict(ground.namespace, "safe", uid),
                    "delete pods",
                    () -> kubernetes.deletePod(ground.namespace, "safe", uid),
                    "get persistentvolumeclaims",
                    () -> kubernetes.elsewhere(ground.namespace, "safe"));
            calls.forEach((right, call) -> {
                KubernetesException e = assertThrows(KubernetesException.class, call);
                assertTrue(
                        e.forbidden()
                                && e.getMessage()
                                        .startsWith("the operator may not " + right + "; grant it in its Role"),
                        e::getMessage);
            });
            assertNull(now("safe").getMetadata().getDeletionTimestamp());
        } finally {
            apply(ground.rights(), true);
        }
    }

    /** Applies the roles, and waits until the API server enforces the changed permissions. */
    private static void apply(List<HasMetadata> rights, boolean may) {
        rights.stream()
                .filter(o -> o instanceof Role || o instanceof ClusterRole)
                .forEach(o -> ground.client.resource(o).forceConflicts().serverSideApply());
        Awaitility.await("delete pods " + may)
                .atMost(Duration.ofSeconds(20))
                .until(() -> Ground.may(ground.account(), "delete", "pods", Optional.of(ground.namespace)) == may);
    }
}
