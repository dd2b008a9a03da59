package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.WebhookScope;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.metrics.Sample;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.tools.e2e.StatefulSetRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a ProtectedCluster reports, and when. The monitor runs against simulated servers. */
class ProtectedClustersTest {
    private static final Topology SAMPLE = SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0);
    private static final String PROTECTED = "Protected";
    private static final String DRAINABLE = "Drainable";
    private static final int FIVE_MINUTES = 300;

    private SimulatedNamespace namespace;
    private WatchedCluster cache;
    private ProtectionReports reports;

    private void start(boolean webhook, Topology... topologies) {
        namespace = new SimulatedNamespace(topologies);
        cache = namespace.cluster("cache");
        namespace.seconds(5);
        reports = new ProtectionReports(namespace).monitor(webhook);
    }

    private void await(int seconds, String type, String verdict) {
        namespace.within(seconds, verdict, () -> reports.verdict("cache", type).equals(verdict));
    }

    private List<String> warnings() {
        return namespace.kubernetes.controllerEvents().keySet().stream()
                .filter(Kubernetes.Event::warning)
                .map(event -> event.reason() + " " + event.message().split(":")[0])
                .sorted()
                .toList();
    }

    private void limitMemory(long limit) {
        cache.topology.pods().forEach(pod -> cache.servers.memory(pod, 64 << 20, limit));
    }

    @Test
    void each_cluster_of_a_namespace_has_a_report_while_it_is_annotated() {
        start(true, SAMPLE, Topology.of(4, 1, 0));
        await(2, PROTECTED, "True HeldByWebhook");
        assertEquals(Set.of("cache", "queue"), reports.names());
        assertEquals("True AllWorkersDrainable", reports.verdict("queue", DRAINABLE));
        assertEquals(
                List.of(4, 8),
                List.of(
                        reports.status("queue").shards(),
                        reports.status("queue").pods()));
        assertEquals(null, reports.status("queue").reason());

        reports.notAnnotated.add("queue");
        namespace.seconds(2);
        assertEquals(Set.of("cache"), reports.names());
        assertEquals(
                List.of("cache", "cache", "cache", "cache"),
                reports.samples.stream()
                        .map(sample -> sample.series().labels().get(1))
                        .toList());
        assertEquals(List.of(), warnings());
    }

    @Test
    void a_removed_annotation_gives_one_warning_and_keeps_the_report_until_the_annotation_says_false() {
        start(true, SAMPLE);
        await(2, PROTECTED, "True HeldByWebhook");

        reports.annotationRemoved.add("cache");
        await(15, PROTECTED, "True AnnotationRemoved");
        namespace.seconds(FIVE_MINUTES);
        assertEquals(1, warnings().size(), warnings()::toString);

        reports.notAnnotated.add("cache");
        await(15, PROTECTED, "none");
    }

    @Test
    void at_rest_two_operator_pods_share_the_checks_and_write_nothing_but_the_time() {
        start(true, SAMPLE);
        reports.monitor(true);
        namespace.seconds(2);
        ProtectedClusterStatus first = reports.status("cache");
        int otherWrites = namespace.kubernetes.writes();
        reports.probed.clear();
        for (int i = 0; i < 4; i++) {
            String last = reports.status("cache").checkedAt();
            namespace.within(
                    FIVE_MINUTES,
                    "a new time",
                    () -> !reports.status("cache").checkedAt().equals(last));
        }
        ProtectedClusterStatus later = reports.status("cache");

        assertEquals(
                first.toString().replaceFirst("checkedAt=[^,]*", "checkedAt=" + later.checkedAt()), later.toString());
        assertEquals(4, reports.probed.size());
        assertEquals(otherWrites, namespace.kubernetes.writes());
        assertEquals(List.of(), cache.servers.changes());
    }

    @Test
    void after_a_change_only_the_operator_pod_that_has_checked_last_checks_again() {
        start(true, SAMPLE);
        namespace.seconds(5);
        reports.monitor(true);
        namespace.seconds(5);
        reports.probed.clear();

        namespace.pods.notReady("cache-3");
        namespace.seconds(20);

        assertEquals(1, reports.probed.size());
    }

    @Test
    void no_drain_is_rehearsed_while_pods_leave_and_the_verdict_follows_their_return() {
        start(true, SAMPLE);
        await(2, DRAINABLE, "True AllWorkersDrainable");
        String before = reports.status("cache").checkedAt();
        reports.probed.clear();

        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.within(
                30, "the worker is empty", () -> namespace.on("worker-0").isEmpty());
        assertEquals(List.of(), reports.probed);

        namespace.pods.uncordon("worker-0");
        namespace.within(100, "the return", () -> namespace.kubernetes.names().isEmpty());
        namespace.seconds(10);
        assertEquals("True AllWorkersDrainable", reports.verdict("cache", DRAINABLE));
        assertNotEquals(before, reports.status("cache").checkedAt());
    }

    @ParameterizedTest
    @CsvSource({
        "true, NOT_HELD, SELECTED, False WebhookUnreachable",
        "true, WEBHOOK_FAILED, UNDECIDED, False WebhookUnreachable",
        "true, HELD_BY_CLOSED_BUDGET, EXCLUDED, False OutsideWebhookSelectors",
        "true, NOT_HELD, UNDECIDED, False WebhookNotCalled",
        "true, NOT_HELD, NO_CONFIGURATION, False WebhookMissing",
        "true, UNCLEAR, SELECTED, Unknown CheckFailed",
        "false, NOT_HELD, NO_CONFIGURATION, False NoWebhookOrBudget"
    })
    void a_pod_that_nothing_holds_is_reported_once_with_its_cause_until_that_is_fixed(
            boolean webhook, DryRunEvictionResult.Answer answer, WebhookScope scope, String verdict) {
        start(webhook, SAMPLE);
        DryRunEvictionResult.Answer held = webhook
                ? DryRunEvictionResult.Answer.HELD_BY_WEBHOOK
                : DryRunEvictionResult.Answer.HELD_BY_CLOSED_BUDGET;
        reports.answer = held;
        await(2, PROTECTED, webhook ? "True HeldByWebhook" : "True HeldByBudget");
        assertEquals(webhook ? 1 : 6, reports.probed.size());

        reports.answer = answer;
        reports.scope = scope;
        await(FIVE_MINUTES, PROTECTED, verdict);
        namespace.seconds(100);
        String reason = verdict.split(" ")[1];
        assertEquals(reason, reports.status("cache").reason());
        assertEquals(verdict.startsWith("False") ? List.of("NotProtected " + reason) : List.of(), warnings());
        assertTrue(
                reports.samples.contains(Sample.of(Metric.CLUSTER_PROTECTED, 0, "cache", "cache", reason)),
                "" + reports.samples);

        reports.answer = held;
        await(31, PROTECTED, webhook ? "True HeldByWebhook" : "True HeldByBudget");
    }

    @Test
    void a_webhook_that_is_still_starting_gives_no_warning() {
        start(true, SAMPLE);
        reports.answer = DryRunEvictionResult.Answer.NOT_HELD;
        namespace.seconds(20);
        reports.answer = DryRunEvictionResult.Answer.HELD_BY_WEBHOOK;
        await(5, PROTECTED, "True HeldByWebhook");
        assertEquals(List.of(), warnings());
    }

    @Test
    void a_slow_start_of_the_operator_gives_no_warning() {
        start(true, SAMPLE);
        reports.whyNotReady = Optional.of("The webhook is starting.");
        reports.answer = DryRunEvictionResult.Answer.NOT_HELD;
        namespace.seconds(90);
        assertEquals("Unknown WebhookStarting", reports.verdict("cache", PROTECTED));

        reports.whyNotReady = Optional.empty();
        namespace.seconds(20);
        reports.answer = DryRunEvictionResult.Answer.HELD_BY_WEBHOOK;

        await(5, PROTECTED, "True HeldByWebhook");
        assertEquals(List.of(), warnings());
    }

    @Test
    void a_webhook_that_stays_unreachable_warns_half_a_minute_after_its_pod_is_ready() {
        start(true, SAMPLE);
        reports.answer = DryRunEvictionResult.Answer.WEBHOOK_FAILED;

        await(40, PROTECTED, "False WebhookUnreachable");
        assertEquals(List.of("NotProtected WebhookUnreachable"), warnings());
    }

    @Test
    void an_operator_pod_that_never_becomes_ready_warns_with_its_own_cause() {
        start(true, SAMPLE);
        reports.whyNotReady = Optional.of("The Secret does not exist.");
        reports.answer = DryRunEvictionResult.Answer.NOT_HELD;

        await(200, PROTECTED, "False WebhookNotReady");
        String message = reports.condition("cache", PROTECTED).message();
        assertTrue(message.contains("The Secret does not exist.") && !message.contains("hostNetwork"), message);
        assertEquals(List.of("NotProtected WebhookNotReady"), warnings());
    }

    @Test
    void a_full_shard_without_a_replica_is_not_drainable_and_with_room_its_cost_is_named() {
        start(true, Topology.of(3, 0, 0));
        limitMemory(65 << 20);
        await(2, DRAINABLE, "False InsufficientCapacity");
        assertTrue(reports.condition("cache", DRAINABLE).message().contains("maxmemory"));
        assertEquals(List.of("NotDrainable InsufficientCapacity", "NotResilient ShardOnOneWorker"), warnings());

        limitMemory(0);
        await(31, DRAINABLE, "True AllWorkersDrainable");
        assertEquals(
                List.of("MovingSlots", "MovingSlots", "MovingSlots"),
                reports.status("cache").workers().stream()
                        .map(ProtectedClusterStatus.Worker::reason)
                        .toList());
    }

    @Test
    void the_list_of_workers_is_bounded() {
        start(true, Topology.of(14, 0, 0));
        await(2, DRAINABLE, "True AllWorkersDrainable");
        assertEquals(
                List.of(10, 4),
                List.of(
                        reports.status("cache").workers().size(),
                        reports.status("cache").omittedWorkers()));
    }

    @Test
    void a_quota_without_room_for_the_snapshots_is_not_drainable() {
        start(true, SAMPLE);
        namespace.kubernetes.limitConfigMaps(1);
        await(2, DRAINABLE, "False ApiServerRefuses");
    }

    @Test
    void a_drain_and_a_rolling_update_give_no_warning() {
        start(true, SAMPLE);
        await(2, DRAINABLE, "True AllWorkersDrainable");
        namespace.addWorker("worker-3");
        Activities activities = new Activities(namespace);
        namespace.start(activities.reboot("worker-0", 60).then(activities.update(cache)));
        await(40, DRAINABLE, "Unknown MaintenanceRunning");
        namespace.within(
                900,
                "the update",
                () -> namespace.pods.scheduler().evictions().size() >= 8
                        && namespace.kubernetes.names().isEmpty());
        namespace.seconds(60);
        await(40, DRAINABLE, "True AllWorkersDrainable");
        assertEquals(List.of(), warnings());
    }

    private void startWithTwoSets() {
        start(true, SAMPLE);
        addLeaderAndFollower(namespace, cache);
    }

    static void addLeaderAndFollower(SimulatedNamespace namespace, WatchedCluster cache) {
        SimulatedStatefulSets workloads = new SimulatedStatefulSets(namespace);
        workloads.add(
                "cache-leader",
                cache,
                new StatefulSetRules(0, 3, 0, true, Optional.empty()),
                SimulatedStatefulSets.Template.PLAIN);
        workloads.add(
                "cache-follower",
                cache,
                new StatefulSetRules(3, 3, 0, true, Optional.empty()),
                SimulatedStatefulSets.Template.PLAIN);
    }

    @Test
    void a_cluster_of_two_statefulsets_has_one_report_that_says_if_one_lacks_the_annotation() {
        startWithTwoSets();
        reports.notAnnotated.add("cache-follower");
        await(2, PROTECTED, "False PartlyAnnotated");
        assertEquals(6, reports.status("cache").pods());

        reports.notAnnotated.clear();
        await(2, PROTECTED, "True HeldByWebhook");
        assertEquals(Set.of("cache"), reports.names());
    }

    @Test
    void the_reports_of_unreadable_statefulsets_become_one_when_they_can_be_read_and_stay_one() {
        startWithTwoSets();
        cache.topology
                .pods()
                .forEach(pod -> cache.servers.trouble(pod, ServerException.Kind.AuthenticationFailed, "WRONGPASS"));
        namespace.seconds(2);
        assertEquals("False AuthenticationFailed", reports.verdict("cache-leader", DRAINABLE));

        cache.topology.pods().forEach(cache.servers::noTrouble);
        namespace.seconds(35);
        assertEquals(Set.of("cache-follower"), reports.names());

        cache.topology
                .pods()
                .forEach(pod -> cache.servers.trouble(pod, ServerException.Kind.AuthenticationFailed, "WRONGPASS"));
        namespace.seconds(FIVE_MINUTES);
        assertEquals(Set.of("cache-follower"), reports.names());
        assertEquals("False AuthenticationFailed", reports.verdict("cache-follower", DRAINABLE));
    }

    @Test
    void an_heir_is_protected_with_one_warning() {
        start(true, SAMPLE);
        namespace.seconds(2);
        reports.inherited.add("cache");
        await(5, PROTECTED, "True AnnotationInherited");
        namespace.seconds(FIVE_MINUTES);
        assertEquals("AnnotationInherited", reports.status("cache").reason());
        assertEquals(List.of("AnnotationMissing AnnotationInherited"), warnings());
    }

    @Test
    void servers_without_cluster_mode_have_a_report_only_if_they_are_annotated_themselves() {
        start(true, SAMPLE);
        cache.topology
                .pods()
                .forEach(pod ->
                        cache.servers.trouble(pod, ServerException.Kind.NotClusterMode, "cluster support disabled"));
        await(2, PROTECTED, "Unknown NotACluster");
        assertEquals("True AllWorkersDrainable", reports.verdict("cache", DRAINABLE));

        reports.onlyNamespaceAnnotated = true;
        await(5, PROTECTED, "none");
        reports.probed.clear();
        namespace.seconds(60);
        assertTrue(reports.probed.size() <= 3, "" + reports.probed);
    }

    @Test
    void a_report_that_somebody_deletes_comes_back() {
        start(true, SAMPLE);
        namespace.seconds(3);
        reports.delete("cache", reports.reports("cache").get(0));
        await(5, PROTECTED, "True HeldByWebhook");
    }
}
