package dev.redismaintenance.kubernetes.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict.Kind;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the prediction of whether an evicted pod can run on another worker. cache-0 and cache-1 run on worker-1, and
 * the other workers are worker-2 and worker-3.
 */
class ReschedulingCheckTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final String ON_HOSTS =
            "labelSelector: {matchLabels: {app: cache}}, topologyKey: kubernetes.io/hostname";

    private final List<Node> nodes = new ArrayList<>(
            List.of(node("worker-1", "unschedulable: true"), node("worker-2", ""), node("worker-3", "")));
    private final List<Pod> pods = new ArrayList<>(List.of(pod("cache-1", "worker-1", "")));

    private static Node node(String name, String spec) {
        return node(name, spec, "True", "zone-" + name.charAt(name.length() - 1));
    }

    private static Node node(String name, String spec, String ready, String zone) {
        return YAML.unmarshal("""
                apiVersion: v1
                kind: Node
                metadata: {name: %s, labels: {kubernetes.io/hostname: %s, zone: %s, disks: '4'}}
                spec: {%s}
                status: {conditions: [{type: Ready, status: '%s'}]}
                """.formatted(name, name, zone, spec, ready), Node.class);
    }

    private static Pod pod(String name, String node, String spec) {
        return YAML.unmarshal("""
                apiVersion: v1
                kind: Pod
                metadata:
                  name: %s
                  namespace: shop
                  labels: {app: cache, revision: a}
                  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: cache, uid: 6c, controller: true}]
                spec: {nodeName: %s, %s}
                """.formatted(name, node, spec), Pod.class);
    }

    private static PersistentVolume volume(String affinity) {
        return YAML.unmarshal(
                "apiVersion: v1\nkind: PersistentVolume\nmetadata: {name: disk-7}\nspec: {" + affinity + "}",
                PersistentVolume.class);
    }

    private ReschedulingVerdict of(String spec) {
        return of(spec, Map.of());
    }

    private ReschedulingVerdict of(String spec, Map<String, PersistentVolume> volumes) {
        Pod pod = pod("cache-0", "worker-1", spec);
        List<Pod> all = new ArrayList<>(pods);
        all.add(pod);
        return new ReschedulingCheck(pod, nodes, all, volumes).verdict();
    }

    private void assertNowhere(String spec, String message) {
        assertEquals(new ReschedulingVerdict(Kind.NO_MACHINE, message), of(spec));
    }

    @Test
    void a_pod_that_requires_nothing_can_run_on_every_other_machine() {
        assertEquals(new ReschedulingVerdict(Kind.POSSIBLE, "pod cache-0 can run on worker-2, worker-3"), of(""));
    }

    private ReschedulingVerdict withNewNodes(String spec, Map<String, PersistentVolume> volumes) {
        List<Node> cached = nodes.stream().map(NodeReducer::of).toList();
        return new ReschedulingCheck(pod("cache-0", "worker-1", spec), cached, pods, volumes).verdictWithNewNodes();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodeSelector: {zone: zone-1} | true",
                "nodeSelector: {kubernetes.io/hostname: worker-1} | false",
                "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + ON_HOSTS
                        + "}]}} | true",
                "topologySpreadConstraints: [{whenUnsatisfiable: DoNotSchedule, maxSkew: 1, " + ON_HOSTS + "}] | true"
            })
    void a_new_machine_like_its_own_takes_a_pod_unless_the_pod_names_its_machine(String spec, boolean fits) {
        nodes.set(0, node("worker-1", "taints: [{key: karpenter.sh/disrupted, effect: NoSchedule}]"));
        pods.addAll(List.of(pod("cache-2", "worker-2", ""), pod("cache-3", "worker-3", "")));
        pods.addAll(List.of(pod("cache-4", "worker-2", ""), pod("cache-5", "worker-3", "")));
        assertEquals(fits, withNewNodes(spec, Map.of()).fitsNewMachine());
    }

    @ParameterizedTest
    @CsvSource({"zone, zone-1, true", "kubernetes.io/hostname, worker-1, false", "disks, 4, false"})
    void a_volume_of_a_zone_follows_to_a_new_machine_and_one_of_a_machine_does_not(
            String key, String value, boolean fits) {
        nodes.subList(1, 3).clear();
        PersistentVolume volume = volume(
                "nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: %s, operator: In, values: ['%s']}]}]}}"
                        .formatted(key, value));
        assertEquals(fits, withNewNodes("", Map.of("data-cache-0", volume)).fitsNewMachine());
    }

    @Test
    void a_pending_pod_waits_for_the_cordoned_machine_of_its_volume_also_while_that_reboots() {
        Pod pending = pod("cache-0", "null", "");
        Map<String, PersistentVolume> local = Map.of(
                "data-cache-0",
                volume("nodeAffinity: {required: {nodeSelectorTerms: "
                        + "[{matchExpressions: [{key: zone, operator: In, values: [zone-1]}]}]}}"));
        nodes.set(0, node("worker-1", "unschedulable: true", "Unknown", "zone-1"));
        assertEquals(List.of("worker-1"), new ReschedulingCheck(pending, nodes, pods, local).awaitedWorkers());
        assertEquals(List.of(), new ReschedulingCheck(pending, nodes, pods, Map.of()).awaitedWorkers());

        nodes.set(0, node("worker-1", "", "Unknown", "zone-1"));
        assertEquals(List.of(), new ReschedulingCheck(pending, nodes, pods, local).awaitedWorkers());
    }

    @Test
    void the_own_machine_counts_as_cordoned_before_its_drain_has_begun() {
        nodes.set(0, node("worker-1", ""));
        List.of(2, 3, 4, 5).forEach(i -> pods.add(pod("cache-" + i, "worker-" + (2 + i % 2), "")));

        assertTrue(
                of("topologySpreadConstraints: [{whenUnsatisfiable: DoNotSchedule, maxSkew: 1, nodeTaintsPolicy: Honor, "
                                + ON_HOSTS + "}]")
                        .possible());
    }

    @Test
    void an_autoscaler_shows_by_its_taints_or_labels() {
        assertFalse(withNewNodes("", Map.of()).autoscaled());
        nodes.set(
                1, node("worker-2", "taints: [{key: DeletionCandidateOfClusterAutoscaler, effect: PreferNoSchedule}]"));
        assertTrue(withNewNodes("", Map.of()).autoscaled());
        nodes.remove(1);
        nodes.get(0).getMetadata().getLabels().put("karpenter.sh/nodepool", "default");
        assertTrue(withNewNodes("", Map.of()).autoscaled());
    }

    @Test
    void a_pod_that_nothing_would_recreate_stays() {
        Pod bare = pod("cache-0", "worker-1", "");
        bare.getMetadata().setOwnerReferences(List.of());
        ReschedulingVerdict answer = new ReschedulingCheck(bare, nodes, pods, Map.of()).verdict();
        assertEquals(Kind.NO_MACHINE, answer.kind());
        assertTrue(answer.message().contains("no controller"), answer::message);
    }

    @Test
    void of_machines_that_are_only_cordoned_it_says_so() {
        nodes.set(
                1,
                node(
                        "worker-2",
                        "unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]"));
        assertEquals("pod cache-0 can run on worker-3", of("").message());
        nodes.set(2, node("worker-3", "unschedulable: true"));
        assertNowhere(
                "",
                "pod cache-0 can run on no other worker, because every other worker is cordoned: worker-2, worker-3; "
                        + "uncordon one of them");
        assertEquals(
                Kind.POSSIBLE,
                of("tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}]")
                        .kind());
    }

    @Test
    void each_machine_is_listed_with_its_obstacle() {
        nodes.set(1, node("worker-2", "unschedulable: true"));
        nodes.set(2, node("worker-3", "unschedulable: true", "Unknown", "zone-3"));
        assertNowhere(
                "",
                "no other worker can take pod cache-0: worker-3 (not ready), worker-2 (cordoned); uncordon worker-2");
        nodes.remove(1);
        assertNowhere("", "no other worker can take pod cache-0: worker-3 (not ready); add one that can");
        nodes.remove(1);
        assertNowhere("", "there is no other worker that pod cache-0 could run on; add one");
    }

    @Test
    void a_long_list_of_machines_is_abbreviated() {
        for (int i = 4; i <= 9; i++) {
            nodes.add(node("worker-" + i, ""));
        }
        assertEquals(
                "pod cache-0 can run on worker-2, worker-3, worker-4, worker-5, worker-6 and 3 more", of("").message());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "| false",
                "{key: team, value: a} | true",
                "{key: team, operator: Equal, value: b} | false",
                "{key: team, operator: Exists} | true",
                "{operator: Exists} | true",
                "{key: team, operator: Exists, effect: NoExecute} | false",
                "{key: other, operator: Exists} | false"
            })
    void a_taint_has_to_be_tolerated(String toleration, boolean possible) {
        nodes.remove(2);
        nodes.set(
                1,
                node(
                        "worker-2",
                        "taints: [{key: team, value: a, effect: NoSchedule}, {key: slow, effect: PreferNoSchedule}]"));
        ReschedulingVerdict answer = of("tolerations: [" + (toleration == null ? "" : toleration) + "]");
        assertEquals(
                possible
                        ? "pod cache-0 can run on worker-2"
                        : "no other worker can take pod cache-0: worker-2 (with "
                                + "a taint that the pod does not tolerate); add one that "
                                + "can",
                answer.message());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{key: zone, operator: In, values: [zone-2]} | true",
                "{key: zone, operator: In, values: [zone-1]} | false",
                "{key: zone, operator: NotIn, values: [zone-2]} | false",
                "{key: gpu, operator: NotIn, values: [a]} | true",
                "{key: gpu, operator: Exists} | false",
                "{key: zone, operator: Exists} | true",
                "{key: gpu, operator: DoesNotExist} | true",
                "{key: disks, operator: Gt, values: ['3']} | true",
                "{key: disks, operator: Gt, values: ['4']} | false",
                "{key: disks, operator: Lt, values: ['5']} | true",
                "{key: zone, operator: Lt, values: ['5']} | false"
            })
    void required_node_affinity_has_to_match(String expression, boolean possible) {
        nodes.remove(2);
        String affinity =
                "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [%s]}}}";
        assertEquals(
                possible ? Kind.POSSIBLE : Kind.NO_MACHINE,
                of(affinity.formatted("{matchExpressions: [" + expression + "]}"))
                        .kind());
        assertEquals(
                Kind.POSSIBLE,
                of(affinity.formatted("{matchExpressions: [" + expression
                                + "]}, {matchExpressions: [{key: zone, operator: Exists}]}"))
                        .kind());
    }

    @Test
    void a_pod_for_one_named_machine_and_one_with_a_node_selector_that_no_other_has_stay() {
        String excluded =
                "no other worker can take pod cache-0: worker-2, worker-3 (excluded by the pod's nodeSelector or node "
                        + "affinity); add one that can";
        assertNowhere(
                "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: "
                        + "[{matchFields: [{key: metadata.name, operator: In, values: [worker-1]}]}]}}}",
                excluded);
        assertNowhere("nodeSelector: {zone: zone-1}", excluded);
        assertEquals(
                "pod cache-0 can run on worker-2",
                of("nodeSelector: {zone: zone-2}").message());
    }

    @Test
    void what_is_only_preferred_excludes_nothing() {
        assertEquals(
                Kind.POSSIBLE,
                of("affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, "
                                + "preference: "
                                + "{matchExpressions: [{key: gpu, operator: Exists}]}}]}}, topologySpreadConstraints: "
                                + "[{maxSkew: 1, whenUnsatisfiable: "
                                + "ScheduleAnyway, "
                                + "topologyKey: gpu, labelSelector: {}}]")
                        .kind());
    }

    @Test
    void a_machine_with_a_pod_that_it_must_not_share_with_is_excluded_from_either_side() {
        String apart =
                "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + ON_HOSTS + "}]}}";
        pods.add(pod("cache-2", "worker-2", ""));
        assertEquals("pod cache-0 can run on worker-3", of(apart).message());
        pods.add(pod("cache-3", "worker-3", apart));
        assertEquals("pod cache-0 can run on worker-2", of("").message());
        assertNowhere(
                apart,
                "no other worker can take pod cache-0: worker-2, worker-3 (excluded by required pod anti-affinity); "
                        + "add one that can");
    }

    @Test
    void a_pod_that_ends_or_has_another_label_or_is_not_meant_is_no_obstacle() {
        String apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{%s}]}}";
        nodes.remove(2);
        pods.add(pod("cache-2", "worker-2", ""));
        assertEquals(Kind.NO_MACHINE, of(apart.formatted(ON_HOSTS)).kind());
        assertEquals(
                Kind.NO_MACHINE,
                of(apart.formatted(ON_HOSTS + ", namespaces: [shop]")).kind());
        assertEquals(
                Kind.NO_MACHINE,
                of(apart.formatted(ON_HOSTS + ", namespaceSelector: {}")).kind());
        assertEquals(
                Kind.POSSIBLE,
                of(apart.formatted(ON_HOSTS + ", namespaces: [bank]")).kind());
        assertEquals(
                Kind.POSSIBLE,
                of(apart.formatted("labelSelector: {matchExpressions: [{key: app, operator: NotIn, values: [cache]}]}, "
                                + "topologyKey: kubernetes.io/hostname"))
                        .kind());
        pods.get(1).getMetadata().setDeletionTimestamp("2026-12-01T00:00:00Z");
        assertEquals(Kind.POSSIBLE, of(apart.formatted(ON_HOSTS)).kind());
    }

    /**
     * A topology spread constraint also includes cordoned workers. So the pod that stays on worker-1 after the eviction
     * affects where the evicted pod can run.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "maxSkew: 1 | false",
                "maxSkew: 2 | true",
                "maxSkew: 1, nodeTaintsPolicy: Honor | true",
                "maxSkew: 2, minDomains: 4 | false",
                "maxSkew: 1, matchLabelKeys: [revision] | false"
            })
    void pods_that_have_to_be_spread_evenly_may_keep_it_where_it_is(String constraint, boolean possible) {
        pods.addAll(List.of(
                pod("cache-2", "worker-2", ""),
                pod("cache-3", "worker-2", ""),
                pod("cache-4", "worker-3", ""),
                pod("cache-5", "worker-3", "")));
        assertEquals(
                possible
                        ? "pod cache-0 can run on worker-2, worker-3"
                        : "no other worker can take pod cache-0: worker-2, worker-3 "
                                + "(excluded by the pod's topology spread constraints); add one that can",
                of("topologySpreadConstraints: [{whenUnsatisfiable: DoNotSchedule, " + ON_HOSTS + ", " + constraint
                                + "}]")
                        .message());
    }

    @ParameterizedTest
    @ValueSource(strings = {"worker-1", "worker-1, worker-9"})
    void a_volume_that_no_other_machine_reaches_binds_its_pod(String hosts) {
        String affinity =
                "nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, "
                        + "values: [%s]}]}]}}";
        assertEquals(
                new ReschedulingVerdict(
                        Kind.VOLUME_BOUND,
                        "pod cache-0 is bound to its worker by the volume disk-7 of its claim data-cache-0; "
                                + "add a replica or an empty node on another worker"),
                of("", Map.of("data-cache-0", volume(affinity.formatted(hosts)))));
        assertEquals(
                "pod cache-0 can run on worker-3",
                of("", Map.of("data-cache-0", volume(affinity.formatted("worker-1, worker-3"))))
                        .message());
        assertEquals(
                Kind.POSSIBLE,
                of("", Map.of("data-cache-0", volume("hostPath: {path: /data}")))
                        .kind());
    }
}
