package dev.redismaintenance.operator.protection;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ProtectedClusterApi;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.kubernetes.WebhookScope;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.client.Fabric8ProtectedClusterApi;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.metrics.Sample;
import dev.redismaintenance.operator.drains.AdmissionCheckRunner;
import dev.redismaintenance.operator.drains.EvictionAndUpdatePolicy;
import dev.redismaintenance.operator.drains.StopRequestRecorder;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.webhook.InstalledWebhook;
import dev.redismaintenance.webhook.Webhook;
import dev.redismaintenance.webhook.WebhookSettings;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what the checks of protected clusters read and write on a real API server, with the chart's objects and
 * permissions. The pods run no server.
 */
@Core
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProtectionApiIT {
    private static final String HOME = "home";
    private static final String CONFIGURATION = Chart.NAME + "-webhook";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final int port = InstalledWebhook.freePort();
    private final AtomicInteger namespaces = new AtomicInteger();
    private final List<Informers> started = new ArrayList<>();
    private ControlPlane server;
    private KubernetesClient admin;
    private KubernetesClient account;
    private Informers informers;
    private ProtectedClusterApi api;
    private String namespace;

    @BeforeAll
    void install() throws Exception {
        server = ControlPlane.start();
        admin = server.client();
        account = clientOf(Chart.NAME);
        admin.resource("apiVersion: v1\nkind: Namespace\nmetadata: {name: " + HOME + "}")
                .create();
        List<HasMetadata> chart = Chart.objects(HOME, """
                automatic:
                  enabled: true
                  webhook: { enabled: true, namespaceSelector: { matchExpressions: [{ key: outside, operator: DoesNotExist }] } }
                """);
        InstalledWebhook.onLoopback(chart, port);
        chart.forEach(object -> admin.resource(object).create());
        informers = watch(account);
        api = new Fabric8ProtectedClusterApi(account, informers, ExtraMetadata.NONE, Optional.of(CONFIGURATION));
        await().atMost(PATIENCE)
                .until(() -> informers.watching(Informers.Kind.PROTECTED_CLUSTERS, "") && informers.knowsOptIns(""));
    }

    @BeforeEach
    void createNamespace() {
        namespace = "cache-" + namespaces.incrementAndGet();
        admin.resource("apiVersion: v1\nkind: Namespace\nmetadata: {name: " + namespace + "}")
                .create();
        admin.resource("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}")
                .inNamespace(namespace)
                .create();
    }

    @AfterAll
    void stop() {
        started.forEach(Informers::stop);
        Stream.of(account, admin).filter(Objects::nonNull).forEach(KubernetesClient::close);
        Optional.ofNullable(server).ifPresent(ControlPlane::close);
    }

    private KubernetesClient clientOf(String serviceAccount) {
        return ApiClients.builder()
                .withConfig(new ConfigBuilder(server.config())
                        .withImpersonateUsername("system:serviceaccount:" + HOME + ":" + serviceAccount)
                        .build())
                .build();
    }

    private Informers watch(KubernetesClient client) throws InterruptedException {
        Informers all = new Informers(client, List.of(), true);
        all.watchNamespaces(client);
        all.watchProtectedClusters(client);
        started.add(all);
        all.start(List::of, (in, pod) -> {}, PATIENCE);
        return all;
    }

    private String createSet(String annotations) {
        return admin.resource("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: cache, annotations: {%s}}
                spec:
                  selector: {matchLabels: {app: cache}}
                  template: {metadata: {labels: {app: cache}}, spec: {containers: [{name: server, image: valkey}]}}
                """.formatted(annotations))
                .inNamespace(namespace)
                .create()
                .getMetadata()
                .getUid();
    }

    private void annotate(String value) {
        admin.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName("cache")
                .patch(PatchContext.of(PatchType.JSON_MERGE), optIn(value));
    }

    private static String owner(String uid) {
        return "[{\"apiVersion\":\"apps/v1\",\"kind\":\"StatefulSet\",\"name\":\"cache\",\"controller\":true,\"uid\":\""
                + uid + "\"}]";
    }

    private PodResource pod() {
        return admin.pods().inNamespace(namespace).withName("cache-0");
    }

    private void createProtectedPod() {
        String uid = createSet(AutomaticOptIn.ANNOTATION + ": 'true'");
        admin.resource("""
                apiVersion: v1
                kind: Pod
                metadata: {name: cache-0, labels: {app: cache}, ownerReferences: %s}
                spec: {nodeName: worker, containers: [{name: server, image: valkey}]}
                """.formatted(owner(uid))).inNamespace(namespace).create();
        pod().subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}], "containerStatuses": [{"name": "server",
                "image": "valkey", "imageID": "", "restartCount": 0, "ready": true, "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}}
                """);
        await().atMost(PATIENCE)
                .until(() -> new InformerPodsAndWorkers(informers)
                        .find(namespace, "cache-0")
                        .filter(PodFacts::ready)
                        .isPresent());
    }

    /**
     * Imitates a StatefulSet that is recreated without the operator's annotation while its pod keeps running. No
     * garbage collector or StatefulSet controller runs here, so the test changes the pod's owner itself.
     */
    private void recreateWithoutAnnotation() {
        pod().patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"ownerReferences\":null}}");
        admin.apps().statefulSets().inNamespace(namespace).withName("cache").delete();
        await().atMost(PATIENCE)
                .until(() -> informers.statefulSet(namespace, "cache").isEmpty() && !podHasController());
        InformerPodsAndWorkers source = new InformerPodsAndWorkers(informers);
        assertTrue(
                source.isKept(namespace, source.find(namespace, "cache-0").orElseThrow()),
                "an update of the orphan is held");
        assertEquals(Set.of("cache-0"), informers.optIns().optedInPods().get(namespace));
        pod().patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"ownerReferences\":" + owner(createSet("")) + "}}");
        await().atMost(PATIENCE).until(() -> api.workloads(namespace).get(0).inherited() && podHasController());
    }

    private boolean podHasController() {
        return informers
                .pods()
                .get(namespace, "cache-0")
                .orElseThrow()
                .reach()
                .controller()
                .isPresent();
    }

    private boolean isProtected(Informers by) {
        return new InformerPodsAndWorkers(by).find(namespace, "cache-0").isPresent();
    }

    private StoredProtectedCluster report() throws KubernetesException {
        StoredProtectedCluster old = api.reports(namespace).isEmpty()
                ? api.create(namespace, "cache")
                : api.reports(namespace).get(0);
        ProtectedClusterStatus status = new ProtectionStatus(old.status(), Instant.now())
                .of(new ProtectionStatus.Findings(
                        api.workloads(namespace),
                        Situation.NOTHING_SEEN.view(),
                        ConditionResult.of(ProtectionReason.HeldByWebhook),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        ConditionResult.of(ProtectionReason.AllSlotsServed),
                        Optional.empty(),
                        Optional.empty()));
        api.write(namespace, old, status);
        await().atMost(PATIENCE)
                .until(() -> api.reports(namespace).stream()
                        .anyMatch(stored -> stored.status().equals(Optional.of(status))));
        return old;
    }

    private DryRunEvictionResult.Answer probe() throws KubernetesException {
        return api.probe(namespace, "cache-0").answer();
    }

    @Test
    void the_probe_tells_whether_the_webhook_holds_the_pod_and_leaves_the_pod_unchanged() throws Exception {
        createProtectedPod();
        Pod before = pod().get();
        assertEquals(DryRunEvictionResult.Answer.NOT_HELD, probe());

        WebhookSettings settings = new WebhookSettings(
                HOME,
                CONFIGURATION,
                CONFIGURATION,
                CONFIGURATION,
                Optional.empty(),
                "127.0.0.1",
                port,
                WebhookSettings.Timing.DEFAULT);
        Kubernetes kubernetes = new Fabric8Kubernetes(account);
        Clock clock = Clock.systemUTC();
        EvictionAndUpdatePolicy policy = new EvictionAndUpdatePolicy(
                new InformerPodsAndWorkers(informers),
                kubernetes,
                new OperatorMemory(name -> null, clock),
                new StopRequestRecorder(
                        kubernetes, new InformerPodsAndWorkers(informers).freshWorkers(account), Runnable::run, clock),
                (inNamespace, pod, kind, deadline) -> Optional.of("no server runs"),
                new AdmissionCheckRunner(Runnable::run, clock),
                clock);
        try (Webhook webhook = Webhook.start(account, settings, policy, outcome -> {})) {
            await().atMost(PATIENCE)
                    .until(() -> webhook.health().ready() && probe() == DryRunEvictionResult.Answer.HELD_BY_WEBHOOK);
        }

        assertEquals(DryRunEvictionResult.Answer.NOT_HELD, probe());
        assertEquals(before, pod().get());
    }

    @Test
    void the_scope_follows_the_labels_of_the_namespace_and_is_undecided_for_who_cannot_read_them()
            throws KubernetesException {
        assertEquals(WebhookScope.SELECTED, api.webhookScope(namespace));
        admin.namespaces()
                .withName(namespace)
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"labels\":{\"outside\":\"yes\"}}}");
        assertEquals(WebhookScope.EXCLUDED, api.webhookScope(namespace));
        assertEquals(
                WebhookScope.NO_CONFIGURATION,
                new Fabric8ProtectedClusterApi(admin, informers, ExtraMetadata.NONE, Optional.of("missing"))
                        .webhookScope(namespace));

        grant(
                "narrow",
                "{apiGroups: [admissionregistration.k8s.io], resources: [validatingwebhookconfigurations], verbs: [get]}");
        try (KubernetesClient narrow = clientOf("narrow")) {
            ProtectedClusterApi limited =
                    new Fabric8ProtectedClusterApi(narrow, informers, ExtraMetadata.NONE, Optional.of(CONFIGURATION));
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> limited.webhookScope(namespace) == WebhookScope.UNDECIDED);
            assertEquals(WebhookScope.EXCLUDED, limited.webhookScope(HOME));
        }
    }

    private void grant(String serviceAccount, String rule) {
        admin.resourceList("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRole
                metadata: {name: %1$s}
                rules: [%2$s]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRoleBinding
                metadata: {name: %1$s}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %1$s}
                subjects: [{kind: ServiceAccount, name: %1$s, namespace: %3$s}]
                """.formatted(serviceAccount, rule, HOME)).create();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "minAvailable: 100% | redis-maintenance.dev/drainable | HELD_BY_CLOSED_BUDGET",
                "maxUnavailable: 0 | redis-maintenance.dev/drainable | HELD_BY_CLOSED_BUDGET",
                "maxUnavailable: 1 | redis-maintenance.dev/drainable | NOT_HELD",
                "maxUnavailable: 0 | other | NOT_HELD"
            })
    void only_the_closed_budget_counts_among_those_that_refuse(
            String amount, String label, DryRunEvictionResult.Answer expected) throws KubernetesException {
        createProtectedPod();
        HasMetadata budget = admin.resource("""
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: {name: serving}
                spec: {%s, selector: {matchExpressions: [{key: %s, operator: NotIn, values: ["true"]}]}}
                """.formatted(amount, label))
                .inNamespace(namespace)
                .create();
        admin.resource(budget).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"status": {"observedGeneration": 1, "disruptionsAllowed": 0, "currentHealthy": 1, "desiredHealthy": 1, "expectedPods": 1}}
                """);

        DryRunEvictionResult probe = api.probe(namespace, "cache-0");

        assertEquals(expected, probe.answer());
        assertTrue(probe.sentence().contains("disruption budget"), probe.sentence());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "matchLabels: {app: cache} | 1",
                "matchLabels: {app: other} | 0",
                "matchExpressions: [{key: redis-maintenance.dev/drainable, operator: DoesNotExist}] | 0"
            })
    void a_budget_counts_if_it_selects_a_pod_that_is_released(String selector, int expected)
            throws KubernetesException {
        createProtectedPod();
        HasMetadata budget =
                admin.resource("""
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: {name: cache}
                spec: {maxUnavailable: 1, selector: {%s}}
                """.formatted(selector)).inNamespace(namespace).create();
        admin.resource(budget).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"status": {"observedGeneration": 1, "disruptionsAllowed": 1, "currentHealthy": 6, "desiredHealthy": 5, "expectedPods": 6}}
                """);

        DisruptionBudget read = new DisruptionBudget(
                namespace,
                "cache",
                Set.of("cache-0"),
                false,
                Optional.of(new DisruptionBudget.Counts(6, 6, 5, 1, Optional.empty())),
                false,
                Optional.empty());
        assertEquals(Collections.nCopies(expected, read), new Fabric8Kubernetes(account, informers).budgets(namespace));
    }

    @Test
    void a_report_is_written_only_over_the_version_that_was_read() throws KubernetesException {
        createProtectedPod();
        StoredProtectedCluster outdated = report();
        ProtectedClusterStatus status = api.reports(namespace).get(0).status().orElseThrow();

        assertTrue(assertThrows(KubernetesException.class, () -> api.write(namespace, outdated, status))
                .conflict());
        assertTrue(assertThrows(KubernetesException.class, () -> api.create(namespace, "cache"))
                .conflict());
        api.delete(namespace, outdated);
        await().atMost(PATIENCE).until(() -> api.reports(namespace).isEmpty());
    }

    private void awaitRemoved(String... annotations) {
        await().atMost(PATIENCE)
                .until(() -> api.workloads(namespace).getFirst().removed().equals(List.of(annotations)));
    }

    @Test
    void a_protection_and_its_placement_outlast_their_annotations_also_for_a_new_operator() throws Exception {
        createProtectedPod();
        annotate("\"true\", \"" + PlacementMode.ANNOTATION + "\": \"repair\"");
        awaitPlacement("repair");
        report();
        annotate("null, \"" + PlacementMode.ANNOTATION + "\": null");
        awaitRemoved(AutomaticOptIn.ANNOTATION, PlacementMode.ANNOTATION);
        report();

        Informers restarted = watch(account);
        assertTrue(isProtected(restarted));
        assertEquals(Set.of("cache"), restarted.optIns().optedInStatefulSets().get(namespace));
        assertEquals(
                Optional.of("repair"),
                restarted.optIns().workloads(namespace).getFirst().placement());
        assertEquals(
                "True AnnotationRemoved",
                ProtectionStatus.find(api.reports(namespace).getFirst().status(), ProtectionStatus.PROTECTED)
                        .map(condition -> condition.status() + " " + condition.reason())
                        .orElseThrow());

        annotate("null, \"" + PlacementMode.ANNOTATION + "\": \"keep\"");
        awaitRemoved(AutomaticOptIn.ANNOTATION);
        awaitPlacement("keep");
        annotate("\"false\"");
        await().atMost(PATIENCE).until(() -> !isProtected(informers));
        assertEquals(List.of(), api.workloads(namespace));
    }

    private void annotateNamespace(String value) {
        admin.namespaces().withName(namespace).patch(PatchContext.of(PatchType.JSON_MERGE), optIn(value));
    }

    private static String optIn(String value) {
        return "{\"metadata\":{\"annotations\":{\"" + AutomaticOptIn.ANNOTATION + "\":" + value + "}}}";
    }

    private void createServer(String name, String kind, String annotations) {
        admin.resource("""
                apiVersion: v1
                kind: Pod
                metadata:
                  name: %s
                  annotations: {%s}
                  ownerReferences: [{apiVersion: apps/v1, kind: %s, name: cache, uid: x, controller: true}]
                spec: {containers: [{name: server, image: valkey, command: [valkey-server]}]}
                """.formatted(name, annotations, kind))
                .inNamespace(namespace)
                .create();
        await().atMost(PATIENCE)
                .until(() -> informers.pods().get(namespace, name).isPresent());
    }

    @ParameterizedTest
    @CsvSource({"true, namespace", "true, set", "false, set"})
    void a_protection_by_the_namespace_lasts_until_an_annotation_says_false(boolean removed, String where)
            throws KubernetesException {
        createSet("");
        createServer("cache-0", "StatefulSet", "");
        annotateNamespace("\"true\"");
        await().atMost(PATIENCE).until(() -> isProtected(informers));
        report();
        if (removed) {
            annotateNamespace("null");
            awaitRemoved(AutomaticOptIn.ANNOTATION);
        }
        assertTrue(isProtected(informers));

        if (where.equals("set")) {
            annotate("\"false\"");
        } else {
            annotateNamespace("\"false\"");
        }
        await().atMost(PATIENCE).until(() -> !isProtected(informers));
    }

    @Test
    void the_pods_of_another_controller_stay_protected_until_their_annotation_says_false() throws KubernetesException {
        createServer("cache-0", "ReplicaSet", AutomaticOptIn.ANNOTATION + ": 'true'");
        report();
        pod().patch(PatchContext.of(PatchType.JSON_MERGE), optIn("null"));
        awaitRemoved(AutomaticOptIn.ANNOTATION);
        assertEquals(Set.of("cache-0"), informers.optIns().optedInPods().get(namespace));

        pod().patch(PatchContext.of(PatchType.JSON_MERGE), optIn("\"false\""));
        await().atMost(PATIENCE).until(() -> !isProtected(informers));
    }

    @Test
    void a_pod_cannot_get_a_stateful_set_recorded_by_naming_it_as_its_owner() {
        createSet("");
        await().atMost(PATIENCE)
                .until(() -> informers.statefulSet(namespace, "cache").isPresent());
        createServer("web", "StatefulSet", AutomaticOptIn.ANNOTATION + ": 'true'");

        assertEquals(List.of(), api.workloads(namespace));
    }

    @Test
    void a_pod_cannot_get_another_kind_of_workload_recorded_by_naming_it_as_its_owner() {
        createServer("cache-x7k2p", "DaemonSet", "");
        createServer("web", "DaemonSet", AutomaticOptIn.ANNOTATION + ": 'true'");

        assertEquals(List.of(), api.workloads(namespace));
    }

    @Test
    void a_recreated_statefulset_stays_protected_also_for_a_new_operator_until_it_says_false() throws Exception {
        createProtectedPod();
        report();
        recreateWithoutAnnotation();
        report();

        assertTrue(isProtected(watch(account)));
        assertEquals(Set.of("cache"), informers.optIns().optedInStatefulSets().get(namespace));
        assertTrue(new Fabric8Kubernetes(account, informers)
                .hasOptedIn(
                        namespace, informers.pods().get(namespace, "cache-0").orElseThrow()));
        annotate("\"false\"");
        await().atMost(PATIENCE).until(() -> !isProtected(informers));
    }

    @Test
    void a_recreated_statefulset_that_says_true_is_like_any_other() throws KubernetesException {
        createProtectedPod();
        report();
        recreateWithoutAnnotation();
        annotate("\"true\"");
        await().atMost(PATIENCE).until(() -> !api.workloads(namespace).get(0).inherited());
        report();

        annotate("null");
        awaitRemoved(AutomaticOptIn.ANNOTATION);
        assertFalse(api.workloads(namespace).getFirst().inherited());
    }

    @Test
    void a_statefulset_that_is_deleted_with_its_pods_leaves_nothing_to_inherit() throws KubernetesException {
        createProtectedPod();
        report();
        admin.apps().statefulSets().inNamespace(namespace).withName("cache").delete();
        pod().delete();
        createSet("");

        await().atMost(PATIENCE).until(() -> api.workloads(namespace).isEmpty());
    }

    @Test
    void without_the_permission_for_reports_pods_are_protected_and_nothing_is_checked() throws InterruptedException {
        createProtectedPod();
        grant(
                "earlier",
                "{apiGroups: ['', apps], resources: [pods, configmaps, nodes, namespaces, statefulsets], verbs: [get, list, watch]}");
        try (KubernetesClient earlier = clientOf("earlier")) {
            Informers limited = watch(earlier);
            await().atMost(PATIENCE)
                    .until(() -> new InformerPodsAndWorkers(limited).knows(namespace) && isProtected(limited));

            assertEquals(
                    Set.of(),
                    new Fabric8ProtectedClusterApi(earlier, limited, ExtraMetadata.NONE, Optional.empty())
                            .namespaces());
            limited.stop();
        }
    }

    private List<String> events() {
        return admin.v1().events().inNamespace(namespace).list().getItems().stream()
                .map(event -> event.getType() + " " + event.getInvolvedObject().getKind() + " " + event.getReason()
                        + " " + event.getMessage().split("[:,.]")[0])
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "held, 1",
        "released, 0",
        "scaled-down, 0",
        "unannotated, 0",
        "deleted-in-the-foreground, 0",
        "namespace-deleted, 0"
    })
    void only_a_pod_that_goes_while_it_is_held_counts_as_a_missed_handover(String state, int expected) {
        createProtectedPod();
        AtomicInteger counted = new AtomicInteger();
        MissedHandoverReporter missed = new MissedHandoverReporter(
                new InformerPodsAndWorkers(informers),
                new Fabric8Kubernetes(account, informers),
                api,
                (in, pods, answers) -> new ClusterOverview.Seen(pods, Situation.NOTHING_SEEN.view(), Optional.empty()),
                Clock.systemUTC(),
                counted::incrementAndGet);
        informers.pods().tell(missed::changed);
        switch (state) {
            case "released" ->
                pod().edit(pod -> pod.edit()
                        .editMetadata()
                        .addToLabels(MarkText.DRAINABLE, "true")
                        .and()
                        .build());
            case "scaled-down" ->
                admin.apps()
                        .statefulSets()
                        .inNamespace(namespace)
                        .withName("cache")
                        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"replicas\":0}}");
            case "unannotated" -> annotate("null");
            case "deleted-in-the-foreground" ->
                admin.apps()
                        .statefulSets()
                        .inNamespace(namespace)
                        .withName("cache")
                        .withPropagationPolicy(DeletionPropagation.FOREGROUND)
                        .delete();
            case "namespace-deleted" -> admin.namespaces().withName(namespace).delete();
            default -> assertTrue(isProtected(informers));
        }
        pod().delete();
        pod().withGracePeriod(0).delete();
        await().atMost(PATIENCE)
                .until(() -> informers.pods().get(namespace, "cache-0").isEmpty());

        await().atMost(PATIENCE).pollDelay(MissedHandoverReporter.SETTLE).untilAsserted(() -> {
            missed.report();
            assertEquals(expected, counted.get());
        });
        assertEquals(
                Collections.nCopies(
                        expected,
                        "Warning StatefulSet StoppedWithoutHandover Pod cache-0 has stopped without a handover"),
                events());
    }

    @Test
    void an_operator_without_automatic_maintenance_warns_of_the_annotation_and_reads_the_statefulset_once_a_minute() {
        createProtectedPod();
        List<Sample> samples = new ArrayList<>();
        AnnotationCheck check =
                new AnnotationCheck(new Fabric8Kubernetes(account), false, Clock.systemUTC(), samples::addAll);
        Map<String, List<PodFacts>> pods = Map.of(namespace, informers.pods().in(namespace));
        check.tick(pods);
        annotate("null");
        check.tick(pods);

        assertEquals(List.of("Warning StatefulSet NotProtected AutomaticMaintenanceOff"), events());
        assertEquals(
                Collections.nCopies(
                        2, Sample.of(Metric.CLUSTER_PROTECTED, 0, namespace, "cache", "AutomaticMaintenanceOff")),
                samples);
    }

    @Test
    void an_annotation_that_is_neither_true_nor_false_gets_a_warning_until_it_is_corrected() {
        createProtectedPod();
        AtomicReference<List<Sample>> samples = new AtomicReference<>();
        AnnotationCheck check =
                new AnnotationCheck(new Fabric8Kubernetes(account), true, Clock.systemUTC(), samples::set);
        Map<String, List<PodFacts>> pods = Map.of(namespace, informers.pods().in(namespace));
        annotate("\"True\"");
        check.tick(pods);
        assertEquals(1, samples.get().size());
        annotate("\"true\"");
        check.tick(pods);

        assertEquals(List.of(), samples.get());
        assertEquals(List.of("Warning StatefulSet NotProtected InvalidAnnotation"), events());
    }

    private void awaitPlacement(String value) {
        await().atMost(PATIENCE)
                .until(() -> api.workloads(namespace).getFirst().placement().equals(Optional.of(value)));
    }

    @Test
    void the_placement_of_a_stateful_set_goes_before_that_of_its_template_and_of_its_namespace() {
        createProtectedPod();
        PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
        String metadata = "{\"metadata\":{\"annotations\":{\"" + PlacementMode.ANNOTATION + "\":\"%s\"}}}";
        var set = admin.apps().statefulSets().inNamespace(namespace).withName("cache");

        admin.namespaces().withName(namespace).patch(merge, metadata.formatted("failover"));
        awaitPlacement("failover");
        set.patch(merge, "{\"spec\":{\"template\":" + metadata.formatted("repair") + "}}");
        awaitPlacement("repair");
        set.patch(merge, metadata.formatted("x".repeat(1000)));
        awaitPlacement("x".repeat(30));
    }

    @Test
    void the_record_of_a_repair_outlasts_a_new_status_and_is_not_replaced_from_an_outdated_report()
            throws KubernetesException {
        createProtectedPod();
        report();
        StoredProtectedCluster read = api.reports(namespace).getFirst();
        Kubernetes kubernetes = new Fabric8Kubernetes(account, informers);
        PlacementRepairProgress record = PlacementRepairProgress.NONE.plus(
                new PlacementRepairProgress.Attempt(true, new NodeId("a".repeat(40)), "run", Instant.EPOCH));

        kubernetes.recordRepair(namespace, read, record);

        assertTrue(assertThrows(
                        KubernetesException.class,
                        () -> kubernetes.recordRepair(namespace, read, PlacementRepairProgress.NONE))
                .conflict());
        await().atMost(PATIENCE)
                .until(() -> !kubernetes.repairRequests(namespace).isEmpty());
        report();
        assertEquals(
                record, kubernetes.repairRequests(namespace).getFirst().report().repair());
        kubernetes.recordRepair(namespace, api.reports(namespace).getFirst(), PlacementRepairProgress.NONE);
        await().atMost(PATIENCE)
                .until(() -> kubernetes.repairRequests(namespace).isEmpty());
    }

    @Test
    void a_placement_without_the_other_annotation_gets_an_event() {
        createProtectedPod();
        annotate("null, \"" + PlacementMode.ANNOTATION + "\": \"repair\"");
        AnnotationCheck check =
                new AnnotationCheck(new Fabric8Kubernetes(account, informers), true, Clock.systemUTC(), samples -> {});

        await().atMost(PATIENCE).until(() -> {
            check.tick(Map.of(namespace, informers.pods().in(namespace)));
            return admin.v1().events().inNamespace(namespace).list().getItems().stream()
                    .anyMatch(event -> event.getReason().equals("NotRepaired")
                            && event.getMessage().startsWith("OnlyPlacementAnnotated"));
        });
    }
}
