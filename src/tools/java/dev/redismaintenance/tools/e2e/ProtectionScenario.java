package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.chart.Chart;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Breaks the operator's protection of a cluster in several ways. Each time, it checks that the ProtectedCluster reports
 * the cause, and then does what the report recommends.
 */
final class ProtectionScenario {
    private static final Duration FIRST_VERDICT = Duration.ofSeconds(15);
    private static final Duration LATER = Duration.ofMinutes(2);
    private static final String ANNOTATION = "redis-maintenance.dev/automatic";
    private static final String SERVICE = "service/" + Chart.NAME + "-webhook";
    private static final String GOOD = "True HeldByWebhook, True AllWorkersDrainable";
    private static final String WITH_SELECTOR =
            "automatic: { enabled: true, webhook: { enabled: true, namespaceSelector: { matchLabels: { caches: protected } } } }\n";

    private final KubernetesClient client;
    private final Installation installation;
    private final HoldCluster whole;
    private final HoldCluster split;
    private final HoldCluster locked;
    private final HoldCluster full;

    ProtectionScenario(KubernetesClient client, Installation installation) {
        this.client = client;
        this.installation = installation;
        this.whole = new HoldCluster(client, "whole");
        this.split = new HoldCluster(client, "split");
        this.locked = new HoldCluster(client, "locked");
        this.full = new HoldCluster(client, "full");
    }

    /** Returns the table of all clusters, as kubectl printed it at the moment with the most failures. */
    String run() {
        createClusters();
        withoutWebhook();
        outsideSelectors();
        unreachable();
        String table = notDrainable();
        recreated();
        missedHandover();
        removedWebhook();
        installation.uninstall();
        Polling.require(
                !Kube.ctl("get", "customresourcedefinitions", "-o", "name").contains("protectedclusters"),
                "the CRD is left");
        List.of(whole, split, locked, full).forEach(HoldCluster::delete);
        return table;
    }

    private void createClusters() {
        locked.secret("right", "one");
        locked.secret("wrong", "other");
        Stream.<Runnable>of(
                        () -> whole.create(0, 10),
                        () -> locked.withPasswordFrom("right").create(3, 10),
                        () -> {
                            List.of("split-leader", "split-follower").forEach(set -> split.apply(set, 3));
                            List<Pod> pods = split.awaitPods(6);
                            split.form(pods.subList(3, 6), pods.subList(0, 3), 10);
                        },
                        () -> {
                            full.with("OPTIONS", "--maxmemory 48mb --repl-backlog-size 1mb")
                                    .apply(full.name, 3);
                            full.form(full.awaitPods(3), List.of(), 330_000);
                        })
                .map(work -> CompletableFuture.runAsync(work, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void withoutWebhook() {
        whole.protect();
        installation.use(Chart.MANUAL + "\n");
        awaitEvent(whole.name, "NotProtected", "automatic.enabled=true");
        installation.use(Chart.NO_WEBHOOK + "\n");
        await(whole, LATER, "False NoWebhookOrBudget, True AllWorkersDrainable");
        Kube.apply("""
                {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: closed}, spec: {minAvailable: "100%", selector: {
                matchLabels: {app: whole}, matchExpressions: [{key: redis-maintenance.dev/drainable, operator: NotIn, values: ["true"]}]}}}
                """);
        await(whole, LATER, "True HeldByBudget, True AllWorkersDrainable");
        Kube.in("delete", "poddisruptionbudget", "closed");
    }

    private void outsideSelectors() {
        installation.use(WITH_SELECTOR);
        await(whole, LATER, "False OutsideWebhookSelectors, True AllWorkersDrainable");
        Kube.typed("label", "namespace", Kube.NAMESPACE, "caches=protected");
        await(whole, LATER, GOOD);
    }

    /**
     * Takes the endpoints away from the webhook's Service. The operator's pods are replaced too, because the API server
     * would keep using its open connection.
     */
    private void unreachable() {
        selectForService("nobody");
        OperatorPods.stop();
        OperatorPods.scale(2);
        Installation.awaitReady();
        await(whole, LATER, "False WebhookUnreachable, True AllWorkersDrainable");
        LockSupport.parkNanos(FIRST_VERDICT.toNanos());
        split.protect();
        await(split, FIRST_VERDICT, "False WebhookUnreachable, True AllWorkersDrainable");
        awaitEvent("split-follower", "NotProtected", "WebhookUnreachable");
        selectForService(Chart.NAME);
        await(split, LATER, GOOD);
        Polling.require(reports().size() == 2, "a cluster of two StatefulSets has more than one report");
    }

    private static void selectForService(String name) {
        Kube.typed(
                "--namespace",
                Installation.NAMESPACE,
                "patch",
                SERVICE,
                "-p",
                "{\"spec\":{\"selector\":{\"app.kubernetes.io/name\":\"" + name + "\"}}}");
    }

    private String notDrainable() {
        connect(locked, "wrong");
        locked.protect();
        await(locked, FIRST_VERDICT, "True HeldByWebhook, False AuthenticationFailed");
        full.protect();
        await(full, FIRST_VERDICT, "True HeldByWebhook, False InsufficientCapacity");
        awaitEvent(full.name, "NotDrainable", "maxmemory");
        String table = Kube.in("get", "protectedclusters");
        Polling.require(
                Kube.in("get", Installation.DEFINITION, "-o", "name").isBlank(), "a check has started a maintenance");

        connect(locked, "right");
        IntStream.range(0, 3).forEach(n -> full.cli(full.pod(n), "config set maxmemory 200mb"));
        Kube.typed("wait", "protectedclusters", "--all", "-A", "--for=condition=Drainable", "--timeout=120s");
        Polling.require(
                status(full).orElseThrow().workers().stream()
                        .anyMatch(worker -> worker.reason().equals("MovingSlots")),
                "no cost is named");
        return table;
    }

    private static void connect(HoldCluster cluster, String secret) {
        Kube.in(
                "annotate",
                "--overwrite",
                "statefulset",
                cluster.name,
                "redis-maintenance.dev/connection={auth: {secretName: " + secret + "}}");
    }

    private void recreated() {
        try (MaintenanceHistory history = new MaintenanceHistory(client)) {
            Kube.in("delete", "statefulset", whole.name, "--cascade=orphan");
            whole.with("ENV", "{name: CURED, value: 'yes'}").apply(whole.name, 6);
            awaitEvent(whole.name, "AnnotationMissing", ANNOTATION);
            whole.awaitUpdate(whole.name);
            await(whole, LATER, "True AnnotationInherited, True AllWorkersDrainable");
            whole.requireWhole();
            Polling.require(
                    history.of(whole.name).anyMatch(entry -> entry.reason().equals("HandingOver")),
                    "the update had no handover");
        }
        List<String> warnings = events(whole.name).map(Event::getReason).toList();
        Polling.require(
                !warnings.contains("StoppedWithoutHandover") && !warnings.contains("NotDrainable"),
                "a false alarm: " + warnings);
        whole.protect();
        await(whole, FIRST_VERDICT, GOOD);
        Kube.in("annotate", "statefulset", whole.name, ANNOTATION + "-");
        awaitEvent(whole.name, "AnnotationMissing", "AnnotationRemoved");
        Kube.in("annotate", "statefulset", whole.name, ANNOTATION + "=false");
        await(whole, FIRST_VERDICT, "none");
    }

    private void missedHandover() {
        Kube.in("delete", "pod", "split-follower-0");
        split.requireWhole();
        Kube.in("delete", "pod", "split-leader-1", "--force");
        awaitEvent("split-leader", "StoppedWithoutHandover", "The primary split-leader-1");
        Polling.require(
                events("split-follower").map(Event::getReason).noneMatch("StoppedWithoutHandover"::equals),
                "a false alarm for a replica");
    }

    /**
     * Deletes the webhook's configuration while the webhook blocks a rolling update. The update must continue soon, so
     * the operator has to wake the StatefulSet controller, whose back-off has grown to over a minute.
     */
    private void removedWebhook() {
        Kube.in(
                "annotate",
                "--overwrite",
                "statefulset",
                locked.name,
                "redis-maintenance.dev/connection={auth: {secretName: missing}}");
        Kube.in("rollout", "restart", "statefulset/" + locked.name);
        awaitEvent(locked.name, "UpdateHeld", "missing");
        LockSupport.parkNanos(Duration.ofSeconds(35).toNanos());
        Installation.webhooks().lines().forEach(configuration -> Kube.typed("delete", configuration));
        Instant began = Instant.now();
        awaitEvent(locked.name, "StoppedWithoutHandover", "The webhook was holding it");
        Polling.require(Duration.between(began, Instant.now()).toSeconds() < 45, "the update has continued late");
        Polling.untilNothing(
                "WebhookMissing",
                LATER,
                () -> Optional.of(verdict(locked)).filter(said -> !said.startsWith("False WebhookMissing")));
    }

    private List<ProtectedCluster> reports() {
        return client.resources(ProtectedCluster.class)
                .inNamespace(Kube.NAMESPACE)
                .list()
                .getItems();
    }

    private Optional<ProtectedClusterStatus> status(HoldCluster cluster) {
        return reports().stream()
                .filter(report -> report.getMetadata().getName().equals(cluster.name))
                .findFirst()
                .map(ProtectedCluster::getStatus);
    }

    private String verdict(HoldCluster cluster) {
        return status(cluster)
                .map(status -> status.conditions().stream()
                        .filter(one ->
                                one.type().equals("Protected") || one.type().equals("Drainable"))
                        .map(one -> one.status() + " " + one.reason())
                        .collect(Collectors.joining(", ")))
                .orElse("none");
    }

    private void await(HoldCluster cluster, Duration bound, String expected) {
        Instant began = Instant.now();
        Polling.untilNothing(
                cluster.name + ": " + expected,
                bound,
                () -> Optional.of(verdict(cluster)).filter(said -> !said.equals(expected)));
        Cli.say("# %s: %s, after %s", cluster.name, expected, Table.text(Duration.between(began, Instant.now())));
    }

    private Stream<Event> events(String statefulSet) {
        return client
                .v1()
                .events()
                .inNamespace(Kube.NAMESPACE)
                .withField("involvedObject.name", statefulSet)
                .list()
                .getItems()
                .stream()
                .filter(event -> event.getInvolvedObject().getKind().equals("StatefulSet"));
    }

    private void awaitEvent(String statefulSet, String reason, String text) {
        Supplier<Optional<String>> found = () -> events(statefulSet)
                .filter(event -> event.getReason().equals(reason))
                .map(Event::getMessage)
                .filter(message -> message.contains(text))
                .findFirst();
        Polling.untilNothing(
                reason + " on " + statefulSet,
                LATER,
                () -> found.get().isPresent() ? Optional.empty() : Optional.of("no event"));
        Cli.say("# %s on %s: %s", reason, statefulSet, found.get().orElseThrow());
    }
}
